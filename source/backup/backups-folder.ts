import {homedir, hostname} from 'node:os';
import {isAbsolute, join} from 'node:path';

/** Where the backups of a cluster are by default: `$XDG_DATA_HOME/pgaf/backups/CLUSTER`, by default under ~/.local/share. */
export function backupsFolder(cluster: string, environment: Readonly<Record<string, string | undefined>>): string {
  const given = environment.XDG_DATA_HOME;
  // The XDG specification: a relative path should be ignored.
  const data = given !== undefined && isAbsolute(given) ? given : join(homedir(), '.local', 'share');
  return join(data, 'pgaf', 'backups', cluster.replaceAll('/', '_'));
}

/** The folder of a backup is named after the moment at which it was begun: `2026-12-20T104120Z`. */
export function backupName(at: Date): string {
  return at.toISOString().replace(/\.\d+/, '').replaceAll(':', '');
}

/** What a backup that is being taken is called; its name without this is given to it at the end. */
export const partialSuffix = '.partial';

/** The file in such a folder that says who is writing it. */
export const writerFile = 'writer.json';

export type Writer = {machine: string; process: number};

export function thisWriter(): Writer {
  return {machine: hostname(), process: process.pid};
}
