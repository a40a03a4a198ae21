import {parseLsn} from '../../cluster/lsn.ts';
import {logErrorsIn} from '../../cluster/readings/containers/log-errors.ts';
import {withTrend} from '../../cluster/readings/disk/disk-trend.ts';
import {withSlotTrends} from '../../cluster/readings/disk/slot-trend.ts';
import {withBusyPart} from '../../cluster/readings/machine/machine-reading.ts';
import {withCommitStall} from '../../cluster/readings/postgres/commit-stall.ts';
import {withWork} from '../../cluster/readings/postgres/work-rates.ts';
import {withPollInterval} from '../../cluster/readings/timing/poll-interval.ts';
import {current, failed, latest, type Sample} from '../../cluster/sample.ts';
import type {ClusterEvent, MonitorMessage, MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../cluster/servers/postgres-reading.ts';
import type {SetupReading} from '../../cluster/setup/setup-reading.ts';
import type {Container, DiskReading, HostSnapshot, Snapshot} from '../../cluster/snapshot.ts';
import {isInLoop} from '../../docker/containers/restart-loop.ts';
import {parseReading} from '../../monitor/reading.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {infrequentMark, parseInfrequent} from '../../postgres/infrequent-reading.ts';
import {parseSetup} from '../../postgres/setup/parse-setup.ts';
import {type EventRow, lsnText} from '../monitor-functions/tables.ts';
import {monitorReading} from '../monitor-server/monitor-reading.ts';
import {identityOf} from './identity.ts';
import {diskReading} from './machines/disk-reading.ts';
import {machineReading} from './machines/machine-load.ts';
import {observeLoad} from './observe-load.ts';
import {infrequentReading} from './postgres/infrequent-row.ts';
import {setupText} from './setup-text.ts';
import {type ContainerView, type HostView, outside, type World} from './world.ts';

/** Reads snapshots directly from a world. They match what the real console sees through SSH, Docker, psql and the monitor's database. */
export type Observer = {snapshot(): Snapshot; close(): void};

/** If `jumpHost` is set, the console reaches every other host through that host. */
export type ObserverOptions = {jumpHost?: string};

/** The number of recent events and messages that a snapshot keeps. */
const kept = 500;

/** A psql query times out after this long. */
const answerMs = 4000;

/** The interval between disk readings. All other sources are read more often. */
const diskMs = 10_000;

/** The snapshot that a newly started console would see now. */
export function readingOf(world: World): Snapshot {
  const observer = createObserver(world);
  const snapshot = observer.snapshot();
  observer.close();
  return snapshot;
}

/** Starts observing a world. Each snapshot keeps the last known values of unreachable sources. */
export function createObserver(world: World, options: ObserverOptions = {}): Observer {
  const messages: MonitorMessage[] = [];
  const last = new Map<string, HostSnapshot>();
  const withLoad = observeLoad(world);
  let monitor: Sample<MonitorReading> | undefined;
  let events: ClusterEvent[] = [];
  const close = world.listen(happening => {
    if (happening.kind !== 'notification' || happening.channel !== 'log') return;
    messages.push({at: happening.at, text: happening.payload});
    if (messages.length > kept * 2) messages.splice(0, kept);
  });
  const jump = options.jumpHost === undefined ? undefined : world.host(options.jumpHost);
  const linkOf = (host: HostView) => {
    const onTheWay = jump === undefined || host.name === jump.name ? undefined : linkProblem(world, jump);
    return onTheWay === undefined || jump === undefined ? linkProblem(world, host) : {...onTheWay, jumpHost: jump.name};
  };
  return {
    close,
    snapshot() {
      const hosts = world.hosts().map(host => withLoad(sampleHost(world, host, last.get(host.name), linkOf(host))));
      for (const host of hosts) last.set(host.name, host);
      const source = `monitor ${world.monitor.host}:${world.monitor.port}`;
      const problem = monitorProblem(world, linkOf);
      const read =
        problem === undefined
          ? parseReading(monitorReading(world, 'default', world.monitor.lastEventId()), 'default')
          : ({ok: false, problem} as const);
      monitor = read.ok
        ? {value: read.value.reading, at: world.now(), source}
        : failed(monitor, read.problem, world.now(), source);
      if (read.ok) {
        const fresh = world.monitor.events(events.at(-1)?.id ?? 0).map(eventOf);
        if (fresh.length > 0) events = [...events, ...fresh].slice(-kept);
      }
      return {
        cluster: {name: 'simulated', environment: undefined, formation: 'default', readOnly: false},
        hosts,
        monitor,
        events,
        monitorMessages: messages.slice(-kept),
      };
    },
  };
}

function sampleHost(
  world: World,
  host: HostView,
  before: HostSnapshot | undefined,
  unreachable: Problem | undefined,
): HostSnapshot {
  const now = world.now();
  const containers = world.containers(host.name);
  const node = containers.find(container => container.role === 'node');
  const monitor = containers.find(container => container.role === 'monitor');
  const place = {
    name: host.name,
    address: host.address,
    node: node === undefined ? before?.node : {container: node.name, port: node.port},
    monitor: monitor === undefined ? before?.monitor : {container: monitor.name, port: monitor.port},
  };
  const source = (what: string) => `${what} ${host.name}`;
  const disks = (problem: Problem | undefined) => ({
    nodeDisk: place.node && readDisk(world, host.name, place.node.container, before?.nodeDisk, problem),
    monitorDisk: place.monitor && readDisk(world, host.name, place.monitor.container, before?.monitorDisk, problem),
  });
  const identity = before?.identity === undefined ? {} : {identity: before.identity};
  if (unreachable !== undefined) {
    const lost: Problem = {kind: 'not-connected', message: `no connection to ${host.name}`};
    return {
      ...place,
      ...identity,
      link: failed(before?.link, unreachable, now, source('ssh')),
      containers: failed(before?.containers, lost, now, source('docker')),
      postgres: place.node === undefined ? undefined : failed(before?.postgres, lost, now, source('psql')),
      ...disks(lost),
    };
  }
  const link = {
    value: {connectedAt: now, roundTripMs: world.path(outside, host.name).roundTripMs},
    at: now,
    source: source('ssh'),
  };
  if (host.frozen.dockerd) {
    const silent: Problem = {kind: 'docker-down', message: `Docker on ${host.name} does not answer`};
    return {
      ...place,
      ...identity,
      link,
      containers: failed(before?.containers, silent, now, source('docker')),
      postgres: place.node === undefined ? undefined : failed(before?.postgres, silent, now, source('psql')),
      ...disks(silent),
    };
  }
  return {
    ...place,
    link,
    containers: {value: containers.map(each => withLastLogLines(world, each)), at: now, source: source('docker')},
    ...(node === undefined
      ? {}
      : {identity: {value: identityOf(world, host.name, node.name), at: now, source: source('files')}}),
    postgres: node === undefined ? undefined : readPostgres(world, host.name, node.name, before?.postgres),
    ...disks(undefined),
    machine: withBusyPart(before?.machine, {
      value: machineReading(world, host.name),
      at: now,
      source: source('/proc of'),
    }),
    ...(node && readSessions(world, host.name, node.name, before)),
    ...(node && {nodeSetup: readSetup(world, host.name, node.name, before?.nodeSetup)}),
    ...(monitor && {monitorSetup: readSetup(world, host.name, monitor.name, before?.monitorSetup)}),
  };
}

/** Adds the last errors from the log of a failed or restarting container, as the console does. */
function withLastLogLines(world: World, container: ContainerView): Container {
  const {state, exitCode = 0} = container;
  const hasFailed = state === 'exited' && exitCode > 0 && exitCode < 125;
  if (!hasFailed && !isInLoop(container, world.now())) return container;
  const log = world.lines(container.host, container.name).slice(-100);
  const lastWords = logErrorsIn(log.map(({text}) => text).join('\n'));
  return lastWords.length === 0 ? container : {...container, lastWords};
}

function readPostgres(
  world: World,
  host: string,
  container: string,
  before: Sample<PostgresReading> | undefined,
): Sample<PostgresReading> {
  const source = `psql ${container}@${host}`;
  const now = world.now();
  const running = world.containers(host).find(each => each.name === container)?.state === 'running';
  if (!running) {
    return failed(before, {kind: 'container-not-running', message: `${container} is not running`}, now, source);
  }
  const answer = world.postgres(host, container);
  if (!answer.ok) return failed(before, {kind: 'postgres-down', message: answer.error}, now, source);
  if (answer.value.hangs) {
    const silentMs = now - (latest(before)?.at ?? 0);
    if (before !== undefined && 'value' in before && silentMs <= answerMs) return before;
    return failed(
      before,
      {kind: 'timeout', message: `PostgreSQL in ${container} on ${host} does not answer`},
      now,
      source,
    );
  }
  return withSlotTrends(
    before,
    withPollInterval(before, withCommitStall(before, withWork(before, {value: answer.value, at: now, source}))),
  );
}

/** Reads a node's database sessions as if the sessions screen were open. Reading starts when a client first leaves a transaction open. */
function readSessions(
  world: World,
  host: string,
  container: string,
  before: HostSnapshot | undefined,
): Partial<HostSnapshot> {
  const answer = world.postgres(host, container);
  if (!answer.ok || (answer.value.activity?.oldestTransactionSeconds ?? before?.nodeSessions) === undefined) return {};
  const [at, source] = [world.now(), `psql ${container}@${host}`];
  const seldom = parseInfrequent(`${infrequentMark} ${JSON.stringify(infrequentReading(answer.value))}`);
  const value = {source: 'server', readAt: at * 1000, sessions: answer.value.sessions, maxConnections: 100} as const;
  return {nodeSessions: {value, at, source}, ...(seldom && {seldom: {value: seldom, at, source}})};
}

/** Reads the setup of a server. It changes only when PostgreSQL starts or stops. */
function readSetup(
  world: World,
  host: string,
  container: string,
  before: Sample<SetupReading> | undefined,
): Sample<SetupReading> {
  const found = world.postgres(host, container);
  const known = current(before);
  if (
    before !== undefined &&
    known !== undefined &&
    known.server?.startedAt === (found.ok ? found.value.startedAt : undefined)
  )
    return before;
  const value = parseSetup(setupText(world, host, container).split('\n'));
  const [at, source] = [world.now(), `files of ${container}@${host}`];
  return value === undefined
    ? failed(before, {kind: 'command-failed', message: 'no setup'}, at, source)
    : {value, at, source};
}

function readDisk(
  world: World,
  host: string,
  container: string,
  before: Sample<DiskReading> | undefined,
  problem: Problem | undefined,
): Sample<DiskReading> {
  const source = `df ${container}@${host}`;
  const at = world.now();
  if (problem !== undefined) return failed(before, problem, at, source);
  const running = world.containers(host).find(each => each.name === container)?.state === 'running';
  if (!running) {
    return failed(before, {kind: 'container-not-running', message: `${container} is not running`}, at, source);
  }
  if (before !== undefined && 'value' in before && at - before.at < diskMs) return before;
  return withTrend(before, {value: diskReading(world, host, container), at, source});
}

function linkProblem(world: World, host: HostView): Problem | undefined {
  const {state} = world.path(outside, host.name);
  if (state === 'unreachable') return {kind: 'unreachable', message: `no route to ${host.name}`};
  if (state === 'lost' || host.frozen.sshd) return {kind: 'timeout', message: `${host.name} does not answer`};
  return undefined;
}

function monitorProblem(world: World, linkOf: (host: HostView) => Problem | undefined): Problem | undefined {
  const host = world.host(world.monitor.host);
  const unreachable = host === undefined ? undefined : linkOf(host);
  if (unreachable !== undefined) return {kind: 'not-connected', message: unreachable.message};
  return world.monitor.answers()
    ? undefined
    : {kind: 'monitor-refused', message: `connection to ${world.monitor.host}:${world.monitor.port} refused`};
}

function eventOf(row: EventRow): ClusterEvent {
  return {
    id: row.eventid,
    at: row.eventtime,
    group: row.groupid,
    nodeId: row.nodeid,
    nodeName: row.nodename,
    reportedState: row.reportedstate,
    assignedState: row.goalstate,
    timeline: row.reportedtli,
    lsn: parseLsn(lsnText(row.reportedlsn)),
    candidatePriority: row.candidatepriority,
    replicationQuorum: row.replicationquorum,
    description: row.description,
  };
}
