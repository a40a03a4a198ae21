import {duration, shortTime} from '../../../text/duration.ts';
import {size} from '../../../text/size.ts';
import type {Evidence, NodeEvidence} from '../../analysis/evidence.ts';
import type {GroupSituation} from '../../analysis/situation.ts';
import {obstructs} from '../../application/obstacle.ts';
import {withOwnAddress} from '../../application/routed-clients.ts';
import {inPresentRole} from '../../application/since-role-change.ts';
import type {RuleFinding} from '../../assessment.ts';
import {afterMs, beforeMs, changesOn, commandBehind, formatSince, mayAffect} from '../../causes/changes.ts';
import {slowCause} from '../../causes/slow-cause.ts';
import {consumersOnHost} from '../../causes/top-consumer.ts';
import {type SlowdownEvidence, slowFix} from '../../fixes/slowdown-fix.ts';
import {isWorking} from '../../load/load-readings.ts';
import {formatFactor, formatLatency, waitNames} from '../../load/load-text.ts';
import {loadOf, type NodeLoad, type StatementLoad, type SuspectChange} from '../../load/node-load.ts';
import {clientName} from '../../load/statement-loads.ts';
import {problemOf} from '../../sample.ts';
import {formatClient} from '../../sessions/session.ts';
import {commitsOf} from '../../writes/commits.ts';

const resourceNames = {processor: 'CPU', disk: 'disk'} as const;

/** Writes that have not committed for this many seconds hang, and other findings say why. */
const hangSeconds = 8;

/** Reports nodes on which the usual statements take much longer than usual, and names who causes that. */
export function slowdownFindings(evidence: Evidence, situation: GroupSituation): readonly RuleFinding[] {
  const {group} = situation;
  return group.nodes.flatMap((node): readonly RuleFinding[] => {
    const load = loadOf(node.host, evidence.now);
    const isPrimary = node === group.primary;
    const {slowdown} = inPresentRole(evidence, node, isPrimary);
    if (load === undefined || slowdown === undefined || node.problem?.kind === 'postgres-down') return [];
    const {quietSeconds = 0, backlog} = commitsOf(evidence, group);
    const hangs = slowdown.of === 'write' && (quietSeconds >= hangSeconds || backlog !== undefined);
    const works = isWorking({wait: slowdown.rootWait, isCommitting: slowdown.isOfCommit});
    if (isPrimary && hangs && slowdown.wait !== 'pool' && !works) return [];
    // TCP also resends what goes to a machine that is off.
    const isOneAway = evidence.snapshot.hosts.some(host => host !== node.host && problemOf(host.link) !== undefined);
    const statements = load.statements.map(each =>
      withOwnAddress(evidence, each, (evidence.now - slowdown.since) / 1000),
    );
    const cause = slowCause({...load, statements}, isOneAway ? {...slowdown, resentPart: 0} : slowdown, {
      processor: consumersOnHost(node.host, 'processor', evidence.now),
      disk: consumersOnHost(node.host, 'disk', evidence.now),
    });
    const statement = 'statement' in cause ? cause.statement : undefined;
    const changes = changesOf(evidence, node, load)
      .filter(({at}) => at > slowdown.since - beforeMs && at < slowdown.since + afterMs)
      .filter(change => change.command === undefined || (statement && mayAffect(change, statement.text)));
    const slow = {evidence, situation, node, load, slowdown, cause, changes};
    return [
      {
        code: 'slowdown',
        ...obstructs('speed', 'partial'),
        node: node.name,
        ...(cause.kind !== 'unknown' && {cause: `${cause.kind} ${statement?.key ?? ''}`}),
        title: `${isPrimary ? '' : `on ${node.name}, `}${formatLatency(slowdown)}; ${formatCause(slow)}`,
        evidence: [
          ...(statement === undefined
            ? []
            : [`${formatClient(statement)} ${statement.session?.isIdle ? 'last ran' : 'runs'}: ${statement.text}`]),
          ...changes.slice(-2).map(change => changeLine(change, slowdown.since)),
          ...measures(slow),
        ],
        remedy: slowFix(slow),
      },
    ];
  });
}

/** What the node has seen, with its start, failovers and the work of a pgaf. Statements come last, because they are the likeliest causes. */
function changesOf(evidence: Evidence, node: NodeEvidence, {slowdown}: NodeLoad): readonly SuspectChange[] {
  const {snapshot, now} = evidence;
  const all: readonly SuspectChange[] = [
    ...changesOn(evidence, node),
    ...(snapshot.lockedFor === undefined
      ? []
      : [{at: slowdown?.since ?? now, words: `pgaf began its ${snapshot.lockedFor.toLowerCase()}`}]),
  ];
  return all.toSorted((one, other) => Number(one.command !== undefined) - Number(other.command !== undefined));
}

