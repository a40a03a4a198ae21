import {moreDiskSpace} from '../../../backup/watchers/disk-space-guard.ts';
import {type DiskShortageReport, workingWatchers} from '../../../cluster/readings/containers/watcher-reading.ts';
import {counted} from '../../../text/words.ts';
import type {AlertInput, RuleResult} from '../alert-input.ts';
import type {AlertMemory} from '../memory.ts';

const dayMs = 86_400_000;

/** A disk that is too small for `keep` loses a backup every night. That is news again when fewer are left, or after `againMs`. */
const wordings: Readonly<Record<DiskShortageReport['kind'], {title: string; why: string; againMs: number}>> = {
  deleted: {
    title: 'a backup was deleted early',
    why: 'The next backup or an undo needs the disk space.',
    againMs: 7 * dayMs,
  },
  emergency: {
    title: 'a nearly full disk has cost backups',
    why: 'PostgreSQL stops when the disk is full.',
    againMs: dayMs / 24,
  },
  'no-undo': {
    title: 'the disk has no space for an undo',
    why: 'An undo needs twice the size of the databases.',
    againMs: 7 * dayMs,
  },
};

/** Reports the backups that a watcher has deleted before their time, and the disk space that it could not free. */
export function diskSpaceRule(memory: AlertMemory, {assessed}: AlertInput): RuleResult | undefined {
  for (const {host, room} of workingWatchers(assessed.snapshot.hosts)) {
    if (room === undefined) continue;
    const {title, why, againMs} = wordings[room.kind];
    const key = `room-${room.kind}${room.kind === 'deleted' ? `-${room.backups}` : ''}`;
    if (room.at - (memory.repairs?.[key] ?? 0) < againMs) continue;
    return {
      memory: {...memory, repairs: {...memory.repairs, [key]: room.at}},
      draft: {
        thread: `${key}-${room.at}`,
        kind: 'repair',
        urgency: room.kind === 'deleted' ? 'quiet' : 'normal',
        isOpen: false,
        title: `${title} on ${host}`,
        lines: [`${host} has ${counted(room.backups, 'backup')} now. ${why}`, `What to do: ${moreDiskSpace}`],
      },
    };
  }
  return undefined;
}
