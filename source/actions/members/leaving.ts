import {isGuarded} from '../../cluster/analysis/monitor/guard-state.ts';
import {canTakeWrites, statesOf} from '../../cluster/replication-state.ts';
import {current} from '../../cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {Container} from '../../cluster/snapshot.ts';
import {holdRestartScript} from '../../docker/pg-autoctl/keeper-process.ts';
import {duration} from '../../text/duration.ts';
import type {Check, CommandStep, Progress, Situation, Step} from '../action.ts';
import {check, warning} from '../checks/check.ts';
import {
  isHealthyStandby,
  isPrimaryLike,
  isReachable,
  isStablePrimary,
  monitorAge,
  monitorOf,
  nodeNamed,
  primaryOf,
  reportsNow,
  type ServerLocation,
  standbysOf,
} from '../checks/cluster-facts.ts';
import {containerGuard} from '../checks/container-guard.ts';
import {describeNode} from '../checks/guards.ts';
import {lastReport, nodeFault} from '../checks/node-fault.ts';
import {acceptsWrites} from '../checks/node-states.ts';
import {registrationGuard} from '../checks/registration-guard.ts';
import {docker, inContainer, monitorQuery, onMonitor, overruleStatement, withNodesLocked} from '../commands.ts';
import {movingNodes} from '../primary/new-primary.ts';

/** No step waits for a keeper that has been silent for this long. */
export const silentSeconds = 10;

/**
 * The steps that remove a node from the cluster and keep it out. Docker must not restart its container: with `pg_autoctl create postgres … --run` the
 * node registers within a second under its old id, and with `pg_autoctl run` it keeps exiting with status 12 (R15). So the restart policy is changed
 * first, and a running keeper gets to see the drop before it is stopped.
 */
export function leavingSteps(
  situation: Situation,
  node: MonitorNode,
  place: ServerLocation | undefined,
): readonly Step[] {
  const drop = dropStep(situation, node);
  if (place === undefined || !canBeStopped(place)) return drop === undefined ? [] : [drop];
  const [before, after] = [keepDown(situation, place), stopContainer(situation, place)];
  if (drop === undefined) return [before, after];
  if (!isSilent(situation, node)) return [before, ...holdRestart(situation, place), drop, after];
  // A silent keeper may only be busy. But its machine may also be down without pgaf knowing yet, and Docker commands there must not hold up the drop.
  return hasOutlivedReports(situation, node, place) ? [before, drop, after] : [drop, before, after];
}

/** Whether the machine of a node has answered over SSH well after the node's last report. */
function hasOutlivedReports(situation: Situation, node: MonitorNode, {host}: ServerLocation): boolean {
  const answerAgeSeconds = (situation.now - (host.link?.at ?? -Infinity)) / 1000;
  return node.reportAgeSeconds + monitorAge(situation) - answerAgeSeconds > silentSeconds / 2;
}

/**
 * A service node-active that starts during a drop registers its node again, under a new id. The health check of a bootstrap restarts that service once
 * after each start of the container. The last reading of pg_autoctl may be older than that start, so the step does not depend on it.
 */
function holdRestart(situation: Situation, place: ServerLocation): readonly Step[] {
  if (place.inspected?.state !== 'running') return [];
  const step = inContainer(situation, place, ['sh', '-c', holdRestartScript]);
  const title = 'keep pg_autoctl from restarting during the drop';
  return [{...step, title, isRepeatable: true, holds: now => isStopped(now, place)}];
}

/** Whether pgaf can stop a node's container: Docker answers, and the container is known to be this node. */
export function canBeStopped(place: ServerLocation): boolean {
  return isReachable(place) && place.inspected !== undefined && place.identified;
}

/** Deletes the monitor's row of a dropped node that will never report again. The preceding plain drop has done everything else (R38, R49). */
export function forgetSteps(situation: Situation, node: MonitorNode): readonly Step[] {
  const {formation} = situation.snapshot.cluster;
  const argv = ['drop', 'node', '--formation', formation, '--name', node.name, '--force', '--wait', '0'];
  const step = onMonitor(situation, argv);
  if (step === undefined) return [];
  return [
    {
      ...step,
      ...registrationGuard(situation, node),
      title: `remove the registration of ${node.name}, which will not report again`,
      holds: now => isUnregistered(now, node.name),
      preflight: now => {
        const row = nodeNamed(now, node.name);
        const primary = primaryWithout(now, node);
        const checks = [
          check(
            'dropped',
            row?.assignedState === 'dropped',
            `${node.name} was dropped before`,
            row?.assignedState ?? '',
            // A missing row means here that the monitor is silent. If the monitor answered without the row, the step would have been skipped.
            {
              fault:
                row === undefined ? 'the monitor does not answer' : `${node.name} is ${row.assignedState}, not dropped`,
            },
          ),
          check(
            'election',
            primary !== undefined,
            'another node is the primary, and in a stable state',
            primary?.name ?? 'no node is',
            {fault: `no other node is the primary now: an election may still need ${node.name}`},
          ),
        ];
        return checks.map(each => ({...each, absolute: true as const}));
      },
      until: (_before, now) =>
        isUnregistered(now, node.name)
          ? {state: 'done', message: `${node.name} is no longer registered`}
          : {state: 'pending', waitingFor: `the monitor to remove ${node.name}`},
    },
  ];
}