function changeLine({at, words, text}: SuspectChange, since: number): string {
  const when = since - at > afterMs ? `${duration((since - at) / 1000)} before` : 'just before';
  return `${when}, ${words}${text === undefined ? '' : `: ${text}`}`;
}

function formatCause(slow: SlowdownEvidence): string {
  const {cause, node, slowdown} = slow;
  const host = node.host?.name ?? node.name;
  switch (cause.kind) {
    case 'holder':
      return `it waits for a lock of ${clientName(cause.statement)}`;
    case 'client':
      return `${clientName(cause.statement)} leaves transactions open`;
    case 'statement':
      return formatStatement(slow, cause.statement);
    case 'processor':
    case 'disk':
      return cause.consumer === undefined
        ? `it waits for the ${resourceNames[cause.kind]} of ${host}`
        : `${cause.consumer.who} uses the ${resourceNames[cause.kind]} of ${host}`;
    case 'quota':
      return `the container of ${node.name} has reached its CPU limit`;
    case 'packet-loss':
      return `the network of ${host} loses packets`;
    case 'standby-disk':
      return 'it waits for the disk of a standby';
    case 'standby-late':
      return 'the standbys get its WAL late';
    case 'unknown':
      return slowdown.wait === 'pool' ? 'it waits for a connection of the pool' : 'the cause is not known';
  }
}

function formatStatement({changes, slowdown}: SlowdownEvidence, statement: StatementLoad): string {
  const {change, kind, role} = statement;
  if (kind === 'autovacuum' || kind === 'backup')
    return `a ${kind === 'backup' ? 'backup' : 'vacuum'} uses the ${slowdown.rootWait === 'cpu' ? 'CPU' : 'disk'}`;
  if (slowdown.flood !== undefined && change?.kind !== 'more-calls')
    return `${clientName(statement)} sends ${change?.kind === 'new' ? 'a new' : 'one'} statement ${formatFactor(statement.now.perSecond)} times a second`;
  const since = formatSince(commandBehind(changes, statement.text));
  const takes = slowdown.isOfCommit ? 'writes most of the WAL' : 'has most of the load';
  switch (change?.kind) {
    case undefined:
      return `one statement of ${clientName(statement)} ${takes}`;
    case 'new':
      return `a new statement of ${clientName(statement)} ${takes}`;
    case 'more-calls':
      return `${clientName(statement)} sends one statement ${formatFactor(change.times)} times as often`;
    case 'more-work':
      return `one statement of ${role} reads ${formatFactor(change.times)} times as much${since}`;
    case 'more-wal':
      return `one statement of ${role} writes ${formatFactor(change.times)} times as much${since}`;
    case 'waits':
      return `one statement of ${role} takes ${formatFactor(change.times)} times as long${since}`;
  }
}

function measures({cause, slowdown, load, node, evidence}: SlowdownEvidence): readonly string[] {
  const {since, wait, isOfCommit, walBytes, resentPart, writeLagSeconds, flushLagSeconds} = slowdown;
  const statement = 'statement' in cause ? cause.statement : undefined;
  const usually = load.usualBusy === undefined ? '' : `, usually ${load.usualBusy.toFixed(1)}`;
  const lags = `the quickest standby has WAL after ${shortTime(1000 * writeLagSeconds)}, and on its disk after ${shortTime(1000 * flushLagSeconds)}`;
  return [
    ...('consumer' in cause && cause.consumer !== undefined
      ? [`${cause.consumer.who} uses ${cause.consumer.amount}`]
      : []),
    ...(cause.kind === 'packet-loss'
      ? [
          `on ${node.host?.name}, ${Math.round(100 * resentPart)} % of the TCP segments are sent again or arrive out of order`,
        ]
      : []),
    ...(cause.kind === 'standby-disk' || cause.kind === 'standby-late' ? [lags] : []),
    ...(isOfCommit && cause.kind === 'statement' ? [`${node.name} writes ${size(walBytes)} of WAL a second`] : []),
    ...(slowdown.flood === undefined || statement === undefined
      ? []
      : [
          `each call takes only ${shortTime(statement.now.ms)}, and there are ${formatFactor(statement.now.perSecond / Math.max(1, slowdown.flood.commits))} for each commit`,
        ]),
    ...(slowdown.of === 'packet' || slowdown.flood !== undefined
      ? []
      : [
          `for ${duration((evidence.now - since) / 1000)}, ${load.busy.toFixed(1)} sessions have been busy${usually}; most wait for: ${waitNames[wait]}`,
        ]),
  ];
}
