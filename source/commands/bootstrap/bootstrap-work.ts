import {thisWriter} from '../../backup/backups-folder.ts';
import {findBackup} from '../../backup/find-backup.ts';
import {markInUse} from '../../backup/in-use.ts';
import type {BootstrapRecord} from '../../bootstrap/apply/bootstrap-record.ts';
import {readRestoredFrom} from '../../bootstrap/apply/restore-adapters.ts';
import type {BootstrapWork, Inspection} from '../../bootstrap/apply/run.ts';
import type {NewPassword} from '../../bootstrap/changes/application-password.ts';
import type {BootstrapChoices} from '../../bootstrap/files/choices.ts';
import {withRestore} from '../../bootstrap/plan/restore.ts';
import {good, type Outcome} from '../../cluster/problem.ts';
import {current} from '../../cluster/sample.ts';
import {dockerByHost} from '../../config/configuration.ts';
import type {Collector} from '../../watch/collector.ts';
import type {ActRecord} from '../act/follow-action.ts';
import {folderOf} from '../backup/newest-backup.ts';

export type BootstrapOptions = {
  plan: boolean;
  /** Print every check, file and command instead of the short plan. */
  details?: boolean;
  yes: boolean;
  /** Continue even if the audit log cannot be written, or while another console acts. */
  force: boolean;
  readOnly: boolean;
  json: boolean;
  /** The name of the cluster to delete. */
  teardown: string | undefined;
  /** The database of the application whose password changes. */
  database?: string | undefined;
} & BootstrapChoices;

export type Work = BootstrapWork & {
  collector: Collector;
  record: BootstrapRecords;
  /** What happens to the passwords of the applications. `rotated`: they change if all passwords do. */
  applicationPassword: 'rotated' | 'kept' | NewPassword;
};

export type BootstrapRecords = ActRecord & {recordBootstrap(record: BootstrapRecord): Outcome<void>};

/** Finds a backup, and prepares a bootstrap that restores the data from that backup. The backup is not deleted until it is released. */
export async function restoring(
  {configuration, collector}: Work,
  found: Inspection,
  word: string,
  keepPassword: boolean | undefined,
  {atEnd, warn}: {atEnd(release: () => Promise<void>): void; warn(line: string): void},
): Promise<Outcome<Inspection>> {
  const {cluster} = found;
  const backup = await findBackup(word, folderOf(configuration), cluster.name, {now: Date.now(), warn});
  if (!backup.ok) return backup;
  atEnd(await markInUse(backup.value.folder, thisWriter(), warn));
  const docker = dockerByHost(configuration);
  const restoredFrom = await readRestoredFrom(cluster, collector.host, docker);
  const monitor = current(collector.snapshot().monitor);
  return good(
    withRestore(found, cluster, backup.value, {surveys: found.surveys, monitor, docker, restoredFrom, keepPassword}),
  );
}