/** Whether the monitor answers and has no node of this name. */
export function isUnregistered(situation: Situation, name: string): boolean {
  return monitorOf(situation) !== undefined && nodeNamed(situation, name) === undefined;
}

/** The checks before a node leaves the cluster: it must be neither the primary nor the last healthy standby. */
export function leavingGuards(situation: Situation, reading: MonitorReading, node: MonitorNode): readonly Check[] {
  const primary = primaryOf(reading, node.group);
  return [
    isNotThePrimary(situation, node),
    ...(primary === node ? [] : [groupHasPrimary(situation, node), standbyIsLeft(situation, reading, primary, node)]),
  ];
}

/** R20: a group elects nobody once its primary is dropped. A primary that a failover replaced keeps its reported state until it is back. */
function isNotThePrimary(situation: Situation, node: MonitorNode): Check {
  const title = `${node.name} is not the primary`;
  const words = describeNode(node, monitorAge(situation));
  if (!isPrimaryLike(node)) return check('not-primary', true, title, words);
  const successor = primaryWithout(situation, node);
  // The node was lost during a change of state, while its PostgreSQL was stopped or not yet open for writes.
  const isOnItsWay =
    ![node.reportedState, node.assignedState].some(canTakeWrites) &&
    monitorOf(situation)?.nodes.some(({assignedState}) => assignedState === 'join_secondary') === false;
  if (successor === undefined && isOnItsWay && isSilent(situation, node)) {
    return check('not-primary', false, title, words, {
      fault: `the change of the primary waits for ${node.name} (${statesOf(node)})`,
      remedy: `bring its machine back. Drop it only if it is lost for good: commits that only ${node.name} had are lost then`,
    });
  }
  if (isPrimaryLike({...node, reportedState: node.assignedState}) || successor === undefined) {
    const wrong = {
      fault: `${node.name} is the primary${isStablePrimary(node) ? '' : ` (${statesOf(node)})`}`,
      remedy: 'make another node the primary first: :switchover',
    };
    return {...check('not-primary', false, title, words, wrong), absolute: true};
  }
  const fault = `${node.name} was the primary and has not reported since`;
  return warning('not-primary', false, fault, `${words}; ${successor.name} is the primary now`, {
    fault: `${fault}; ${successor.name} is the primary now`,
    remedy: `make sure that the machine of ${node.name} is off: it may still accept writes`,
  });
}

/** R05, R13: while no node is the primary, a drop decides which one is elected. */
export function groupHasPrimary(situation: Situation, node: MonitorNode): Check {
  const primary = primaryWithout(situation, node);
  return check(
    'primary',
    primary !== undefined && reportsNow(situation, primary),
    'there is a primary in a stable state',
    primary === undefined ? 'no node is' : describeNode(primary, monitorAge(situation)),
    primary === undefined
      ? {
          fault: 'no other node is a stable primary now: an election may be under way',
          remedy: `it would continue without ${node.name}, and data that only ${node.name} has would be lost (R05)`,
        }
      : {fault: lastReport(primary, monitorAge(situation))},
  );
}

/** Without a primary, only `--force` drops a node. The election guard would then wait for ever for a primary that gives the node's commits to another. */
export function overrulesGuard(situation: Situation, node: MonitorNode): boolean {
  const isLeaving = node.assignedState !== 'dropped' && node.replicationQuorum;
  const hasPrimary = monitorOf(situation)?.nodes.some(
    each => each.group === node.group && acceptsWrites(each) && each.postgresRunning && !isSilent(situation, each),
  );
  const isForced = groupHasPrimary(situation, node).result === 'fail';
  return isGuarded(monitorOf(situation)) && isLeaving && isForced && hasPrimary === false;
}

function standbyIsLeft(
  situation: Situation,
  reading: MonitorReading,
  primary: MonitorNode | undefined,
  node: MonitorNode,
): Check {
  const others = standbysOf(reading, primary).filter(each => each !== node && each.group === node.group);
  const healthy = others.filter(each => isHealthyStandby(situation, primary, each));
  const title = `${node.name} is not the last healthy standby`;
  if (healthy.length > 0)
    return check('last', true, title, `${healthy.map(each => each.name).join(', ')}: healthy and streaming`);
  const asynchronous = primary?.reportedState === 'wait_primary' && primary.assignedState === 'wait_primary';
  if (asynchronous && !isHealthyStandby(situation, primary, node))
    return check('last', true, title, `${primary.name} is wait_primary: synchronous replication is off`);
  if (others.length > 0) {
    const age = monitorAge(situation);
    const states = others.map(each => `${each.name}: ${describeNode(each, age)}`).join('; ');
    return check('last', false, title, `no other is healthy (${states})`, {
      fault: `without ${node.name} commits would wait: no other standby is healthy (R03, R04)`,
      remedy: others.map(each => nodeFault(each, age, 'secondary')).join('; '),
    });
  }
  if (!isHealthyStandby(situation, primary, node))
    return check('last', true, title, 'it is not healthy; the primary continues alone and waits for no standby');
  return check('last', false, title, 'it is the only standby', {
    fault: `${node.name} is the only standby: without it nothing can take over`,
    remedy: 'the next failure would stop writes and could lose the newest data',
  });
}

