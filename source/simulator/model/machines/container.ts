import type {DockerEvent} from '../../engine/simulation-event.ts';
import {endLoop} from '../keeper/keeper.ts';
import {startNode} from '../keeper/node-start.ts';
import {pidfileRefusal, removePidfile, takePidfile} from '../keeper/pidfile.ts';
import {insidePids, terminationLines} from '../keeper/service-lines.ts';
import {log} from '../log-lines.ts';
import {startMonitor, stopMonitor} from '../monitor.ts';
import {crashPostgres, stopPostgres} from '../postgres/postgres.ts';
import {type ContainerState, type DataNode, nextPid, type Simulation} from '../simulation.ts';

/** Docker's first delay before it restarts a container that has exited. The delay doubles, up to a minute. */
const firstBackOff = 100;
const longestBackOff = 60_000;
/** After a container has run this long, Docker resets its restart delay. */
const settledAfter = 10_000;

/** Starts a container; its processes start a moment later. `restarts` counts only Docker's automatic restarts, and a manual start resets it. */
export function startContainer(simulation: Simulation, container: ContainerState, restarts = 0): void {
  if (container.state === 'running') return;
  const {engine} = simulation;
  container.restarts = restarts;
  container.life += 1;
  container.state = 'running';
  container.stoppedByHand = false;
  container.startedAt = engine.now();
  container.exitCode = 0;
  container.pid = nextPid(simulation);
  emit(simulation, container, 'start');
  const {life} = container;
  engine.after(engine.random.between(150, 400), () => {
    if (container.life !== life) return;
    const node = nodeOf(simulation, container);
    container.heldByPidfile = !takePidfile(container);
    if (container.heldByPidfile) {
      const {message, status} = pidfileRefusal(node?.command === 'create');
      log(simulation, container, insidePids.autoctl, 'FATAL', message);
      exitContainer(simulation, container, status);
    } else if (container.role === 'monitor') startMonitor(simulation);
    else {
      if (node !== undefined) startNode(simulation, node, code => exitContainer(simulation, container, code));
    }
  });
}

/** `docker stop`: PostgreSQL shuts down cleanly, which takes about half a second. */
export function stopContainer(
  simulation: Simulation,
  container: ContainerState,
  byHand: boolean,
  then?: () => void,
): void {
  const {engine} = simulation;
  if (container.state === 'restarting') {
    container.life += 1;
    container.state = 'exited';
    container.stoppedByHand = byHand;
    emit(simulation, container, 'stop');
    return;
  }
  if (container.state !== 'running') return;
  container.stoppedByHand = byHand;
  container.life += 1;
  const {life} = container;
  emit(simulation, container, 'kill');
  for (const {pid, level, message} of terminationLines) log(simulation, container, pid, level, message);
  endInside(simulation, container, stopPostgres);
  engine.after(engine.random.between(250, 700), () => {
    if (container.life !== life) return;
    log(simulation, container, insidePids.autoctl, 'INFO', 'Stop pg_autoctl');
    removePidfile(container);
    end(simulation, container, 0);
    emit(simulation, container, 'stop');
    then?.();
  });
}

/** Simulates `docker kill`: all processes of the container end at once. */
export function killContainer(simulation: Simulation, container: ContainerState): void {
  if (container.state !== 'running') return;
  container.stoppedByHand = true;
  container.life += 1;
  emit(simulation, container, 'kill');
  endInside(simulation, container, crashPostgres);
  end(simulation, container, 137);
}

/** Ends a container's processes on a power cut, without log lines or Docker events. */
export function losePower(simulation: Simulation, container: ContainerState): void {
  container.life += 1;
  endInside(simulation, container, crashPostgres);
}

/** After a reboot, Docker starts the container again if its restart policy says so. */
export function afterBoot(simulation: Simulation, container: ContainerState): void {
  const ran = ['running', 'restarting'].includes(container.state);
  const wanted =
    container.restartPolicy === 'always' || (container.restartPolicy === 'unless-stopped' && !container.stoppedByHand);
  if (!ran && !(container.restartPolicy === 'always')) return;
  container.state = 'exited';
  container.exitCode = 255;
  container.finishedAt = simulation.engine.now();
  container.backOff = 0;
  if (wanted) startContainer(simulation, container);
}

/** The data node that runs in a container. */
export function nodeOf(simulation: Simulation, container: ContainerState): DataNode | undefined {
  return simulation.nodes.find(node => node.container === container);
}

/** Emits a Docker event for a container. */
export function emit(simulation: Simulation, container: ContainerState, action: DockerEvent['action']): void {
  simulation.engine.emit({
    kind: 'docker',
    at: simulation.engine.now(),
    host: container.host.name,
    container: container.name,
    containerId: container.id,
    image: container.image,
    action,
    ...(action === 'die' ? {exitCode: container.exitCode} : {}),
  });
}

/** Handles the exit of a container's main process. The restart policy decides whether the container starts again. */
export function exitContainer(simulation: Simulation, container: ContainerState, code: number): void {
  if (container.state !== 'running') return;
  const {engine} = simulation;
  const ran = engine.now() - (container.startedAt ?? engine.now());
  container.life += 1;
  endInside(simulation, container, stopPostgres);
  if (!container.heldByPidfile) removePidfile(container);
  end(simulation, container, code);
  if (container.restartPolicy === 'no') return;
  container.state = 'restarting';
  container.backOff =
    ran > settledAfter || container.backOff === 0 ? firstBackOff : Math.min(longestBackOff, container.backOff * 2);
  const {life} = container;
  engine.after(container.backOff, () => {
    if (container.life !== life || container.state !== 'restarting') return;
    startContainer(simulation, container, container.restarts + 1);
  });
}

function end(simulation: Simulation, container: ContainerState, code: number): void {
  container.state = 'exited';
  container.exitCode = code;
  container.finishedAt = simulation.engine.now();
  container.pid = 0;
  emit(simulation, container, 'die');
}

function endInside(
  simulation: Simulation,
  container: ContainerState,
  endPostgres: (simulation: Simulation, node: DataNode) => void,
): void {
  if (container.role === 'monitor') {
    stopMonitor(simulation);
    return;
  }
  const node = nodeOf(simulation, container);
  if (node === undefined) return;
  endLoop(node);
  endPostgres(simulation, node);
}
