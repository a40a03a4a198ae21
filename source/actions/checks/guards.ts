import {overlookedBytes} from '../../cluster/analysis/replication/unreplayed-wal.ts';
import {statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Container} from '../../cluster/snapshot.ts';
import {duration} from '../../text/duration.ts';
import {typedWord} from '../../text/quoting.ts';
import {size} from '../../text/size.ts';
import type {Check, Situation} from '../action.ts';
import {routersFollow, staysAwayFromMonitor, successorIsUndamaged} from '../primary/successor.ts';
import {readyForElection} from '../setup/setup-guards.ts';
import {check, warning, worstChecksFirst} from './check.ts';
import {
  candidatesOf,
  freshReportSeconds,
  isInMaintenance,
  isSecondary,
  isStablePrimary,
  locateServer,
  monitorAge,
  monitorOf,
  nodeNamed,
  postgresOf,
  standbysOf,
} from './cluster-facts.ts';
import {directClients} from './direct-clients.ts';
import {leftBehind} from './left-behind.ts';
import {whyNoStandby} from './missing-standby.ts';
import {nodeFault, tooLongAgo} from './node-fault.ts';
import {isAbandonedByMonitor, waitsForNoStandby} from './node-states.ts';

/** The only check while the monitor does not answer, because all other checks need its data. */
const monitorSilent: Check = {
  id: 'monitor',
  result: 'fail',
  title: 'the monitor answers',
  evidence: 'it does not',
  fault: 'the monitor does not answer, so pgaf cannot check whether this is safe',
  absolute: true,
};

export function monitorIsFresh(situation: Situation): Check {
  const age = monitorAge(situation);
  return check(
    'monitor-fresh',
    age <= freshReportSeconds,
    'the monitor was read just now',
    `read ${duration(age)} ago`,
    {fault: `the monitor last answered ${tooLongAgo(age, freshReportSeconds)}`},
  );
}

/** R13: the primary has to be healthy and in the state `primary`. In any other state, a change is under way or must not begin. */
export function primaryIsStable(situation: Situation, primary: MonitorNode | undefined): Check {
  const age = monitorAge(situation);
  if (primary === undefined) {
    return check(
      'primary',
      false,
      'there is a primary in a stable state',
      'no node is primary now: a change is under way or the cluster is down',
      {fault: 'no node is the primary: a failover is under way, or the cluster is down'},
    );
  }
  const reading = monitorOf(situation);
  if (reading !== undefined && waitsForNoStandby(primary)) return hasNoStandby(situation, reading, primary);
  const fresh = primary.reportAgeSeconds + age <= freshReportSeconds;
  const sound = isStablePrimary(primary) && fresh && primary.health === 'good' && primary.postgresRunning;
  return check('primary', sound, `primary ${primary.name} is stable and reports`, describeNode(primary, age), {
    fault: nodeFault(primary, age, 'primary'),
  });
}

/** Refuses every change of the primary while it is `single` or `wait_primary`. */
export function hasNoStandby(situation: Situation, reading: MonitorReading, primary: MonitorNode): Check {
  const fault = `${primary.name} has no standby that could take over`;
  const fix = whyNoStandby(situation, reading, primary);
  return check('primary', false, fault, fix, {fault, remedy: fix});
}

/** R07: an election waits forever for a quorum node that does not report. */
export function quorumReports(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
): readonly Check[] {
  const age = monitorAge(situation);
  return standbysOf(reading, primary)
    .filter(node => node.replicationQuorum)
    .map(node => quorumNode(node, age, locateServer(situation, node.name)?.inspected));
}

/** Docker reports a stopped node some seconds before the monitor misses the node's reports. */
function quorumNode(node: MonitorNode, age: number, container: Container | undefined): Check {
  const isStopped = container !== undefined && container.state !== 'running';
  const sound =
    !isStopped &&
    (isSecondary(node) || node.reportedState === 'report_lsn') &&
    node.health === 'good' &&
    node.postgresRunning &&
    node.reportAgeSeconds + age <= freshReportSeconds;
  return sound
    ? check(`quorum-${node.name}`, true, `quorum node ${node.name} reports and is healthy`, describeNode(node, age))
    : check(
        `quorum-${node.name}`,
        false,
        `R07: quorum node ${node.name} would block the election`,
        describeNode(node, age),
        {
          fault: isStopped ? `the container of ${node.name} does not run` : nodeFault(node, age, 'secondary'),
          remedy: `${node.name} is in the quorum: an election would wait for it, without a primary (R07)`,
        },
      );
}

