import {duration} from '../../../text/duration.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {
  failedBaseBackup,
  formatErrorCount,
  isDeadlock,
  isExpected,
  isRecoveryConflict,
  isRepeated,
  isStillOccurring,
  type LoggedError,
  perMinute,
  type ServerFault,
  serverFaultOf,
} from '../../application/logged-error.ts';
import {formatClientSelector, type NodeClients} from '../../application/node-clients.ts';
import {obstructs} from '../../application/obstacle.ts';
import type {RuleFinding} from '../../assessment.ts';
import {changesOn, commandBefore, formatSince} from '../../causes/changes.ts';
import {tableInspectionOf} from '../../causes/named-object.ts';
import type {FindingKind} from '../../codes/finding-kind.ts';
import {clientFix} from '../../fixes/client-fixes.ts';
import {faultFix} from '../../fixes/error-fixes.ts';
import {outcomeOfWrites} from '../../load/stopped-writes.ts';
import {current, latest} from '../../sample.ts';
import type {CommitActivity} from '../../writes/commits.ts';

/** An error is unusual if it comes this many times as often as it did. */
const muchMore = 10;
/** A single lack of resources is a warning for this many seconds. Damage does not pass, so it stays one while it is in the log. */
const passingSeconds = 30;
const damage: readonly ServerFault[] = ['index', 'data', 'file', 'device'];

const faultKinds: Partial<Record<ServerFault, FindingKind>> = {
  space: 'lacks-space',
  memory: 'lacks-memory',
  processes: 'meets-limit',
  'open-files': 'meets-limit',
  'shared-memory': 'meets-limit',
  file: 'lacks-file',
  other: 'unknown-fault',
};

/**
 * Reports the errors in a node's log that have no rule of their own: the worst fault of the server, or else the most frequent unusual error. `commits`
 * is absent for a standby.
 */
export function errorFindings(
  evidence: Evidence,
  served: NodeClients,
  situation: GroupSituation,
  commits?: CommitActivity,
): readonly RuleFinding[] {
  const errors = (served.clients.errors ?? []).toSorted((one, other) => other.lastMinute - one.lastMinute);
  const found = errors.flatMap((error): readonly RuleFinding[] => {
    const fault = serverFaultOf(error);
    // No statement of the application has failed, and `damaged-node` reports it.
    if (error.text.startsWith(failedBaseBackup)) return [];
    if (fault !== undefined) return [faultFinding(served, situation, error, fault, commits)];
    return isOfClient(served, error, commits) && isUnusual(served, situation, error, commits ?? noCommits)
      ? [unusualFinding(evidence, served, error, commits !== undefined)]
      : [];
  });
  return found.toSorted((one, other) => weight(other) - weight(one)).slice(0, 1);
}

const noCommits: CommitActivity = {rolledBack: {inARow: 0, fraction: 0}};

/** A standby also logs the errors of its own replication, and of pg_autoctl. */
function isOfClient({node}: NodeClients, {text, statement}: LoggedError, commits: CommitActivity | undefined): boolean {
  const isOfStatement = statement !== undefined && !/\bpg_\w*(?:wal|replication|slot)/.test(statement);
  return commits !== undefined || (node.postgres?.inRecovery === true && (isOfStatement || isRecoveryConflict(text)));
}

/** An error that stops writes comes before one that stops reads, and a fault of the server before an error of a client. */
function weight({severity, obstacle, code}: RuleFinding): number {
  if (severity === 'info') return 0;
  return (obstacle === undefined || obstacle.to === 'reads' ? 2 : 4) + (code === 'server-error' ? 1 : 0);
}

function faultFinding(
  served: NodeClients,
  situation: GroupSituation,
  error: LoggedError,
  fault: ServerFault,
  commits: CommitActivity | undefined,
): RuleFinding {
  const {name} = served.node;
  const kind = faultKinds[fault];
  const wasRepeated = isRepeated(error) || error.count >= 5;
  const lasts = error.agoSeconds <= passingSeconds || damage.includes(fault);
  const isOver = wasRepeated
    ? !isStillOccurring(error) && (isRepeated(error) || error.agoSeconds > passingSeconds)
    : !lasts;
  return {
    code: 'server-error',
    node: name,
    ...(isOver
      ? {severity: 'info', title: `${name} logged until ${duration(error.agoSeconds)} ago: ${error.text}`}
      : failure(served.node, error, commits !== undefined)),
    evidence: errorEvidence(served.node.name, error),
    remedy: isOver
      ? 'If you have repaired it, do nothing. Otherwise it may come again: :explain server-error'
      : faultFix(fault, error, served, situation),
    ...(kind && {kind}),
  };
}

function unusualFinding(evidence: Evidence, served: NodeClients, error: LoggedError, isPrimary: boolean): RuleFinding {
  const {node} = served;
  const beganAt = (node.host?.seldom?.at ?? evidence.now) - 1000 * error.firstAgoSeconds;
  const change = commandBefore(
    changesOn(evidence, node),
    beganAt,
    `${error.text} ${error.detail ?? ''}`,
    error.statement,
  );
  const ran =
    change &&
    `${duration((evidence.now - change.at) / 1000)} ago, before the first of these errors, ${change.words}: ${change.text}`;
  return {
    code: 'unusual-errors',
    ...(isDeadlock(error) && {kind: 'deadlocks'}),
    node: node.name,
    cause: error.shape,
    ...failure(node, error, isPrimary, formatSince(change?.command)),
    evidence: [...(ran === undefined ? [] : [ran]), ...errorEvidence(node.name, error)],
    remedy: clientFix(error, served, change?.command),
  };
}

