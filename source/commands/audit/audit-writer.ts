import {randomUUID} from 'node:crypto';
import type {ActionRun} from '../../actions/run/action-run.ts';
import {appendLine, auditFile, auditLog} from '../../audit/audit-log.ts';
import {type Operator, thisOperator} from '../../audit/operator.ts';
import type {BootstrapRecord} from '../../bootstrap/apply/bootstrap-record.ts';
import type {Outcome} from '../../cluster/problem.ts';
import {type ClusterConfiguration, dockerByHost} from '../../config/configuration.ts';
import {stateFolder} from '../../config/own-files.ts';
import type {RecordSession} from '../../session/session-record.ts';
import type {ReadAudit} from '../../triage/sources/read-past.ts';
import {bootstrapLine} from './bootstrap-line.ts';
import {sessionLine} from './session-line.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Who acts on a cluster from this process, and how that is recorded in the audit log. */
export function auditWriter(
  cluster: ClusterConfiguration,
  environment: Environment,
): {
  operator: Operator;
  record(run: ActionRun): Outcome<void>;
  recordSession: RecordSession;
  /** Of one bootstrap: begun, and ended. */
  recordBootstrap(record: BootstrapRecord): Outcome<void>;
  /** What was done since a moment of this machine's clock. */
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
  const dockerOn = (host: string) => docker.get(host) ?? ['docker'];
  // A console may create the cluster several times, and each time has its own entry.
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
      appendLine(file, bootstrapLine(record, bootstrapId(record), dockerOn, place, Date.now())),
    // What checks its lines takes longer to load than the first frame may take.
    audit: async since => (await import('../../audit/audit-end.ts')).readAuditLog(file, since),
  };
}

/** The audit log of a cluster. */
export function auditFileOf(cluster: Pick<ClusterConfiguration, 'name'>, environment: Environment): string {
  return auditFile(stateFolder(environment), cluster.name);
}
