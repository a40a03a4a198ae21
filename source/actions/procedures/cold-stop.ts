import {lockNames} from '../../cluster/planned-work.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Container} from '../../cluster/snapshot.ts';
import {typedWord} from '../../text/quoting.ts';
import type {ActionKind, Availability, Check, CommandStep, Plan, Progress, Situation} from '../action.ts';
import {allOf, available, mayChange, unavailable} from '../checks/availability.ts';
import {check, warning, worstChecksFirst} from '../checks/check.ts';
import {
  isInMaintenance,
  isMonitor,
  isReachable,
  monitorAge,
  monitorLocation,
  monitorOf,
  nodeIn,
  primaryOf,
  reportsNow,
  type ServerLocation,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {
  clientsOfPrimary,
  describeNode,
  monitorIsFresh,
  nobodyInMaintenance,
  noTransitionInProgress,
  primaryIsStable,
  quorumReports,
} from '../checks/guards.ts';
import {containersIdentity} from '../checks/identity.ts';
import {whyNoStandby} from '../checks/missing-standby.ts';
import {nodeFault} from '../checks/node-fault.ts';
import {waitsForNoStandby} from '../checks/node-states.ts';
import {checksOfGroups} from '../checks/one-group.ts';
import {containerAtLocation, isStopped, stopContainer} from '../members/leaving.ts';
import {
  allMembers,
  memberLocations,
  membersAreKnown,
  monitorServesOnlyThis,
  unconfiguredNodeLocations,
} from '../members/member-locations.ts';
import {monitorWouldStart, wouldStart} from '../setup/setup-guards.ts';
import {canReachAll, writesByItself} from './procedure.ts';

/**
 * Stops the whole cluster so that it can start again without a failover (R57). The monitor stops first, so that it starts no failover. The primary
 * stops next, so that its last WAL still reaches the standbys. The standbys stop last.
 */
export const coldStop: ActionKind = {
  id: 'cold-stop',
  usage: 'cold stop',
  title: 'Cold stop',
  help: 'stop the whole cluster, so that it can start again without a failover',
  tier: 'service',
  of: request => ({
    kind: coldStop,
    request,
    title: coldStop.title,
    lockName: lockNames.coldStop,
    tier: 'service',
    available: situation => allOf(mayChange(situation), somethingRuns(situation)),
    preflight: situation => worstChecksFirst(guards(situation)),
    plan,
    verify,
    identity: containersIdentity,
    undo: () => ({kind: 'cold-start', request: {}}),
  }),
};

function somethingRuns(situation: Situation): Availability {
  return allMembers(situation).every(place => isStopped(situation, place))
    ? unavailable('every container of the cluster is stopped already')
    : available;
}

function guards(situation: Situation): readonly Check[] {
  const reading = monitorOf(situation);
  const all = allMembers(situation);
  return [
    canReachAll(all),
    ...membersAreKnown(situation),
    ...monitorServesOnlyThis(situation),
    ...(reading === undefined ? [monitorWasStopped(situation)] : checksOfGroups(situation, reading, guardsOfGroup)),
    ...comesBackByItself(all),
    ...(reading === undefined
      ? []
      : [
          ...monitorWouldStart(situation),
          ...wouldStart(
            situation,
            reading.nodes.map(({name}) => name),
          ),
        ]),
  ];
}

function guardsOfGroup(situation: Situation, reading: MonitorReading): readonly Check[] {
  const primary = primaryOf(reading);
  return [
    monitorIsFresh(situation),
    ...(primary !== undefined && waitsForNoStandby(primary)
      ? [hasAllData(situation, reading, primary), ...staysInMaintenance(reading)]
      : [
          primaryIsStable(situation, primary),
          ...quorumReports(situation, reading, primary),
          nobodyInMaintenance(reading),
        ]),
    noTransitionInProgress(reading),
    ...clientsOfPrimary(situation, primary),
  ];
}

/** Checks that a primary without a standby is healthy and reports. Its data is the newest, so no other node has to be checked. */
function hasAllData(situation: Situation, reading: MonitorReading, primary: MonitorNode): Check {
  return check(
    'primary',
    primary.health === 'good' && primary.postgresRunning && reportsNow(situation, primary),
    `${primary.name} has the newest data and reports`,
    `${describeNode(primary, monitorAge(situation))}; ${whyNoStandby(situation, reading, primary)}`,
    {
      fault: nodeFault(primary, monitorAge(situation), 'primary'),
      remedy: 'it has the newest data: wait until it is healthy',
    },
  );
}

function staysInMaintenance(reading: MonitorReading): readonly Check[] {
  return reading.nodes.filter(isInMaintenance).map(({name}) =>
    warning(
      `maintenance-${name}`,
      false,
      `${name} is in maintenance`,
      'it is still in maintenance after the next start',
      {
        fault: `${name} is in maintenance: its PostgreSQL stays stopped after the next start`,
        remedy: `:maintenance off ${typedWord(name)} starts it then`,
      },
    ),
  );
}

/** Passes if the monitor's container is stopped, so that a cold stop can resume. A monitor that is merely silent may know a newer primary. */
function monitorWasStopped(situation: Situation): Check {
  const place = monitorLocation(situation);
  const stopped = place !== undefined && isStopped(situation, place);
  return check(
    'monitor',
    stopped,
    'the monitor answers, or was stopped',
    stopped
      ? 'it was stopped: the nodes themselves show which one is the primary'
      : 'it does not answer, and its container was not stopped',
    {fault: 'the monitor does not answer, so the state of the nodes is not known'},
  );
}

/** R57: with the restart policy `always`, Docker starts all containers at once when the machines boot. `unless-stopped` keeps them stopped. */
function comesBackByItself(places: readonly ServerLocation[]): readonly Check[] {
  const starting = places.filter(({inspected}) => restartsAlways(inspected));
  const always = starting.map(({container}) => container);
  const commands = [...Map.groupBy(starting, ({host}) => host.name)].map(
    ([host, here]) =>
      `on ${host}: docker update --restart=unless-stopped ${here.map(({container}) => container).join(' ')}`,
  );
  return always.length === 0
    ? []
    : [
        warning(
          'restart-policy',
          false,
          'no container starts automatically when its machine boots',
          `restart policy always: ${always.join(', ')}`,
          {
            fault: `docker starts ${always.join(' and ')} when the machines boot: a standby may then be promoted (R57)`,
            remedy: `to prevent that, ${commands.join('; ')}`,
          },
        ),
      ];
}

function restartsAlways(container: Container | undefined): boolean {
  return container?.restartPolicy === 'always';
}

function plan(situation: Situation): Plan {
  const reading = monitorOf(situation);
  const standbys = reading === undefined ? [] : standbysOf(reading, primaryOf(reading)).length;
  return {
    meaning: [
      'the database is down until :cold start; every client is disconnected',
      `the monitor stops first, then the primary, then ${standbys === 1 ? 'its standby' : 'its standbys'}`,
      ...unconfiguredNodeLocations(situation).map(
        ({container}) => `${container} does not belong to this cluster and stays as it is`,
      ),
    ],
    steps: inOrder(situation).map(place => stopStep(situation, place)),
    confirmation: situation.snapshot.cluster.name,
    usualSeconds: 15,
    budgetSeconds: 300,
  };
}

function inOrder(situation: Situation): readonly ServerLocation[] {
  const nodes = memberLocations(situation).toSorted(
    (a, b) => Number(isPrimary(situation, b)) - Number(isPrimary(situation, a)),
  );
  const monitor = monitorLocation(situation);
  return (monitor === undefined ? nodes : [monitor, ...nodes]).filter(isReachable);
}

function isPrimary(situation: Situation, place: ServerLocation): boolean {
  const reading = monitorOf(situation);
  const node = nodeIn(situation, place);
  if (reading === undefined || node === undefined) return writesByItself(situation, place);
  return primaryOf(reading, node.group) === node;
}

function stopStep(situation: Situation, place: ServerLocation): CommandStep {
  const what = isMonitor(situation, place.container)
    ? 'stop the monitor, so that it starts no failover'
    : isPrimary(situation, place)
      ? 'stop the primary, which sends its last WAL to the standbys'
      : 'stop a standby';
  return {...stopContainer(situation, place), title: what};
}

function verify(_before: Situation, now: Situation): Progress {
  const running = allMembers(now).filter(place => !isStopped(now, place));
  const [first] = running;
  if (first === undefined)
    return {
      state: 'done',
      message: `all ${allMembers(now).length} containers are stopped; :cold start starts them again`,
      endsWrites: true,
    };
  return {
    state: 'unchanged',
    message: `${first.container} is ${containerAtLocation(now, first)?.state ?? 'not known to docker'}`,
  };
}
