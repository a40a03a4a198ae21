import {failoverPresets, leaseSeconds} from '../../cluster/analysis/failover/timeouts.ts';
import {createEngine} from '../engine/engine.ts';
import type {DockerEvent} from '../engine/simulation-event.ts';
import {createDatabase} from '../monitor-functions/database.ts';
import type {MonitorRow} from '../monitor-functions/tables.ts';
import {logAnnouncements} from './announcements.ts';
import {wakeKeeper} from './keeper/keeper.ts';
import {createSupervisor} from './keeper/supervisor.ts';
import {nodeOf} from './machines/container.ts';
import {createDocker} from './machines/docker-commands.ts';
import {imageFile} from './machines/host-files.ts';
import {roundTrip, routeBetween} from './machines/network.ts';
import {noteWrites, truthOf} from './measure-truth.ts';
import {postgresView, psqlError} from './postgres/postgres-view.ts';
import {settle} from './postgres/wal.ts';
import {settleCluster} from './settled-cluster.ts';
import type {SimulatedHost, Simulation} from './simulation.ts';
import {containerView, hostView, keeperView, monitorView} from './views.ts';
import {outside, type World, type WorldOptions} from './world.ts';
import {createFaults, hostNamed} from './world-faults.ts';

/** The port of the monitor, which shares its host with a data node. */
const monitorPort = 6000;

/** The number of events that Docker keeps. */
const mostRemembered = 256;

/** Creates a world: the simulated hosts, and by default a healthy cluster on them. */
export function createWorld(options: WorldOptions): World {
  const simulation = createSimulation(options);
  if ((options.begin ?? 'settled') === 'settled') {
    settleCluster(simulation, {
      nodesPerGroup: options.nodesPerGroup ?? 3,
      groups: options.groups ?? 1,
      monitorPort,
      seed: options.seed,
      nodeCommand: options.nodeCommand ?? 'run',
      startsAsRoot: options.startAsRoot === true,
    });
  }
  logAnnouncements(simulation);
  const {engine, monitor} = simulation;
  const {faults, inPlace} = createFaults(simulation);
  const remembered: DockerEvent[] = [];
  engine.listen(happening => {
    if (happening.kind === 'docker') remembered.push(happening);
    if (remembered.length > mostRemembered) remembered.shift();
  });
  const find = (host: string, name: string) => {
    const container = hostNamed(simulation, host).containers.get(name);
    return container === undefined ? undefined : nodeOf(simulation, container);
  };
  return {
    now: engine.now,
    advance: engine.advance,
    schedule(milliseconds, run) {
      const timer = engine.after(milliseconds, run);
      return () => {
        timer.cancelled = true;
      };
    },
    listen: engine.listen,
    announceLock: () => engine.emit({kind: 'lock-announced', at: engine.now()}),
    hosts: () => [...simulation.hosts.values()].map(host => hostView(simulation, host)),
    files: name => hostNamed(simulation, name).files,
    host(name) {
      const host = simulation.hosts.get(name);
      return host === undefined ? undefined : hostView(simulation, host);
    },
    path(from, to) {
      const [one, other] = [from, to].map(name => (name === outside ? undefined : hostNamed(simulation, name)));
      return {state: routeBetween(simulation, one, other), roundTripMs: roundTrip(one, other)};
    },
    containers(name) {
      const host = hostNamed(simulation, name);
      if (!host.powered) return [];
      return [...host.containers.values()].sort((a, b) => a.name.localeCompare(b.name)).map(containerView);
    },
    dockerEvents(name) {
      const {bootedAt} = hostNamed(simulation, name);
      return remembered.filter(({host, at}) => host === name && at >= bootedAt);
    },
    lines: (host, name) => hostNamed(simulation, host).containers.get(name)?.lines ?? [],
    monitor: monitorView(simulation, monitor),
    postgres(host, name) {
      const node = find(host, name);
      if (node === undefined) return {ok: false, error: 'psql: error: no Postgres in this container'};
      return node.postgres.running
        ? {ok: true, value: postgresView(simulation, node)}
        : {ok: false, error: psqlError(node)};
    },
    keeper(host, name) {
      const node = find(host, name);
      if (node === undefined) return undefined;
      settle(simulation, node.group);
      return keeperView(node);
    },
    docker: createDocker(simulation),
    supervisor: createSupervisor(simulation),
    faults,
    truth: () => ({
      at: engine.now(),
      groups: simulation.groups.map(group => truthOf(simulation, group)),
      faults: inPlace(),
    }),
  };
}

