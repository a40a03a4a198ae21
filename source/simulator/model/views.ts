import {startScriptPath} from '../../cluster/readings/containers/start-script-revision.ts';
import {callFunction} from '../monitor-functions/functions.ts';
import {autoctlFiles} from './machines/container-files.ts';
import {homeDirectory} from './machines/paths.ts';
import {askStandbyNames} from './monitor.ts';
import {
  type ContainerState,
  type DataNode,
  diskUsed,
  type SimulatedHost,
  type SimulatedMonitor,
  type Simulation,
} from './simulation.ts';
import type {ContainerView, HostView, KeeperView, World} from './world.ts';

/** The pg_auto_failover version of the simulated monitor. */
const version = '2.0';

export function hostView(simulation: Simulation, host: SimulatedHost): HostView {
  const {name, address, powered, bootedAt, frozen, delay, clockSkew, busyMs} = host;
  return {
    name,
    address,
    powered,
    bootedAt,
    frozen: {...frozen},
    delay,
    clockSkew,
    busyMs,
    disk: {totalBytes: host.disk.totalBytes, usedBytes: diskUsed(simulation, host)},
  };
}

export function containerView(container: ContainerState): ContainerView {
  const {id, name, image, state, exitCode, restarts, startedAt, finishedAt, role, port, pid} = container;
  const skew = container.host.clockSkew;
  return {
    id,
    name,
    image,
    state,
    exitCode: state === 'exited' || state === 'restarting' ? exitCode : undefined,
    restarts,
    startedAt: startedAt === undefined ? undefined : startedAt + skew,
    finishedAt: finishedAt === undefined ? undefined : finishedAt + skew,
    outOfMemory: false,
    health: undefined,
    host: container.host.name,
    role,
    port,
    restartPolicy: container.restartPolicy,
    pid,
    command: container.command,
    environment: container.environment,
    labels: container.labels,
    volume: container.volume,
    startsAsRoot: container.startsAsRoot,
    tmpfs: container.tmpfs,
    making: {
      command:
        role === 'node' && container.command.some(word => ['create', startScriptPath].includes(word))
          ? 'create'
          : 'run',
      dataDirectory: container.environment.find(each => each.startsWith('PGDATA='))?.slice('PGDATA='.length),
      network: 'host',
    },
    mounts: [homeDirectory],
    compose: composeOf(container.labels),
    ...(container.heldByPidfile && (state === 'restarting' || restarts > 0) ? {stalePidfile: autoctlFiles.pid} : {}),
  };
}

function composeOf(labels: ContainerState['labels']): NonNullable<ContainerView['compose']> {
  const label = (name: string) => labels[`com.docker.compose.${name}`] ?? '';
  return {
    command: `docker compose -p ${label('project')} -f ${label('project.config_files')}`,
    directory: label('project.working_dir'),
    service: label('service'),
  };
}

export function keeperView(node: DataNode): KeeperView {
  const {state, keeper, postgres} = node;
  return {
    nodeId: state?.nodeId,
    systemIdentifier: postgres.systemIdentifier,
    nodeName: node.name,
    formation: node.formation,
    group: node.group.number,
    currentRole: state?.role ?? 'init',
    assignedRole: state?.assigned ?? 'init',
    running: keeper.running,
    lsn: Math.floor(postgres.lsn),
  };
}

export function monitorView(simulation: Simulation, monitor: SimulatedMonitor): World['monitor'] {
  const {database} = monitor;
  return {
    get host() {
      return monitor.host.name;
    },
    get container() {
      return monitor.name;
    },
    get port() {
      return monitor.port;
    },
    version,
    answers: () => monitor.answers,
    recovers: () => monitor.recovers,
    startedAt: () => database.startedAt,
    nodes: formation =>
      formation === undefined ? database.nodes : database.nodes.filter(row => row.formationid === formation),
    formations: () => database.formations,
    events: after => eventsAfter(database.events, after),
    lastEventId: () => database.events.at(-1)?.eventid ?? database.lastEventId,
    life: () => monitor.life,
    synchronousStandbyNames: (formation, group) => askStandbyNames(simulation, formation, group),
    settings: () => database.settings,
    set(name, value) {
      database.settings[name] = value;
    },
    call: call => callFunction(simulation.monitor.database, call),
  };
}

function eventsAfter(events: Simulation['monitor']['database']['events'], after: number): typeof events {
  let index = events.length;
  while (index > 0 && (events[index - 1]?.eventid ?? 0) > after) index -= 1;
  return events.slice(index);
}
