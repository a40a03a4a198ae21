import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Action, Check, Progress, Situation, Step} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {
  isInMaintenance,
  isSecondary,
  monitorOf,
  nodeLocations,
  nodeNamed,
  primaryOf,
  reportsNow,
  type ServerLocation,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {
  clientsOfPrimary,
  monitorIsFresh,
  noTransitionInProgress,
  primaryIsStable,
  quorumReports,
  someoneCanBePromoted,
} from '../checks/guards.ts';
import {leftBehind} from '../checks/left-behind.ts';
import {acceptsWrites} from '../checks/node-states.ts';
import {checksOfGroups, groupsIn} from '../checks/one-group.ts';
import {maintenanceOff, maintenanceOn} from '../maintenance/maintenance.ts';
import {movesToMonitor, successorOf} from '../primary/successor.ts';
import {fixToResume} from '../run/early-end.ts';
import {readyForElection} from '../setup/setup-guards.ts';
import {formatNodeState, handOver, standbysServe} from './hand-over.ts';
import {allInAssignedState, bothDone, canReachAll, stepsOf} from './procedure.ts';

/** A node whose container has to be restarted or recreated, with the command that does it and a test of whether it has happened. */
export type NodeRestart = {
  name: string;
  place: ServerLocation;
  command: Step;
  isRestarted(situation: Situation): boolean;
  /** The command only stops PostgreSQL, which starts again when the maintenance ends. */
  keepsContainer?: true;
};

/** The checks before containers are restarted one after the other. The primary moves only if it `restarts` too. */
export function rollingGuards(
  situation: Situation,
  reading: MonitorReading,
  restarts: (node: MonitorNode) => boolean = () => true,
): readonly Check[] {
  return checksOfGroups(situation, reading, (seen, group) => {
    const primary = primaryOf(group);
    const moves = primary !== undefined && restarts(primary);
    return [...guardsOfGroup(seen, group), ...(moves ? leftBehind(seen, group, primary) : [])];
  });
}

function guardsOfGroup(situation: Situation, reading: MonitorReading): readonly Check[] {
  const primary = primaryOf(reading);
  const resting = restingIn(reading);
  if (primary !== undefined && standbysOf(reading, primary).length === 0)
    return [
      monitorIsFresh(situation),
      check('primary', false, `${primary.name} is the only node`, 'nothing can take over while it restarts', {
        fault: `${primary.name} is the only node: nothing can take over while it restarts`,
        remedy: `to restart it anyway: :container restart ${typedWord(primary.name)}`,
      }),
    ];
  return [
    monitorIsFresh(situation),
    primaryIsStable(situation, primary),
    canReachAll(nodeLocations(situation)),
    ...quorumReports(situation, reading, primary).filter(({id}) => !resting.some(({name}) => id === `quorum-${name}`)),
    noTransitionInProgress(reading),
    someoneCanBePromoted(reading, primary),
    eachCanRest(reading, primary),
    ...readyForElection(situation, reading, primary, {restartsFirst: true}),
    ...clientsOfPrimary(situation, primary),
    ...resting.map(node =>
      warning('maintenance', false, `${node.name} is in maintenance`, 'it is restarted', {
        fault: `${node.name} is in maintenance: this restarts it and ends its maintenance (R47)`,
      }),
    ),
  ];
}

function restingIn(reading: MonitorReading): readonly MonitorNode[] {
  return reading.nodes.filter(node => isInMaintenance(node) && node.assignedState !== 'dropped');
}

/** Checks that commits do not wait while one standby at a time is restarted. */
function eachCanRest(reading: MonitorReading, primary: MonitorNode | undefined): Check {
  const {numberSyncStandbys} = reading.formation;
  const quorum = standbysOf(reading, primary).filter(node => node.replicationQuorum).length;
  const enough = numberSyncStandbys === 0 || quorum > numberSyncStandbys;
  const counts = `number-sync-standbys is ${numberSyncStandbys}, synchronous standbys: ${quorum}`;
  return check(
    'writes',
    enough,
    enough ? 'commits do not wait for a standby that restarts' : 'commits would wait for each standby that restarts',
    counts,
    {
      fault: `commits would wait for each standby that restarts (${counts})`,
      remedy: `:set sync-standbys ${Math.max(0, quorum - 1)} first`,
    },
  );
}

/** Restarts each standby in maintenance, switches over, then restarts the old primary (R55, R56). So a node can always take over. */
export function rollingSteps(
  situation: Situation,
  reading: MonitorReading,
  restarts: readonly NodeRestart[],
): readonly Step[] {
  return groupsIn(reading).flatMap(group => stepsOfGroup(situation, reading, group, restarts));
}

/** Done when every container was restarted and no node changes its state any more. Otherwise describes what is left to do. */
export function rollingProgress(now: Situation, restarts: readonly NodeRestart[]): Progress {
  if (monitorOf(now) === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const left = restarts.filter(each => !each.isRestarted(now));
  if (left.length > 0) return {state: 'unchanged', message: `not restarted: ${left.map(each => each.name).join(', ')}`};
  const names = restarts.map(({name}) => name);
  return areBack(now, names, `${restarts.length} containers were restarted`);
}

/** Done when these nodes serve again, and no node changes its state any more. The message begins with `result`. */
export function areBack(now: Situation, names: readonly string[], result: string): Progress {
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const [resting] = restingIn(reading);
  if (resting !== undefined) return {state: 'pending', waitingFor: `the end of the maintenance of ${resting.name}`};
  const behind = reading.nodes.find(
    node => names.includes(node.name) && !isSecondary(node) && primaryOf(reading, node.group) !== node,
  );
  if (behind !== undefined) return {state: 'pending', waitingFor: formatNodeState(behind)};
  const primaries = groupsIn(reading).map(group => primaryOf(reading, group)?.name ?? 'no node');
  return bothDone(allInAssignedState(now), () => ({
    state: 'done',
    message: `${result}; ${primaries.join(' and ')} ${primaries.length === 1 ? 'is the primary' : 'are the primaries'}`,
  }));
}

function stepsOfGroup(
  situation: Situation,
  reading: MonitorReading,
  group: number,
  restarts: readonly NodeRestart[],
): readonly Step[] {
  const primary = primaryOf(reading, group);
  const restartOf = (node: MonitorNode) => restarts.filter(each => each.name === node.name);
  const standbys = standbysOf(reading, primary).filter(node => node.group === group);
  const successor = primary && expectedSuccessor(situation, reading, primary, restarts);
  const last = primary === undefined ? [] : restartOf(primary);
  return [
    ...standbys.flatMap(restartOf).flatMap(each => restartSteps(situation, each)),
    ...last.flatMap(each =>
      successor === undefined ? [] : handOver(situation, each.name, successor.name, each.isRestarted),
    ),
    // A switchover restarts the PostgreSQL of the old primary.
    ...last.flatMap(each => (each.keepsContainer ? restartedStep(each) : restartSteps(situation, each))),
    ...last.flatMap(({name}) =>
      primary && successor && movesToMonitor(situation, reading, primary, successor)
        ? handOver(afterSwitchover(situation, reading, primary, successor), successor.name, name)
        : [],
    ),
  ];
}

/** A standby in maintenance is back before the switchover. */
function expectedSuccessor(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode,
  restarts: readonly NodeRestart[],
): MonitorNode | undefined {
  const returns = (node: MonitorNode) =>
    isInMaintenance(node) && node !== primary && restarts.some(({name}) => name === node.name);
  const nodes = reading.nodes.map(node => (returns(node) ? inState(node, 'secondary') : node));
  return successorOf(situation, {...reading, nodes}, primary);
}

/** Whether the restart of the primary takes a second switchover, because the first one leads to the monitor's VM. */
export function switchesBack(situation: Situation, reading: MonitorReading, restarts: readonly NodeRestart[]): boolean {
  const primary = primaryOf(reading);
  const successor = primary && expectedSuccessor(situation, reading, primary, restarts);
  return primary !== undefined && successor !== undefined && movesToMonitor(situation, reading, primary, successor);
}

function inState(node: MonitorNode, state: 'primary' | 'secondary'): MonitorNode {
  return {...node, reportedState: state, assignedState: state, health: 'good'};
}

/** The situation in which to plan the switchover back, whose first steps run on the primary of that time. */
function afterSwitchover(situation: Situation, reading: MonitorReading, from: MonitorNode, to: MonitorNode): Situation {
  const nodes = reading.nodes.map(node =>
    node.id === to.id ? inState(node, 'primary') : node.id === from.id ? inState(node, 'secondary') : node,
  );
  const {snapshot, now} = situation;
  return {...situation, snapshot: {...snapshot, monitor: {value: {...reading, nodes}, at: now, source: 'the plan'}}};
}

function restartSteps(situation: Situation, restart: NodeRestart): readonly Step[] {
  const {name, command, isRestarted} = restart;
  if (restart.keepsContainer)
    return [...inMaintenanceSteps(situation, name, command, {isDone: isRestarted}), restartedStep(restart)];
  const until: Step['until'] = (before, now) => hasRestarted(before, now, restart);
  return inMaintenanceSteps(situation, name, {...command, until}, {isDone: isRestarted});
}

function restartedStep({name, command: {host}, isRestarted}: NodeRestart): Step {
  const what = `the restarted PostgreSQL of ${name}`;
  const until: Step['until'] = (_before, now) =>
    isRestarted(now) ? {state: 'done', message: `${what} answers`} : {state: 'pending', waitingFor: what};
  return {kind: 'wait', host, title: `wait for ${what}`, until};
}

/** Runs a command on a node during its maintenance, which `leaving` begins. Without `isDone`, the command itself has to know whether it is needed. */
export function inMaintenanceSteps(
  situation: Situation,
  name: string,
  command: Step,
  {
    isDone = () => false,
    leaving = maintenanceOn.of({node: name}),
  }: {isDone?: (now: Situation) => boolean; leaving?: Action} = {},
): readonly Step[] {
  const node = (now: Situation) => nodeNamed(now, name);
  const resting = (now: Situation) => node(now)?.reportedState === 'maintenance';
  return [
    ...stepsOf(situation, leaving, now => isDone(now) || resting(now)),
    {
      ...command,
      holds: isDone,
      preflight: now => [
        check('maintenance', resting(now), `${name} is in maintenance`, node(now)?.reportedState ?? '', {
          fault: `${name} is ${node(now)?.reportedState ?? 'not known to the monitor'}, not in maintenance`,
        }),
      ],
    },
    ...stepsOf(
      situation,
      maintenanceOff.of({node: name}),
      now => isDone(now) && isServing(node(now)),
      (_before, now) => bothDone(follows(node(now)), () => bothDone(standbysServe(now), () => allInAssignedState(now))),
    ),
  ];
}

function isServing(node: MonitorNode | undefined): boolean {
  return node !== undefined && isSecondary(node) && node.health === 'good' && node.postgresRunning;
}

/** Waits for a node whose maintenance was ended. The wait also ends if the node has settled in another state. */
function follows(node: MonitorNode | undefined): Progress {
  if (node !== undefined && acceptsWrites(node))
    return {state: 'unchanged', message: `a failover has promoted ${node.name}; ${fixToResume}`};
  if (node?.assignedState === 'maintenance')
    return {state: 'unchanged', message: `${node.name} is still in maintenance; ${fixToResume}`};
  return isServing(node)
    ? {state: 'done', message: 'it follows the primary'}
    : {state: 'pending', waitingFor: formatNodeState(node)};
}

/** Restarts a standby that has not come back from its restart. Its maintenance may have ended already. */
export function repeatedRestartSteps(situation: Situation, restart: NodeRestart): readonly Step[] {
  const {name, command} = restart;
  const node = (now: Situation) => nodeNamed(now, name);
  return [
    {...command, until: (before, now) => hasRestarted(before, now, restart)},
    ...stepsOf(situation, maintenanceOff.of({node: name}), now => node(now)?.assignedState !== 'maintenance'),
    {
      kind: 'wait',
      host: command.host,
      title: `wait until ${name} follows the primary`,
      until: (_before, now) => follows(node(now)),
    },
  ];
}

/** Docker kills a container that has not stopped after 60 s. After twice that time, a lost command has not reached the host. */
const restartMs = 120_000;

/** Done when the restarted node reports. pgaf cannot expect more, because the keeper does not start PostgreSQL during maintenance (R47). */
function hasRestarted(before: Situation, now: Situation, {name, isRestarted}: NodeRestart): Progress {
  const node = nodeNamed(now, name);
  if (!isRestarted(now))
    return now.now - before.now > restartMs
      ? {state: 'unchanged', message: `the container of ${name} was not restarted; ${fixToResume}`}
      : {state: 'pending', waitingFor: `the container of ${name} to start`};
  return node !== undefined && reportsNow(now, node)
    ? {state: 'done', message: `pg_autoctl of ${name} reports`}
    : {state: 'pending', waitingFor: `pg_autoctl of ${name} to report`};
}
