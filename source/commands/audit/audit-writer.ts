import {randomUUID} from 'node:crypto';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {appendLine, auditFile, auditLog} from '../../audit/audit-log.ts';
import {type Operator, thisOperator} from '../../audit/operator.ts';
import type {BootstrapRecord} from '../../bootstrap/apply/bootstrap-record.ts';
import type {Outcome} from '../../cluster/problem.ts';
import {type ClusterConfiguration, dockerByHost} from '../../config/configuration.ts';
import {stateFolder} from '../../config/own-files.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {RecordSession} from '../../session/session-record.ts';
import type {ReadAudit} from '../../triage/sources/read-past.ts';
import {bootstrapLine} from './bootstrap-line.ts';
import {sessionLine} from './session-line.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the operator of this process, and the functions that write and read the audit log of a cluster. */
export function auditWriter(
  cluster: ClusterConfiguration,
  environment: Environment,
): {
  operator: Operator;
  record(run: ActionRun): Outcome<void>;
  recordSession: RecordSession;
  /** Records the start or the end of a bootstrap. */
  recordBootstrap(record: BootstrapRecord): Outcome<void>;
  /** Reads the audit log from a given time, by this machine's clock. */
  audit: ReadAudit;
} {
  const operator = thisOperator(environment);
  const users = new Map(cluster.hosts.map(({name, ssh}) => [name, ssh.user]));
  const place = {
    operator,
    cluster: cluster.name,
    formation: cluster.formation,
    userOn: (host: string) => users.get(host),
  };
  const docker = dockerByHost(cluster);
  // One console may run several bootstraps, and each bootstrap gets its own id in the audit log.
  const ids = new Map<number, string>();
  const bootstrapId = ({startedAt}: BootstrapRecord) => {
    const id = ids.get(startedAt) ?? randomUUID();
    ids.set(startedAt, id);
    return id;
  };
  const file = auditFileOf(cluster, environment);
  return {
    operator,
    record: auditLog(file, place, Date.now),
    recordSession: session => appendLine(file, sessionLine(session, place, Date.now())),
    recordBootstrap: record =>
      appendLine(
        file,
        bootstrapLine(record, bootstrapId(record), host => dockerOn(docker, host), place, Date.now()),
      ),
    // Imported on demand: the code that validates audit lines loads slowly, and would delay the first frame.
    audit: async since => (await import('../../audit/audit-end.ts')).readAuditLog(file, since),
  };
}

/** The path of a cluster's audit log. */
export function auditFileOf(cluster: Pick<ClusterConfiguration, 'name'>, environment: Environment): string {
  return auditFile(stateFolder(environment), cluster.name);
}
