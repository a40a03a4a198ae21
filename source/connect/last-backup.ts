import {duration} from '../text/duration.ts';

/** The newest backup that is known: when it was made, in milliseconds since 1970, and where it is. */
export type KnownBackup = {at: number; place: string};

export function lastBackupText(now: number, newest?: KnownBackup, hasArchive = false): string {
  if (hasArchive) return 'in the archive: pgaf archive list';
  if (newest === undefined) return 'none is known: pgaf backup';
  const {at, place} = newest;
  return `${duration((now - at) / 1000)} ago, ${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC, in ${place}`;
}
