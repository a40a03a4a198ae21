import {gatherEvidence} from '../../cluster/analysis/evidence.ts';
import {whyKeeperHangs} from '../../cluster/analysis/nodes/hung-keeper.ts';
import type {Container} from '../../cluster/snapshot.ts';
import type {Action, ActionKind, Availability, Check, Plan, Progress, Request, Situation, Step} from '../action.ts';
import {allOf, available, containerIsInspected, mayChange, unavailable} from '../checks/availability.ts';
import {check, checkWithFix, worstChecksFirst} from '../checks/check.ts';
import {
  isGone,
  isMonitor,
  locateServer,
  monitorOf,
  postgresOf,
  reportsNow,
  type ServerLocation,
  whyNotInspected,
} from '../checks/cluster-facts.ts';
import {confirmedGuard} from '../checks/container-guard.ts';
import {nodeIdentity} from '../checks/identity.ts';
import {withinGroupOfNode} from '../checks/one-group.ts';
import {noStalePidfile} from '../checks/stale-pidfile.ts';
import {docker} from '../commands.ts';
import {nodeSettled} from '../maintenance/node-settled.ts';

/** pg_autoctl and PostgreSQL get this many seconds for a clean shutdown before Docker kills them. Docker's default of 10 s can be too short. */
const graceSeconds = 60;
/** A pg_autoctl that hangs does not end, and its PostgreSQL is down already. */
const hungGraceSeconds = 2;

/** The parts in which the start, stop and restart of a container differ. */
type ContainerCommand = {
  /** The first word of the action's title, such as `Restart`. */
  noun: string;
  /** The states of a container in which the command works. */
  from: readonly Container['state'][];
  guards(situation: Situation, request: Request): readonly Check[];
  plan(situation: Situation, request: Request): Plan;
  verify(before: Situation, now: Situation, request: Request): Progress;
  /** The id of the action kind that undoes this command. */
  undo?: string;
};

/** Creates an action that runs one Docker command on the container of a node or of the monitor. */
export function containerAction(kind: ActionKind, request: Request, command: ContainerCommand): Action {
  const {undo} = command;
  return withinGroupOfNode({
    kind,
    request,
    title: `${command.noun} of the container of ${request.node ?? 'a node'}`,
    tier: kind.tier,
    available: situation => containerIs(situation, request.node, command.from),
    preflight: situation =>
      worstChecksFirst([containerExists(situation, request.node), ...command.guards(situation, request)]),
    plan: situation => command.plan(situation, request),
    verify: (before, now) => command.verify(before, now, request),
    identity: situation => nodeIdentity(situation, request.node),
    ...(undo === undefined ? {} : {undo: () => ({kind: undo, request})}),
  });
}

/** Whether a command of docker works on the container of a node or the monitor, in its present state. */
function containerIs(
  situation: Situation,
  name: string | undefined,
  states: readonly Container['state'][],
): Availability {
  const reachable = allOf(mayChange(situation), containerIsInspected(situation, name));
  const place = locateServer(situation, name);
  if (!reachable.available || place?.inspected === undefined) return reachable;
  const {inspected, container, host} = place;
  if (states.includes(inspected.state)) return available;
  // Until SSH fails, the last state that Docker reported still counts as current.
  return unavailable(isGone(situation, place) ? `${host.name} is not reachable` : `${container} is ${inspected.state}`);
}

export function containerStep(
  situation: Situation,
  name: string | undefined,
  command: 'start' | 'stop' | 'restart',
): readonly Step[] {
  const place = locateServer(situation, name);
  if (place === undefined) return [];
  const node = gatherEvidence(situation.snapshot, situation.now).nodeOn(place.host);
  const isHung = node?.containerName === place.container && whyKeeperHangs(node) !== undefined;
  const grace = command === 'start' ? [] : ['-t', String(isHung ? hungGraceSeconds : graceSeconds)];
  const step = docker(situation, place, [command, ...grace, place.container]);
  return [command === 'start' ? step : {...step, proof: confirmedGuard(situation, place)}];
}

/** Checks that Docker still lists the container. */
function containerExists(situation: Situation, name: string | undefined): Check {
  const place = locateServer(situation, name);
  const fault = place === undefined ? `the configuration has no container of ${name}` : whyNotInspected(place);
  return check('container', place?.inspected !== undefined, 'docker shows its container', stateOf(place?.inspected), {
    fault,
  });
}

function stateOf(inspected: Container | undefined): string {
  return inspected === undefined ? 'it does not' : `${inspected.state}, ${inspected.id.slice(0, 12)}`;
}

/** Done when the container has the same id as before, has a new start time, and runs. */
function containerStarted(before: Situation, now: Situation, name: string | undefined): Progress {
  const was = locateServer(before, name)?.inspected;
  const is = locateServer(now, name)?.inspected;
  if (is === undefined) return {state: 'pending', waitingFor: `docker to show ${name}`};
  if (is.id !== was?.id)
    return {state: 'unchanged', message: `the container of ${name} was replaced by ${is.id.slice(0, 12)}`};
  if (is.startedAt === was.startedAt) return {state: 'unchanged', message: `the container of ${name} was not started`};
  const [stale] = noStalePidfile(locateServer(now, name));
  if (stale !== undefined) return {state: 'unchanged', message: checkWithFix(stale)};
  return is.state === 'running'
    ? {state: 'done', message: `the container of ${name} runs`}
    : {state: 'pending', waitingFor: `the container of ${name} to run (it is ${is.state})`};
}

/**
 * Done when the restarted monitor answers, and every running node has reported to it since the restart. Until then the monitor starts no failover,
 * and still shows the reports from before the restart.
 */
export function monitorIsBack(before: Situation, now: Situation): Progress {
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  const old = monitorOf(before);
  const startOf = ({serverTime, uptimeSeconds}: {serverTime: number; uptimeSeconds: number}) =>
    serverTime - uptimeSeconds * 1000;
  // The server time and the uptime are rounded separately, so the computed start time varies a little.
  const restarted = old === undefined || startOf(reading) - startOf(old) > 500;
  if (!restarted) return {state: 'pending', waitingFor: 'the monitor to restart'};
  const unheard = reading.nodes.filter(
    node =>
      postgresOf(now, node.name) !== undefined &&
      (!reportsNow(now, node) || node.reportAgeSeconds >= reading.uptimeSeconds || node.health === 'unknown'),
  );
  return unheard.length === 0
    ? {state: 'done', message: `the monitor answers, and the nodes that run have reported`}
    : {state: 'pending', waitingFor: `${unheard.map(node => node.name).join(', ')} to report to the monitor`};
}

/** Names a container in a message: `CONTAINER on HOST`. */
export function formatLocation(place: ServerLocation | undefined, name: string | undefined): string {
  return place === undefined ? (name ?? 'it') : `${place.container} on ${place.host.name}`;
}

/** Done when the container has started again, and the node or monitor in it works again. */
export function servesAgain(before: Situation, now: Situation, {node: name}: Request): Progress {
  const started = containerStarted(before, now, name);
  if (started.state !== 'done') return started;
  return isMonitor(now, name) ? monitorIsBack(before, now) : nodeSettled(before, now, name);
}