/** R06: an election does not count a node in maintenance, and may not find enough other nodes. */
export function nobodyInMaintenance(reading: MonitorReading, except?: MonitorNode): Check {
  const absent = reading.nodes.filter(node => node !== except && isInMaintenance(node)).map(node => node.name);
  const names = absent.join(' and ');
  return check('maintenance', absent.length === 0, 'no node is in maintenance', names || 'none', {
    fault: `${names} ${absent.length === 1 ? 'is' : 'are'} in maintenance, so an election cannot complete (R06)`,
    remedy: `end it first: ${absent.map(name => `:maintenance off ${typedWord(name)}`).join(', ')}`,
  });
}

/** Checks that a standby can follow or be promoted: it is on the primary's timeline, and its lag is small. */
function standbyIsClose(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  node: MonitorNode,
): readonly Check[] {
  if (primary === undefined) return [];
  const diverged = situation.assessment.findings.find(({code, node: name}) => code === 'R28' && name === node.name);
  if (diverged !== undefined && node.timeline === primary.timeline)
    return [
      check(`timeline-${node.name}`, false, `${node.name} has the primary's data`, diverged.title, {
        fault: diverged.title,
        remedy: `:reclone ${typedWord(node.name)} first`,
      }),
    ];
  return [
    check(
      `timeline-${node.name}`,
      node.timeline === primary.timeline,
      `${node.name} is on the primary's timeline`,
      `timeline ${node.timeline}, primary ${primary.timeline}`,
      {fault: `${node.name} is on timeline ${node.timeline}, but the primary is on ${primary.timeline}`},
    ),
    lagIsSmall(situation, node, reading.settings.promoteWalLogThreshold),
  ];
}

function lagIsSmall(situation: Situation, node: MonitorNode, limit: number): Check {
  const assessed = situation.assessment.nodes.find(each => each.id === node.id);
  const title = `${node.name} is close behind the primary`;
  const lag = assessed?.lagBytes ?? null;
  if (lag === null) {
    const result = node.replicationQuorum ? 'fail' : 'warn';
    const fault = `the lag of ${node.name} is not known`;
    return {id: `lag-${node.name}`, result, title, evidence: 'its lag is not known', fault};
  }
  const source = assessed?.lagSource === 'node' ? 'pg_stat_replication' : 'the monitor';
  return check(`lag-${node.name}`, lag < limit, title, `${size(lag)} (${source}), limit ${size(limit)}`, {
    fault: `${node.name} is ${size(lag)} behind the primary (limit ${size(limit)})`,
    remedy: 'wait until it has caught up',
  });
}

/** Fails for each standby whose received WAL the election would overlook. */
export function standbysHaveReplayed(situation: Situation, standbys: readonly MonitorNode[]): readonly Check[] {
  return standbys.flatMap(row => {
    const {name} = row;
    const standby = {row, host: locateServer(situation, name)?.host, postgres: postgresOf(situation, name)};
    const bytes = overlookedBytes(standby, standbys.length);
    if (bytes === 0) return [];
    return check(`replay-${name}`, false, `${name} has replayed what it has received`, `${size(bytes)} are left`, {
      fault: `${name} has ${size(bytes)} to replay: the election would overlook them, and can lose acknowledged commits`,
      remedy: 'wait until it has caught up',
    });
  });
}

export function someoneCanBePromoted(reading: MonitorReading, primary: MonitorNode | undefined): Check {
  const candidates = candidatesOf(reading, primary);
  return check(
    'candidate',
    candidates.length > 0,
    'a standby can be promoted',
    candidates.length === 0
      ? 'no healthy standby has a candidate priority above 0'
      : candidates.map(node => `${node.name} (priority ${node.candidatePriority})`).join(', '),
    {fault: 'no standby can be promoted: none is healthy and has a candidate priority above 0'},
  );
}

/** With equal priorities the LSN decides, so the new primary cannot be named in advance. */
export function choiceIsCertain(reading: MonitorReading, primary: MonitorNode | undefined): readonly Check[] {
  const [first, second] = candidatesOf(reading, primary);
  if (first === undefined || second === undefined || first.candidatePriority !== second.candidatePriority) return [];
  return [
    {
      id: 'tie',
      result: 'warn',
      title: 'which standby is promoted is not certain',
      evidence: `${first.name} and ${second.name} have candidate priority ${first.candidatePriority}`,
      fault: `${first.name} or ${second.name} becomes the primary: the one with the newest data`,
      remedy: `both have the candidate priority ${first.candidatePriority}; to choose one: :promote ${typedWord(first.name)}`,
    },
  ];
}