function createSimulation(options: WorldOptions): Simulation {
  const engine = createEngine({
    seed: options.seed,
    startAt: options.startAt,
    afterEach() {
      if (simulation.touched.size === 0) return;
      for (const group of simulation.touched) noteWrites(simulation, group);
      simulation.touched.clear();
    },
  });
  const hosts = new Map<string, SimulatedHost>();
  const nodesPerGroup = options.nodesPerGroup ?? 3;
  const count = nodesPerGroup * (options.groups ?? 1);
  const places = Array.from({length: Math.max(count, 3)}, (_none, index) => placeOf(index + 1, options.addresses));
  for (const place of places) hosts.set(place.name, newHost(place, options));
  const monitorHost = hosts.get(`vm${Math.min(3, Math.max(count, 3))}`);
  if (monitorHost === undefined) throw new Error('a world has at least one host');
  const {wal_sender_timeout, network_partition_timeout, health_check_max_retries, ...times} =
    failoverPresets[options.failover ?? 'standard'];
  const inMs = Object.fromEntries(Object.entries(times).map(([name, seconds]) => [name, seconds * 1000]));
  const nodesBeside = (row: MonitorRow) =>
    simulation.groups.find(each => each.formation === row.formationid && each.number === row.groupid)?.nodes ?? [];
  const database = createDatabase(
    engine,
    {...inMs, health_check_max_retries, ...options.settings},
    row => {
      for (const node of nodesBeside(row)) wakeKeeper(simulation, node);
    },
    row =>
      options.failover === 'quick' &&
      engine.now() - row.reporttime > (leaseSeconds.shortest + leaseSeconds.margin) * 1000 &&
      nodesBeside(row).every(({name, postgres}) => name !== row.nodename || !postgres.running),
  );
  const simulation: Simulation = {
    engine,
    hosts,
    partitions: new Set(),
    monitor: {
      database,
      container: undefined,
      host: monitorHost,
      name: 'pg_monitor',
      port: monitorPort,
      answers: false,
      recovers: false,
      life: 0,
      round: undefined,
      flapping: undefined,
    },
    groups: [],
    nodes: [],
    nodeTimeouts: {wal_sender_timeout, network_partition_timeout},
    moreClients: 0,
    transactionsPerSecond: options.transactionsPerSecond ?? 25,
    touched: new Set(),
    lastPid: 1000,
  };
  return simulation;
}

function placeOf(index: number, addresses: WorldOptions['addresses']): {name: string; address: string} {
  const number = index + 10;
  const network = addresses === 'loopback' ? '127.0' : '10.0';
  return {name: `vm${index}`, address: `${network}.${Math.floor(number / 250)}.${number % 250}`};
}

function newHost(
  {name, address}: {name: string; address: string},
  {startAt, begin = 'settled'}: WorldOptions,
): SimulatedHost {
  return {
    name,
    address,
    files: new Map(begin === 'settled' ? [[imageFile, '']] : []),
    powered: true,
    bootedAt: startAt - 9 * 86_400_000,
    booting: undefined,
    frozen: {sshd: false, dockerd: false},
    delay: 0,
    clockSkew: 0,
    busyMs: 0,
    disk: {totalBytes: 100e9, usedBytes: 35e9, growth: 0, at: startAt},
    containers: new Map(),
    volumes: new Map(),
  };
}
