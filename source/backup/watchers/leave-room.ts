import {mkdir, statfs} from 'node:fs/promises';
import {bad, errorText, good, type Outcome} from '../../outcome/outcome.ts';
import {size} from '../../text/size.ts';
import {thisWriter} from '../backups-folder.ts';
import {bytesOf} from '../description.ts';
import {isChecked, listBackups} from '../list-backups.ts';
import {processRuns} from '../partial-backup.ts';
import {deleteBackup} from '../schedule/delete-old.ts';
import type {StoredBackup} from '../stored-backup.ts';

/** A watcher's backups share their disk with a node, so they leave this part of it free. */
const freePart = 0.2;

type Disk = {freeBytes: number; totalBytes: number};

/**
 * The backups that have to go, the oldest first, so that `bytes` more fit. `lackingBytes` is what is missing even then. The newest good backup always
 * stays, and no backup goes for a new one that does not fit anyway. `backups` has the newest first.
 */
export function inTheWay(
  backups: readonly StoredBackup[],
  {freeBytes, totalBytes}: Disk,
  bytes: number,
): {doomed: readonly StoredBackup[]; lackingBytes: number} {
  const kept = backups.find(isChecked) ?? backups[0];
  const doomed: StoredBackup[] = [];
  let lackingBytes = bytes + totalBytes * freePart - freeBytes;
  for (const backup of backups.toReversed()) {
    if (lackingBytes <= 0 || backup === kept) continue;
    doomed.push(backup);
    lackingBytes -= bytesOf(backup.description);
  }
  return {doomed: lackingBytes > 0 && bytes > 0 ? [] : doomed, lackingBytes: Math.max(0, lackingBytes)};
}

/** Deletes old backups until `bytes` more fit, and the node still has its room. With 0, it only gives room back to a node that has grown. */
export async function leaveRoom(folder: string, bytes: number, log: (line: string) => void): Promise<Outcome<void>> {
  const look = async () => {
    const [{backups}, {bavail, blocks, bsize}] = await Promise.all([listBackups(folder), statfs(folder)]);
    return inTheWay(backups, {freeBytes: bavail * bsize, totalBytes: blocks * bsize}, bytes);
  };
  try {
    await mkdir(folder, {recursive: true, mode: 0o700});
    const {doomed, lackingBytes} = await look();
    for (const backup of doomed) {
      const reason = await deleteBackup(backup.folder, {writer: thisWriter(), runs: processRuns, now: Date.now});
      if (reason !== undefined) return bad('configuration', `${backup.folder} is in the way, and stays: ${reason}`);
      log(`${backup.folder} was deleted, to leave room for the node`);
    }
    if (lackingBytes === 0 || bytes === 0) return good(undefined);
    return bad('configuration', `another backup would leave the node on ${thisWriter().machine} too little room`, {
      remedy: `enlarge the disks by ${size(lackingBytes / (1 - freePart))}, or keep the backups in an archive: \`backup.archive\``,
    });
  } catch (error) {
    return bad('internal', `${folder}: ${errorText(error)}`);
  }
}