/** The stable primary of the node's group, unless that is the node itself. */
function primaryWithout(situation: Situation, node: MonitorNode): MonitorNode | undefined {
  return monitorOf(situation)?.nodes.find(
    each =>
      each.group === node.group &&
      each.name !== node.name &&
      (isStablePrimary(each) ||
        ['wait_primary', 'single'].some(state => each.reportedState === state && each.assignedState === state)),
  );
}

/** A step that keeps Docker from restarting the container, even after a reboot. */
function keepDown(situation: Situation, place: ServerLocation): CommandStep {
  return {
    ...docker(situation, place, ['update', '--restart=no', place.container]),
    title: 'keep docker from starting it again (R15)',
    proof: now => containerGuard(situation, now, place),
    holds: now => containerAtLocation(now, place)?.restartPolicy === 'no',
  };
}

/** Stops a container. A keeper that has seen its node dropped has already exited. */
export function stopContainer(situation: Situation, place: ServerLocation): CommandStep {
  return {
    ...docker(situation, place, ['stop', '-t', '60', place.container]),
    holds: now => isStopped(now, place),
    until: (_before, now) =>
      isStopped(now, place)
        ? {state: 'done', message: `${place.container} is stopped`}
        : {state: 'pending', waitingFor: `${place.container} to stop`},
  };
}

/** Whether Docker reports that a container does not run. False if Docker does not answer. */
export function isStopped(situation: Situation, place: ServerLocation): boolean {
  const state = containerAtLocation(situation, place)?.state;
  return state !== undefined && ['exited', 'created', 'dead'].includes(state);
}

/** Finds a container in Docker's current list for its host. */
export function containerAtLocation({snapshot}: Situation, {host, container}: ServerLocation): Container | undefined {
  const containers = current(snapshot.hosts.find(each => each.name === host.name)?.containers);
  return containers?.find(each => each.name === container);
}

/**
 * Drops the node with the monitor's function, under a table lock. `pg_autoctl drop node` lets a report of the node come in between. With two nodes,
 * the dropped standby is then promoted beside the primary (ProceedGroupState in group_state_machine.c).
 */
function dropStep(situation: Situation, node: MonitorNode): CommandStep | undefined {
  const statements = [
    ...(overrulesGuard(situation, node) ? [overruleStatement(`nodeid = ${node.id}`)] : []),
    `SELECT pgautofailover.remove_node(${node.id})`,
  ];
  const step = monitorQuery(situation, withNodesLocked(statements.join('; ')));
  if (step === undefined) return undefined;
  return {
    ...step,
    ...registrationGuard(situation, node),
    title: `drop ${node.name}`,
    holds: now => isUnregistered(now, node.name) || nodeNamed(now, node.name)?.assignedState === 'dropped',
    until: (_before, now) => dropped(now, node),
  };
}

/** Done when the primary has applied the drop, and the node's row is gone. The row of a silent node may stay, marked as dropped. */
function dropped(now: Situation, node: MonitorNode): Progress {
  const row = nodeNamed(now, node.name);
  const reading = monitorOf(now);
  if (reading === undefined) return {state: 'pending', waitingFor: 'the monitor to answer'};
  if (row !== undefined && row.id !== node.id)
    return {state: 'unchanged', message: `pg_autoctl has registered ${node.name} again, as node ${row.id}`};
  if (row !== undefined && row.assignedState !== 'dropped')
    return {state: 'unchanged', message: `the monitor still has ${node.name} as ${row.assignedState}`};
  if (row !== undefined && !isSilent(now, row))
    return {state: 'pending', waitingFor: `pg_autoctl of ${node.name} to see that the node was dropped`};
  if (primaryWithout(now, node) === undefined) return {state: 'pending', waitingFor: movingNodes(reading)};
  return {
    state: 'done',
    message: row === undefined ? `${node.name} is no longer registered` : `${node.name} is dropped and does not report`,
  };
}

export function isSilent(situation: Situation, node: MonitorNode): boolean {
  return node.reportAgeSeconds + monitorAge(situation) > silentSeconds;
}

/** Says when a node last reported, for the evidence of checks. */
export function silence(situation: Situation, node: MonitorNode): string {
  return `${node.name} last reported ${duration(node.reportAgeSeconds + monitorAge(situation))} ago`;
}
