import {onlyKeeperIsSilent} from '../../cluster/analysis/failover/countdown.ts';
import {staleReportSeconds} from '../../cluster/analysis/replication/writable.ts';
import {isOutdatedStartScript} from '../../cluster/readings/containers/start-script-revision.ts';
import {current} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {duration} from '../../text/duration.ts';
import {literal} from '../../text/quoting.ts';
import type {ActionKind, Availability, Check, Request, Situation} from '../action.ts';
import {allOf, available, mayChange, monitorAnswers, nodeIsKnown, unavailable} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {
  isHealthyStandby,
  monitorAge,
  monitorOf,
  nodeNamed,
  primaryOf,
  reportsNow,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {describeNode, monitorIsFresh, withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {monitorFunction} from '../commands.ts';
import {
  appliesWithoutWaiting,
  byFunction,
  isStuckApplying,
  primaryTakesSettings,
  settingApplied,
  wantedOf,
} from './settings.ts';

/**
 * Sets a node's candidate priority with the monitor's function. This also resolves two deadlocks: an election without a candidate (R08), and a
 * primary that cannot finish applying a setting (R04). For R04, even setting the present value helps.
 */
export const setPriority: ActionKind = {
  id: 'set-priority',
  usage: 'set NODE priority N',
  title: 'Candidate priority',
  help: 'set which standby is promoted first, 0 to 100; 0: never automatically',
  tier: 'reversible',
  of: request =>
    withinGroupOfNode({
      kind: setPriority,
      request,
      title: `Candidate priority of ${request.node ?? 'a node'}`,
      tier: 'reversible',
      available: situation => availability(situation, request),
      preflight: situation =>
        withNode(situation, request.node, (reading, node) => guards(situation, reading, node, wantedOf(request))),
      plan: situation => plan(situation, request),
      verify: (_before, now) => verify(now, request),
      identity: situation =>
        `${nodeIdentity(situation, request.node)} ${nodeNamed(situation, request.node)?.candidatePriority}`,
      undo(before) {
        const node = nodeNamed(before, request.node);
        // An election can leave a priority outside of 0 to 100, which cannot be set again (R50).
        if (node === undefined || !isPriority(node.candidatePriority)) return undefined;
        if (node.candidatePriority === wantedOf(request)) return undefined;
        return {kind: setPriority.id, request: {node: node.name, value: String(node.candidatePriority)}};
      },
    }),
};

const highest = 100;

function isPriority(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= highest;
}

function availability(situation: Situation, request: Request): Availability {
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, request.node);
  const wanted = wantedOf(request);
  const known = allOf(mayChange(situation), monitorAnswers(situation), nodeIsKnown(situation, request.node));
  if (!known.available || reading === undefined || node === undefined) return known;
  if (!isPriority(wanted)) return unavailable(`a candidate priority is a number from 0 to ${highest}`);
  const again = isStuckApplying(primaryOf(reading, node.group));
  return node.candidatePriority === wanted && !again ? unavailable(`it is already ${wanted}`) : available;
}

function guards(situation: Situation, reading: MonitorReading, node: MonitorNode, wanted: number): readonly Check[] {
  const primary = primaryOf(reading, node.group);
  if (primary === undefined) return [monitorIsFresh(situation), electionNeedsIt(situation, reading, node, wanted)];
  if (isReplacedBy(situation, reading, primary, node, wanted)) {
    const title = `${primary.name} is lost, and no standby may be promoted; now the monitor promotes ${node.name}`;
    return [monitorIsFresh(situation), check('primary', true, title, describeNode(primary, monitorAge(situation)))];
  }
  const {numberSyncStandbys} = reading.formation;
  return [
    monitorIsFresh(situation),
    ...(isStuckApplying(primary)
      ? [freesPrimary(situation, reading, primary)]
      : [
          primaryTakesSettings(situation, primary),
          appliesWithoutWaiting(situation, primary, standbysOf(reading, primary), numberSyncStandbys),
        ]),
    someoneIsLeft(reading, primary, node, wanted),
  ];
}

/**
 * Checks that setting a priority unblocks a stuck primary (R04). The monitor then decides again which standbys count. That helps if no standby has
 * to acknowledge commits, and the monitor no longer counts the dead standbys.
 */
function freesPrimary(situation: Situation, reading: MonitorReading, primary: MonitorNode): Check {
  const title = `R04: ${primary.name} is stuck in ${primary.reportedState}; setting a priority lets the monitor decide anew`;
  const away = standbysOf(reading, primary).filter(
    node => node.replicationQuorum && !isHealthyStandby(situation, primary, node),
  );
  const {numberSyncStandbys} = reading.formation;
  const states = away.map(node => `${node.name}: ${describeNode(node, monitorAge(situation))}`).join('; ');
  const start = `start ${away.map(node => node.name).join(' or ') || 'a quorum standby'}: the primary then continues at once`;
  const stuck = `${primary.name} is stuck in ${primary.reportedState} (R04)`;
  if (numberSyncStandbys > 0) {
    const fault = `${stuck}; a new priority helps only if number-sync-standbys is 0, and it is ${numberSyncStandbys}`;
    return check('primary', false, title, states, {fault, remedy: `${start}; or :set sync-standbys 0`});
  }
  const silence = reading.settings.nodeConsideredUnhealthyTimeout / 1000;
  const counted = away.filter(
    node => node.postgresRunning && (node.reportAgeSeconds <= silence || node.health !== 'bad'),
  );
  const names = counted.map(node => node.name).join(' and ');
  return check('primary', counted.length === 0, title, states, {
    fault: `${stuck}, and the monitor still counts on ${names}`,
    remedy: `wait until ${names} has been silent for ${duration(silence)}, or ${start}`,
  });
}

/**
 * R27: a lost primary stays the primary while every standby has priority 0. The monitor replaces it once a standby may be promoted, even with the new
 * setting not applied (IsInPrimaryState, node_metadata.c). A primary whose PostgreSQL the monitor still reaches is not replaced.
 */
function isReplacedBy(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode,
  node: MonitorNode,
  wanted: number,
): boolean {
  const age = monitorAge(situation);
  const [reportAge, healthAge] = [primary.reportAgeSeconds + age, (primary.healthAgeSeconds ?? 0) + age];
  const isLost = reportAge >= staleReportSeconds && !onlyKeeperIsSilent({row: primary, reportAge, healthAge});
  const standbys = standbysOf(reading, primary);
  return (
    isLost &&
    wanted > 0 &&
    standbys.includes(node) &&
    ['secondary', 'report_lsn'].includes(node.reportedState) &&
    standbys.every(each => each.candidatePriority === 0 && (reportsNow(situation, each) || !each.replicationQuorum))
  );
}

/** Whether an election is waiting for a candidate (R08). Without a primary, the monitor only stores a priority, and that lets the election continue. */
function electionNeedsIt(situation: Situation, reading: MonitorReading, node: MonitorNode, wanted: number): Check {
  const group = reading.nodes.filter(each => each.group === node.group);
  const candidates = group.filter(each => each.candidatePriority > 0);
  // The only node of a group also waits for a priority if it was the primary. Such a node is assigned `report_lsn`, but never reaches it.
  const waiting = node.assignedState === 'report_lsn' && (node.reportedState === 'report_lsn' || group.length === 1);
  const helps = candidates.length === 0 && wanted > 0 && waiting && reportsNow(situation, node);
  return helps
    ? check(
        'election',
        true,
        `R08: no node may be chosen in this election; now ${node.name} can`,
        describeNode(node, monitorAge(situation)),
      )
    : check(
        'election',
        false,
        'there is a primary, or an election that waits for a candidate (R08)',
        `no node is primary now; ${node.name}: ${describeNode(node, monitorAge(situation))}`,
        candidates.length > 0
          ? {
              fault: `there is no primary, and the election already has a candidate (${candidates.map(each => each.name).join(', ')})`,
              remedy: 'another priority does not help: the findings show what the election waits for (R05)',
            }
          : {
              fault: `there is no primary, and ${node.name} cannot be elected now`,
              remedy: 'the election needs a priority above 0 on a node that is in report_lsn and reports (R08)',
            },
      );
}

function someoneIsLeft(reading: MonitorReading, primary: MonitorNode, node: MonitorNode, wanted: number): Check {
  const left = standbysOf(reading, primary).filter(each => (each === node ? wanted : each.candidatePriority) > 0);
  return warning(
    'candidates',
    left.length > 0,
    'a standby is left that a failover could promote',
    left.length > 0 ? left.map(each => each.name).join(', ') : 'none: every candidate priority is 0',
    {
      fault: 'the candidate priority of every standby would be 0: there would be no failover',
      remedy: 'a switchover would then end without a primary (R08)',
    },
  );
}

/** With unequal priorities, the winner of an election may have to fetch WAL first. That needs the repair `standby-signal` of the start script. */
function timelineRisk(situation: Situation, request: Request): readonly string[] {
  const others = monitorOf(situation)?.nodes.filter(({name}) => name !== request.node) ?? [];
  const isUnequal = others.length > 1 && others.some(({candidatePriority}) => candidatePriority !== wantedOf(request));
  const lacksRepair = situation.snapshot.hosts.some(
    ({node, nodeDisk}) => node !== undefined && isOutdatedStartScript(current(nodeDisk)?.gateRevision ?? 0),
  );
  return isUnequal && lacksRepair
    ? [
        'pg_autoctl up to 2.2 may then promote on the old timeline: if a failover keeps the TLI, reclone the old primary',
      ]
    : [];
}

function plan(situation: Situation, request: Request) {
  const {node: name = '', value = ''} = request;
  const node = nodeNamed(situation, name);
  const call = `set_node_candidate_priority(${literal(situation.snapshot.cluster.formation)}, ${literal(name)}, ${wantedOf(request)})`;
  const step = monitorFunction(situation, call);
  return {
    meaning: [
      value === '0'
        ? `${name} is no longer promoted automatically, only manually`
        : 'a failover promotes the healthy standby with the highest priority; of several, the one with the newest data',
      ...timelineRisk(situation, request),
      'nothing is interrupted',
    ],
    steps: byFunction(step),
    confirmation: name,
    change: {what: `candidate priority of ${name}`, from: String(node?.candidatePriority ?? '?'), to: value},
    usualSeconds: 2,
    budgetSeconds: 30,
  };
}

function verify(now: Situation, {node: name, value = ''}: Request) {
  const node = nodeNamed(now, name);
  return settingApplied(now, node?.group, {
    holds: node !== undefined && node.candidatePriority === Number(value),
    message: `the candidate priority of ${name} is ${value}`,
    otherwise: `the candidate priority of ${name} is ${node?.candidatePriority ?? 'not known'}`,
  });
}
