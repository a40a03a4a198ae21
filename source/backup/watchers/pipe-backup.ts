import {watcherBackups} from '../../docker/watcher/watcher-volume.ts';
import {programText} from '../../programs/program-text.ts';
import {quoteWord} from '../../text/quoting.ts';
import {type BackupDescription, bytesOf} from '../description.ts';
import type {StoredBackup} from '../stored-backup.ts';

/** The backup as the copy that lies on a host, if its watcher has one. */
export function nearTo<Backup extends Pick<StoredBackup, 'watcher' | 'copies'>>(backup: Backup, host: string): Backup {
  const watcher = backup.copies?.find(each => each.host === host);
  return watcher === undefined ? backup : {...backup, watcher};
}

/**
 * The command that pipes its own input, and then a watcher's backup, into `receiver` on the same host. It has the exit status and the errors of the
 * receiver, and prints the lines of read-backup.sh. It reads to the end, because only the checksum tells whether a file has made the receiver fail.
 */
export function pipeArgv(
  {name, prefix, files}: {name: string; prefix: readonly string[]; files: BackupDescription['files']},
  receiver: readonly string[],
): readonly string[] {
  const reader = [
    ...[...prefix, 'sh', '-c', programText('backup/read-backup.sh'), 'read', `${watcherBackups}/${name}`],
    ...files.flatMap(file => [file.name, file.sha256]),
  ];
  const source = `{ cat; ${reader.map(quoteWord).join(' ')} </dev/null 2>&3 || echo failed >&3; }`;
  const target = '{ "$@" >/dev/null 3>&-; status=$?; cat >/dev/null; exit $status; }';
  return ['sh', '-c', `{ ${source} | ${target}; } 3>&1`, 'pipe', ...receiver];
}

/** The unpacked bytes that a line of the command reports as read. */
export function bytesRead(line: string, files: BackupDescription['files']): number | undefined {
  const [, name, bytes] = /^read (\S+) (\d+)$/.exec(line) ?? [];
  const index = files.findIndex(each => each.name === name);
  const file = files[index];
  if (file === undefined) return undefined;
  return bytesOf({files: files.slice(0, index)}) + Math.round((Number(bytes) / file.bytes) * bytesOf({files: [file]}));
}
