import type {ActionRun} from '../../actions/run/action-run.ts';
import {appendLine, auditFile, auditLog} from '../../audit/audit-log.ts';
import type {AuditReplicator} from '../../audit/cluster-audit.ts';
import {type Operator, thisOperator} from '../../audit/operator.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {stateFolder} from '../../config/state-files.ts';
import type {ExecRecorder} from '../../exec/exec-record.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import {sessionLine} from './exec-line.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the operator of this process, and the functions that write and read the audit log of a cluster. */
export function auditWriter(
  cluster: ClusterConfiguration,
  environment: Environment,
): {
  operator: Operator;
  record(run: ActionRun): Outcome<void>;
  recordExec: ExecRecorder;
  /** Reads the audit log from a given time, by this machine's clock. */
  audit: AuditReader;
  share: AuditReplicator;
} {
  const operator = thisOperator(environment);
  const place = {
    operator,
    cluster: cluster.name,
    formation: cluster.formation,
    userOn: (host: string) => cluster.hosts.find(({name}) => name === host)?.ssh.user,
  };
  const file = auditFileOf(cluster, environment);
  return {
    operator,
    record: auditLog(file, place, Date.now),
    recordExec: session => appendLine(file, sessionLine(session, place, Date.now())),
    // Imported on demand: the code that validates audit lines loads slowly, and would delay the first frame.
    audit: async (since, hostOf) =>
      (await import('../../audit/cluster-audit.ts')).readClusterAudit(cluster, file, since, hostOf),
    share: async (hostOf, which) =>
      (await import('../../audit/cluster-audit.ts')).shareAudit(cluster, file, hostOf, which),
  };
}

/** The path of a cluster's audit log. */
export function auditFileOf(cluster: Pick<ClusterConfiguration, 'name'>, environment: Environment): string {
  return auditFile(stateFolder(environment), cluster.name);
}
