import {randomBytes} from 'node:crypto';
import {rm, stat, writeFile} from 'node:fs/promises';
import {join} from 'node:path';
import type {Writer} from './backups-folder.ts';
import {writerIn} from './partial-backup.ts';

/** The name of a file that keeps a backup from being deleted while a process tries or restores it. */
export const inUsePattern = /^in-use-[0-9a-f]+\.json$/;

/** An older mark was left behind: by another machine, or by a process whose number has been reused. */
const longestUseMs = 7 * 86_400_000;

/** Marks a backup as in use. Returns the function that removes the mark. A folder that cannot be written, such as a read-only copy, gets no mark. */
export async function markInUse(folder: string, user: Writer): Promise<() => Promise<void>> {
  const file = join(folder, `in-use-${randomBytes(6).toString('hex')}.json`);
  // A restore has to work without the mark. On a full disk the file may stay empty, which still counts as a mark.
  await writeFile(file, `${JSON.stringify(user)}\n`, {mode: 0o600, flag: 'wx'}).catch(() => undefined);
  // A mark that cannot be removed stops counting when this process ends.
  return () => rm(file, {force: true}).catch(() => undefined);
}

/** Whether the process of a mark may still use the backup. A mark that cannot be read counts. */
export async function isStillUsed(
  file: string,
  {machine}: Writer,
  runs: (process: number) => boolean,
  now: number,
): Promise<boolean> {
  // A mark of unknown age does not count as old, so the backup stays.
  const written = await stat(file).catch(() => undefined);
  if (written !== undefined && now - written.mtimeMs > longestUseMs) return false;
  const user = await writerIn(file);
  return user === undefined || user.machine !== machine || runs(user.process);
}
