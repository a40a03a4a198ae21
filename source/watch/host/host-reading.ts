import type {PoolQueue} from '../../cluster/load/load-readings.ts';
import type {PeerRetransmissions} from '../../cluster/load/packet-loss.ts';
import type {MachineReading} from '../../cluster/readings/machine/machine-reading.ts';
import type {ProbePlan} from '../../cluster/readings/machine/node-probes.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {HostConfiguration} from '../../config/configuration.ts';
import type {FreeSpace} from '../../docker/data/free-space.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {PollSchedule} from '../../scheduling/poll-schedule.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import type {UsualLoads} from '../saved-load.ts';
import type {HostSessions} from './watch-host-sessions.ts';

/** One thing that pgaf reads on a host. It runs while it is wanted, and starts again when a container of the host gets another name. */
export type HostReading = {
  isWanted(place: ReadingContext, seen: HostSnapshot): boolean;
  start(place: ReadingContext): HostWatch | undefined;
};

/** The host of a reading, and where the reading reports. */
export type ReadingContext = Pick<HostConfiguration, 'docker' | 'node' | 'router' | 'watcher'> & {
  monitor?: HostConfiguration['monitor'];
  /** The name of the cluster, and the configured folder of its files. */
  cluster: {name: string; folder: string | undefined};
  host: HostConnection;
  clock: AdapterClock;
  schedule: PollSchedule;
  /** Every source is read only once. */
  once: boolean;
  /** A command that reads once watches the load for some seconds. */
  measuresLoad: boolean;
  /** What the load of a node needs from the whole cluster. */
  loads: {
    usual: UsualLoads;
    learn(file: string): void;
    poolQueue(): PoolQueue;
    resentElsewhere(host: string): PeerRetransmissions;
  };
  /** What to try on a host now. Undefined while the nodes of its group are healthy. */
  probePlan(host: string): ProbePlan | undefined;
  sessions: HostSessions;
  seen(): HostSnapshot | undefined;
  /** Changes the snapshot of the host. The other readings see the change. */
  report(more: Partial<HostSnapshot>): void;
  hint(hint: HostHint): void;
  /** Starts all readings again, because the name of a container has changed. */
  restart(): void;
};

/** What one reading learns for another, beside the snapshot. */
export type HostHint =
  | {kind: 'space'; space: FreeSpace}
  | {kind: 'load'; load: MachineReading}
  /** The kernel has killed a process of the node's container. */
  | {kind: 'killed'}
  /** A command that reads once wants a sample of the node, or its counters, now. */
  | {kind: 'sample-due' | 'counters-due'}
  /** The user looks at the sizes of the tables. */
  | {kind: 'sizes-due'}
  /** A watcher has said what is usual. */
  | {kind: 'usual-changed'}
  /** psql has reported which node the container is. */
  | {kind: 'identified'}
  /** The monitor has other nodes now, so the container may be another node. */
  | {kind: 'other-nodes'};

export type HostWatch = {
  close(): void;
  refresh?(): void;
  /** Gets each change of the host's snapshot, and the snapshot before it. */
  see?(more: Partial<HostSnapshot>, before: HostSnapshot): void;
  hear?(hint: HostHint): void;
  /** Only for a source that is read once: resolves when it has been read again. */
  lookAgain?(): Promise<void>;
  /** Only for the probes of a command that reads once: resolves when those that are due have run. */
  probe?(): Promise<void>;
  /** Only for a setup: resolves when it has been read again. */
  readSetup?(): Promise<void>;
};

/** The node of a host as the readings of PostgreSQL need it; undefined if the host has none, or its name fits several containers. */
export function nodeOn({node, host, docker, clock}: ReadingContext) {
  if (node === undefined || node.unclear !== undefined) return undefined;
  return {host, docker, container: node.container, port: node.port, pgdata: node.pgdata, clock};
}

export function monitorOn({monitor, host, docker, clock}: ReadingContext) {
  return monitor && {host, docker, container: monitor.container, port: monitor.port, clock};
}