/** Whether an error of a client is new, or much more frequent than before. One that stops all writes is never usual. */
function isUnusual(served: NodeClients, {group}: GroupSituation, error: LoggedError, commits: CommitActivity): boolean {
  if (!isStillOccurring(error) || isOfStranger(served, error)) return false;
  if (tableInspectionOf(served.node.host, error)?.behind !== undefined) return true;
  const outcome =
    error.isOfWrite && isExpected(error) ? outcomeOfWrites(current(served.node.host?.load), error.text) : undefined;
  if (outcome !== undefined && !nothingCommits(commits)) return outcome === 'stopped';
  // After a failover, the log of the old primary knows what is usual.
  const counts = group.nodes.flatMap(
    ({host}) => latest(host?.nodeSetup)?.value.server?.usualErrors?.[error.shape] ?? [],
  );
  const usual = counts.length === 0 ? undefined : Math.max(...counts);
  if (usual !== undefined && perMinute(error) > usual * muchMore) return true;
  // An application may retry after a deadlock, but each one has held up its transactions for a second.
  if (!isExpected(error) || isDeadlock(error) || isRecoveryConflict(error.text))
    return usual === undefined || (error.isOfWrite && nothingCommits(commits));
  return (
    error.isOfWrite &&
    (usual === undefined ? failsMostWrites(served, error, commits) : commits.rolledBack.fraction === 1)
  );
}

/** This many writes in a row do not fail by chance. */
const noChance = 8;

/** A write that fails before its first row gets no transaction ID. Only the log counts those, so its rate is compared with that of the IDs. */
function failsMostWrites(
  {node}: NodeClients,
  error: LoggedError,
  {rolledBack, quietSeconds = 0}: CommitActivity,
): boolean {
  if (rolledBack.fraction > 0.5 || rolledBack.inARow >= noChance || quietSeconds >= 10) return true;
  const perSecond = perMinute(error) / 60;
  // The log has whole seconds.
  if ((quietSeconds - secondsSince(node, error) - 2) * perSecond >= 3) return true;
  const work = node.postgres?.work;
  if (work?.earlier === undefined) return false;
  const {earlier, last} = work;
  return (perSecond * (last.time - earlier.time)) / 1000 > Math.max(noChance, 2 * (last.ended - earlier.ended));
}

/** Health checks and scanners often name a database that does not exist. */
function isOfStranger({application, clients}: NodeClients, {text}: LoggedError): boolean {
  const missing = /^database "(.*)" does not exist/.exec(text)?.[1];
  if (missing === undefined) return /^(?:unsupported frontend protocol|no PostgreSQL user name)/.test(text);
  return application === undefined ? clients.only.database !== undefined : application.database !== missing;
}

function nothingCommits({quietSeconds = 0, rolledBack}: CommitActivity): boolean {
  return rolledBack.inARow >= 4 || quietSeconds >= 4;
}

/** The title of an error, and the requests that fail with it. A FATAL error ends or refuses its sessions. */
function failure(
  node: NodeEvidence,
  error: LoggedError,
  isPrimary: boolean,
  since = '',
): Pick<RuleFinding, 'severity' | 'obstacle' | 'title'> {
  const {name} = node;
  if (!isStillOccurring(error)) return {severity: 'warning', title: `${name} reports: ${error.text}`};
  const to = error.severity === 'ERROR' ? (error.isOfWrite ? 'writes' : 'reads') : 'sessions';
  const what = {writes: 'writes', reads: 'statements', sessions: 'connections'}[to];
  const title = `${what} fail on ${name}${since}: ${error.text}`;
  const partialTitle = `some ${title}`;
  if (!isPrimary) return {severity: 'warning', title: partialTitle};
  // A read that has failed all day is not the reason why the application stops writing at night.
  const met = {partialTitle, lastMetSeconds: secondsSince(node, error)};
  return to === 'reads'
    ? {...obstructs(to, 'partial', {...met, seconds: error.firstAgoSeconds}), title}
    : {...obstructs(to, 'failing', met), title};
}

/** The age of the last such error at the node's last answer, because the log is read less often. */
function secondsSince({host}: NodeEvidence, {agoSeconds}: LoggedError): number {
  return agoSeconds + ((host?.postgres?.at ?? 0) - (host?.seldom?.at ?? 0)) / 1000;
}

/** Quotes an error from the log of a server. */
export function errorEvidence(server: string, error: LoggedError): readonly string[] {
  const {severity, sqlState, text, detail, hint, statement, role, database} = error;
  const whose = role === undefined && database === undefined ? '' : `, for ${formatClientSelector(error)}`;
  const from = error.address === undefined ? '' : `, from ${error.address}`;
  return [
    `${server} logged this ${formatErrorCount(error)}${whose}${from} (${[severity, sqlState ?? []].flat().join(' ')}): ${text}`,
    ...(statement === undefined ? [] : [`statement: ${statement}`]),
    ...(detail === undefined ? [] : [`detail: ${detail}`]),
    ...(hint === undefined ? [] : [`hint: ${hint}`]),
  ];
}
