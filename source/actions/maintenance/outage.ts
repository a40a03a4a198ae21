import {statesOf} from '../../cluster/replication-state.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/snapshot.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Check, Plan, Progress, Situation, Step} from '../action.ts';
import {knownNode} from '../checks/availability.ts';
import {check, warning} from '../checks/check.ts';
import {
  isHealthyStandby,
  isInMaintenance,
  isReachable,
  isSecondary,
  monitorHost,
  monitorOf,
  nodeNamed,
  placeOf,
  primaryOf,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {monitorIsFresh, nobodyInMaintenance, nothingUnderWay, primaryIsStable, withNode} from '../checks/guards.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {statesIfKnown} from '../checks/node-states.ts';
import {isRegistered} from '../checks/stopping-guards.ts';
import {docker} from '../commands.ts';
import {hasPrimaryToFollow} from '../members/joining.ts';
import {both, nothingMoves, stepsOf} from '../procedures/procedure.ts';
import {setQuorum} from '../settings/set-quorum.ts';
import {setSyncStandbys} from '../settings/set-sync-standbys.ts';
import {maintenanceOff} from './maintenance.ts';

/**
 * Prepares a long outage of a standby, so that the other nodes can still fail over (R54). It sets number-sync-standbys to 0 and removes the node from
 * the quorum. The node may then be stopped. Maintenance alone may block a failover (R06, R07).
 */
export const outageBegin: ActionKind = {
  id: 'outage-begin',
  usage: 'outage begin NODE',
  title: 'Begin outage',
  help: 'prepare a standby for a long outage, during which the others can still fail over',
  tier: 'service',
  of: request => ({
    kind: outageBegin,
    request,
    title: `Planned outage of ${request.node ?? 'a node'}`,
    tier: 'service',
    available: situation => knownNode(situation, request),
    preflight: situation => withNode(situation, request.node, (reading, node) => beginGuards(situation, reading, node)),
    plan: situation => beginPlan(situation, request.node),
    verify: (_before, now) => isBegun(now, request.node),
    identity: situation => nodeIdentity(situation, request.node),
    undo: () => ({kind: 'outage-end', request}),
  }),
};

/** Ends a planned outage: starts the node, waits until it is secondary, puts it back into the quorum, and raises number-sync-standbys again. */
export const outageEnd: ActionKind = {
  id: 'outage-end',
  usage: 'outage end NODE',
  title: 'End outage',
  help: 'take a standby back after a planned outage',
  tier: 'reversible',
  of: request => ({
    kind: outageEnd,
    request,
    title: `End of the outage of ${request.node ?? 'a node'}`,
    tier: 'reversible',
    available: situation => knownNode(situation, request),
    preflight: situation => withNode(situation, request.node, (reading, node) => endGuards(situation, reading, node)),
    plan: situation => endPlan(situation, request.node),
    verify: (_before, now) => isEnded(now, request.node),
    identity: situation => nodeIdentity(situation, request.node),
  }),
};

/** The number-sync-standbys that pg_auto_failover itself sets when a second standby joins. */
const usualSyncStandbys = 1;

function beginGuards(situation: Situation, reading: MonitorReading, node: MonitorNode): readonly Check[] {
  const primary = primaryOf(reading, node.group);
  const others = standbysOf(reading, primary).filter(each => each !== node && each.group === node.group);
  const successors = others.filter(
    each => each.replicationQuorum && each.candidatePriority > 0 && isHealthyStandby(situation, primary, each),
  );
  const withMonitor = placeOf(situation, node.name)?.host === monitorHost(situation);
  return [
    monitorIsFresh(situation),
    primaryIsStable(situation, primary),
    check(
      'standby',
      node !== primary,
      `${node.name} is a standby`,
      node === primary ? 'it is the primary' : node.reportedState,
      {fault: `${node.name} is the primary`, remedy: 'make another node the primary first: :switchover'},
    ),
    check(
      'successor',
      successors.length > 0,
      'another standby of the quorum could take over meanwhile',
      successors.length > 0
        ? successors.map(each => each.name).join(', ')
        : others.length === 0
          ? `${node.name} is the only standby`
          : 'no other is healthy, in the quorum and may be promoted',
      others.length === 0
        ? {
            fault: `${node.name} is the only standby: nothing can take over while it is away`,
            remedy: `to take it out without stopping writes: :maintenance on ${typedWord(node.name)}`,
          }
        : {
            fault: `without ${node.name} there would be no failover`,
            remedy: 'no other standby is healthy, in the quorum and has a candidate priority above 0',
          },
    ),
    nothingUnderWay(reading, node),
    nobodyInMaintenance(reading, node),
    ...(withMonitor
      ? [
          warning(
            'machine',
            false,
            `the monitor runs on another machine than ${node.name}`,
            'it runs on the same one',
            {
              fault: `the monitor runs on the machine of ${node.name}: while that is off there is no failover`,
              remedy: 'a primary that then loses its last standby may stop PostgreSQL (R19)',
            },
          ),
        ]
      : []),
    warning('asynchronous', false, 'every commit is acknowledged by a standby', 'number-sync-standbys becomes 0', {
      fault: 'during the outage a failover can lose the newest commits (number-sync-standbys is 0)',
    }),
  ];
}

function beginPlan(situation: Situation, name = ''): Plan {
  const zero = setSyncStandbys.of({value: '0'});
  const off = setQuorum.of({node: name, value: 'off'});
  return {
    meaning: [
      `commits and elections no longer wait for ${name}; the others can still fail over`,
      `then you can stop its container or machine for as long as you like; :outage end ${typedWord(name)} takes it back`,
    ],
    steps: [
      ...stepsOf(situation, zero, now => monitorOf(now)?.formation.numberSyncStandbys === 0 && settled(now)),
      ...stepsOf(situation, off, now => nodeNamed(now, name)?.replicationQuorum === false && settled(now)),
    ],
    confirmation: name,
    usualSeconds: 5,
    budgetSeconds: 90,
  };
}

function isBegun(now: Situation, name = ''): Progress {
  const node = nodeNamed(now, name);
  if (node === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (node.replicationQuorum) return {state: 'unchanged', message: `${name} is still in the quorum`};
  return both(nothingMoves(now), () => ({
    state: 'done',
    message: `you can stop ${name} now: :container stop ${typedWord(name)}; to take it back: :outage end ${typedWord(name)}`,
  }));
}

function endGuards(situation: Situation, reading: MonitorReading, node: MonitorNode): readonly Check[] {
  const place = placeOf(situation, node.name);
  const reachable = place !== undefined && isReachable(place);
  return [
    monitorIsFresh(situation),
    isRegistered(node, node.name),
    hasPrimaryToFollow(situation, node.group),
    nothingUnderWay(reading, node),
    check(
      'reachable',
      reachable || isSecondary(node),
      `${node.name} runs, or can be started`,
      reachable
        ? `${place.container} on ${place.host.name}`
        : isSecondary(node)
          ? 'it is secondary'
          : `${place?.host.name ?? 'its host'} is not reachable`,
      {
        fault: `${node.name} cannot be started: ${place?.host.name ?? 'its host'} is not reachable`,
        remedy: 'start its machine or its container there first',
      },
    ),
  ];
}

function endPlan(situation: Situation, name = ''): Plan {
  const on = setQuorum.of({node: name, value: 'on'});
  const reading = monitorOf(situation);
  const node = nodeNamed(situation, name);
  const standbys =
    reading === undefined || node === undefined
      ? []
      : standbysOf(reading, primaryOf(reading, node.group)).filter(each => each === node || each.replicationQuorum);
  const wanted = Math.min(formerSyncStandbys(situation), standbys.length - 1);
  return {
    meaning: [
      `${name} starts and catches up with the primary; commits and elections wait for it again`,
      standbys.length > 1
        ? `number-sync-standbys is ${wanted} again; for another value: :set sync-standbys N`
        : 'number-sync-standbys stays as it is: there is no other standby in the quorum',
    ],
    steps: [
      ...start(situation, name),
      ...leaveMaintenance(situation, name),
      ...stepsOf(situation, on, now => nodeNamed(now, name)?.replicationQuorum === true && settled(now)),
      ...(standbys.length > 1
        ? stepsOf(
            situation,
            setSyncStandbys.of({value: String(wanted)}),
            now => (monitorOf(now)?.formation.numberSyncStandbys ?? 0) >= wanted && settled(now),
          )
        : []),
    ],
    confirmation: name,
    usualSeconds: 15,
    budgetSeconds: 300,
  };
}

/** The value of number-sync-standbys before the outage, from the monitor's events. The events lack values that the monitor chose itself. */
function formerSyncStandbys(situation: Situation): number {
  const present = monitorOf(situation)?.formation.numberSyncStandbys ?? 0;
  const set = situation.snapshot.events.map(({description}) =>
    Number(/after updating number_sync_standbys to (\d+)/.exec(description)?.[1]),
  );
  return [...set, present].findLast(value => value > 0) ?? usualSyncStandbys;
}

/** `docker start` does nothing to a running container, so the step then only waits for the node. */
function start(situation: Situation, name: string): readonly Step[] {
  const place = placeOf(situation, name);
  if (place === undefined || !isReachable(place)) return [];
  return [
    {
      ...docker(situation, place, ['start', place.container]),
      holds: now => serves(now, name),
      until: (_before, now) =>
        serves(now, name)
          ? {state: 'done', message: `${name} is back`}
          : {state: 'pending', waitingFor: `${name} to catch up (${statesIfKnown(nodeNamed(now, name))})`},
    },
  ];
}

function leaveMaintenance(situation: Situation, name: string): readonly Step[] {
  const node = nodeNamed(situation, name);
  if (node === undefined || !isInMaintenance(node)) return [];
  return stepsOf(situation, maintenanceOff.of({node: name}), now => {
    const seen = nodeNamed(now, name);
    return seen !== undefined && isSecondary(seen);
  });
}

/** Whether the node is ready for the remaining steps: its keeper reports, and it is a healthy secondary or in maintenance. */
function serves(situation: Situation, name: string): boolean {
  const node = nodeNamed(situation, name);
  const reading = monitorOf(situation);
  if (node === undefined || reading === undefined) return false;
  const reports = node.reportAgeSeconds <= 5;
  return reports && (isInMaintenance(node) || isHealthyStandby(situation, primaryOf(reading, node.group), node));
}

function isEnded(now: Situation, name = ''): Progress {
  const reading = monitorOf(now);
  const node = nodeNamed(now, name);
  if (reading === undefined || node === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (!isSecondary(node)) return {state: 'pending', waitingFor: `${name}: ${statesOf(node)}`};
  if (!node.replicationQuorum) return {state: 'unchanged', message: `${name} is secondary, but not in the quorum yet`};
  const quorum = standbysOf(reading, primaryOf(reading, node.group)).filter(each => each.replicationQuorum);
  if (quorum.length > 1 && reading.formation.numberSyncStandbys < usualSyncStandbys)
    return {state: 'pending', waitingFor: `number-sync-standbys ${usualSyncStandbys}`};
  return both(nothingMoves(now), () => ({
    state: 'done',
    message: `${name} is secondary and in the quorum, number-sync-standbys is ${reading.formation.numberSyncStandbys}`,
  }));
}

function settled(situation: Situation): boolean {
  return nothingMoves(situation).state === 'done';
}