/** R13: fails while a node is changing its state. That also detects a change that another operator has started. */
export function noTransitionInProgress(reading: MonitorReading, except?: MonitorNode): Check {
  const moving = reading.nodes.filter(
    node =>
      node !== except &&
      node.reportedState !== node.assignedState &&
      node.assignedState !== 'dropped' &&
      !isAbandonedByMonitor(node, reading),
  );
  const states = moving.map(node => `${node.name}: ${statesOf(node)}`).join(', ');
  return check(
    'no-change',
    moving.length === 0,
    'no change is under way',
    moving.length === 0 ? 'every node is where the monitor wants it' : states,
    {fault: `another change is under way (${states})`, remedy: 'wait until it has ended'},
  );
}

/** The checks for every action that causes an election (R05 to R08, R13). */
export function electionGuards(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  target?: MonitorNode,
): readonly Check[] {
  if (primary !== undefined && waitsForNoStandby(primary))
    return [monitorIsFresh(situation), hasNoStandby(situation, reading, primary)];
  const followers = standbysOf(reading, primary);
  return [
    monitorIsFresh(situation),
    primaryIsStable(situation, primary),
    ...quorumReports(situation, reading, primary),
    nobodyInMaintenance(reading),
    ...followers.flatMap(node => standbyIsClose(situation, reading, primary, node)),
    ...standbysHaveReplayed(situation, followers),
    ...(target === undefined
      ? [someoneCanBePromoted(reading, primary), ...choiceIsCertain(reading, primary)]
      : [targetCanBePromoted(target)]),
    ...successorIsUndamaged(situation, reading, primary, target),
    ...staysAwayFromMonitor(situation, reading, primary, target),
    ...routersFollow(situation, reading, primary, target),
    ...readyForElection(situation, reading, primary, {target}),
    ...clientsOfPrimary(situation, primary),
    ...directClients(situation, primary),
    ...leftBehind(situation, reading, primary),
  ];
}

function targetCanBePromoted(node: MonitorNode): Check {
  const {name, candidatePriority: priority} = node;
  const isHealthy = isSecondary(node) && node.health === 'good';
  return check(
    'target',
    isHealthy && priority > 0,
    `${name} can be promoted`,
    `${node.reportedState}, health ${node.health}, candidate priority ${priority}`,
    isHealthy
      ? {
          fault: `${name} has the candidate priority 0, so it is not promoted`,
          remedy: `:set ${typedWord(name)} priority 50 first`,
        }
      : {fault: nodeFault(node, 0, 'secondary')},
  );
}

/** Checks what a switchover would interrupt on the primary: long transactions and running base backups. */
export function clientsOfPrimary(situation: Situation, primary: MonitorNode | undefined): readonly Check[] {
  const activity = postgresOf(situation, primary?.name)?.activity;
  if (primary === undefined || activity === undefined) return [];
  const {oldestTransactionSeconds: oldest, baseBackups} = activity;
  return [
    warning(
      'long-transactions',
      oldest === undefined || oldest < longTransactionSeconds,
      `no long transaction is open on ${primary.name}`,
      oldest === undefined ? 'none is open' : `the oldest has been open for ${duration(oldest)}`,
      {fault: `a transaction on ${primary.name} has been open for ${duration(oldest ?? 0)}: it would be rolled back`},
    ),
    warning(
      'base-backups',
      baseBackups === 0,
      `no base backup is running on ${primary.name}`,
      baseBackups === 0 ? 'none' : `${baseBackups} running`,
      {
        fault:
          baseBackups === 1
            ? `a base backup is running on ${primary.name}: it would be aborted`
            : `${baseBackups} base backups are running on ${primary.name}: they would be aborted`,
      },
    ),
  ];
}

const longTransactionSeconds = 60;

/** The facts about a node, for the evidence of checks. */
export function describeNode(node: MonitorNode, age: number): string {
  const postgres = node.postgresRunning ? '' : ', PostgreSQL stopped';
  return `${statesOf(node)}, health ${node.health}${postgres}, reported ${duration(node.reportAgeSeconds + age)} ago`;
}

/** Runs `checks` on the monitor's reading. Returns one failed check if the monitor does not answer. */
export function withMonitor(
  situation: Situation,
  checks: (reading: MonitorReading) => readonly Check[],
): readonly Check[] {
  const reading = monitorOf(situation);
  return reading === undefined ? [monitorSilent] : worstChecksFirst(checks(reading));
}

/** Runs the checks for one node. Returns one failed check if the monitor does not answer or does not know the node. */
export function withNode(
  situation: Situation,
  name: string | undefined,
  checks: (reading: MonitorReading, node: MonitorNode) => readonly Check[],
): readonly Check[] {
  return withMonitor(situation, reading => {
    const node = nodeNamed(situation, name);
    if (node !== undefined) return checks(reading, node);
    const fault = `the monitor has no node ${name}`;
    return [{...check('target', false, 'the node is registered', fault, {fault}), absolute: true}];
  });
}
