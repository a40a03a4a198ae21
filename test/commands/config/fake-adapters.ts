import {
  defaultMonitorSettings,
  type MonitorNode,
  type MonitorReading,
} from '../../../source/cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../../source/cluster/servers/postgres-reading.ts';
import type {Container, NodeIdentity} from '../../../source/cluster/snapshot.ts';
import type {ConnectionAdapters} from '../../../source/init/connection-adapters.ts';
import type {ContainerRole} from '../../../source/init/container-role.ts';
import {bad, good, type Outcome, type Problem} from '../../../source/outcome/outcome.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';
import type {HostSettings} from '../../../source/ssh/host-settings.ts';

/** One VM as the fake adapters show it. Every omitted part works. */
export type FakeHost = {
  ssh?: Problem;
  /** Answers the commands that pgaf runs on the host itself. */
  run?(argv: readonly string[]): string;
  /** The result of listing containers, keyed by the docker command. By default, `docker` lists them. */
  docker?: Record<string, Outcome<readonly Container[]>>;
  containers?: readonly Container[];
  roles?: Record<string, ContainerRole>;
  postgres?: Problem;
  /** The node ID that the container reports; by default the number in its name. */
  nodeId?: number;
  monitor?: Problem;
  registeredNodes?: number;
  /** What differs in the monitor's rows from those of a usual cluster. */
  rows?: readonly Partial<MonitorNode>[];
  /** The identities that the containers of data nodes report, if they differ from the number in their name. */
  identities?: Record<string, Partial<NodeIdentity>>;
  /** Ports of the host that lead to containers. */
  published?: Record<string, number>;
  /** Where the monitor's database was found. */
  monitorPort?: number;
};

/** Adapters to fake VMs, keyed by address. `opened` and `closed` record the connections. An address that is not listed does not resolve. */
export function fakeAdapters(hosts: Record<string, FakeHost>): {
  adapters: ConnectionAdapters;
  opened: string[];
  closed: string[];
} {
  const opened: string[] = [];
  const closed: string[] = [];
  const of = (name: string): FakeHost =>
    hosts[name] ?? {ssh: {kind: 'name-unknown', message: `${name} is not a known name`, remedy: 'check the name'}};
  return {
    opened,
    closed,
    adapters: {
      open(settings) {
        opened.push(settings.address);
        return fakeConnection(settings, of(settings.address), () => closed.push(settings.address));
      },
      containers({name}, docker) {
        const host = of(name);
        const command = docker.join(' ');
        const fallback =
          command === 'docker'
            ? good(host.containers ?? [])
            : bad('docker-missing', `${command} is not installed on ${name}`);
        return Promise.resolve(host.docker?.[command] ?? fallback);
      },
      identity({name}, _docker, container) {
        const {nodeId = numberIn(container), identities = {}} = of(name);
        return Promise.resolve(good({nodeId, systemIdentifier: '1', role: 'standby', ...identities[container]}));
      },
      role: ({name}, _docker, container) => Promise.resolve(of(name).roles?.[container]),
      publishedPort: ({name}, _docker, container) => Promise.resolve(of(name).published?.[container]),
      postgres({name}) {
        const problem = of(name).postgres;
        return Promise.resolve(problem === undefined ? good(standby) : {ok: false, problem});
      },
      monitor({name}, _host, formation) {
        const {monitor: problem, registeredNodes = 3, monitorPort, rows = []} = of(name);
        return Promise.resolve(
          problem === undefined
            ? good({reading: reading(formation, registeredNodes, rows), port: monitorPort})
            : {ok: false, problem},
        );
      },
    },
  };
}

/** A container that is running by default. */
export function container(name: string, more: Partial<Container> = {}): Container {
  return {
    id: name,
    name,
    image: 'citusdata/pg_auto_failover:15',
    state: 'running',
    exitCode: undefined,
    restarts: 0,
    startedAt: 0,
    finishedAt: undefined,
    outOfMemory: false,
    health: undefined,
    ...more,
  };
}

/** The settings that a host resolves to without any ssh_config. */
export function hostSettings(name: string, more: Partial<HostSettings> = {}): HostSettings {
  return {
    name,
    address: name,
    port: 22,
    user: 'ubuntu',
    identityFiles: [],
    identitiesOnly: false,
    agentSocket: undefined,
    knownHostsFiles: [],
    jump: [],
    ...more,
  };
}

function fakeConnection(settings: HostSettings, {ssh: problem, run}: FakeHost, closed: () => void): HostConnection {
  const nothing = () => Promise.resolve(bad('internal', 'the fake adapters run nothing'));
  return {
    name: settings.address,
    link: () =>
      problem === undefined
        ? {value: {connectedAt: 0, roundTripMs: 12.3}, at: 0, source: 'ssh'}
        : {error: problem, at: 0, source: 'ssh'},
    subscribe: () => () => undefined,
    retryNow: () => undefined,
    run: run === undefined ? nothing : async argv => good({exitCode: 0, signal: null, stdout: run(argv), stderr: ''}),
    stream: nothing,
    session: nothing,
    forward: nothing,
    close() {
      closed();
      return Promise.resolve();
    },
  };
}

const standby: PostgresReading = {
  inRecovery: true,
  readOnly: false,
  timeline: 3,
  systemIdentifier: '1',
  currentLsn: undefined,
  flushLsn: undefined,
  receiveLsn: undefined,
  replayLsn: undefined,
  replayAgeSeconds: undefined,
  replayPaused: false,
  receiverStatus: 'streaming',
  receiverHost: undefined,
  synchronousStandbyNames: '',
  replication: [],
  slots: [],
  waitingForSyncRep: 0,
  serverTime: 0,
  startedAt: 0,
};

function numberIn(container: string): number | undefined {
  const digits = /\d+$/.exec(container)?.[0];
  return digits === undefined ? undefined : Number(digits);
}

function reading(formation: string, count: number, rows: readonly Partial<MonitorNode>[]): MonitorReading {
  return {
    version: '2.0',
    serverTime: 0,
    uptimeSeconds: 1000,
    formation: {name: formation, kind: 'pgsql', databaseName: 'postgres', numberSyncStandbys: 1},
    synchronousStandbyNames: '',
    settings: defaultMonitorSettings,
    nodes: Array.from({length: count}, (_, index) => ({
      id: index + 1,
      name: `pg_node${index + 1}`,
      host: `10.0.0.1${index + 1}`,
      port: 5432,
      group: 0,
      reportedState: 'secondary',
      assignedState: 'secondary',
      postgresRunning: true,
      replicationState: 'quorum',
      timeline: 3,
      lsn: undefined,
      health: 'good',
      candidatePriority: 50,
      replicationQuorum: true,
      systemIdentifier: '1',
      nodeCluster: 'default',
      reportAgeSeconds: 0,
      healthAgeSeconds: 0,
      stateAgeSeconds: 0,
      ...rows[index],
    })),
  };
}
