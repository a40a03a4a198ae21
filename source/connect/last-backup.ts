import type {KnownBackup} from '../cluster/readings/backups/backup-readings.ts';
import {duration} from '../text/duration.ts';

export function lastBackupText(now: number, newest?: KnownBackup, hasArchive = false): string {
  if (hasArchive) return 'in the archive: pgaf archive list';
  if (newest === undefined) return 'none is known: pgaf backup';
  const {at, place} = newest;
  return `${duration((now - at) / 1000)} ago, ${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC, in ${place}`;
}
