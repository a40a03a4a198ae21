import {replaceFile, textOfFile} from '../../config/state-files.ts';
import {syncSoon} from '../alerts/stored-state.ts';

const everyMs = 1900;

/** Keeps on disk that this process runs. After a power failure of all VMs, nothing else tells when it began. `endedAt` is 0 without an earlier run. */
export function openLastRun(file: string, now: () => number): {endedAt: number; note(): void} {
  let notedAt = 0;
  return {
    endedAt: Number(textOfFile(file)) || 0,
    note() {
      if (Math.abs(now() - notedAt) < everyMs) return;
      notedAt = now();
      // On average, a process ends halfway to its next note.
      replaceFile(file, `${notedAt + everyMs / 2}\n`);
      syncSoon(file);
    },
  };
}
