import type {LoggedError} from '../../application/logged-error.ts';
import type {PoolQueue} from '../../load/load-readings.ts';
import {current, type Sample} from '../../sample.ts';

/** The name of a router's container, which is the same on every machine. */
export function routerContainer({name}: {name: string}): string {
  return `${name}_router`;
}

/** The role with which the routers on the VMs query the nodes. It has no privileges. */
export const routerRole = 'pgaf_router';

/** The status that a router reports. All names in it are names of nodes. */
export type RouterReading = {
  /** The node that gets new connections for writes; undefined if the router refuses them. */
  writes: string | undefined;
  reads: readonly string[];
  /** The state of each node according to the router, such as `primary`, `standby` or `silent`. docs/router.md lists all states. */
  nodes: readonly {name: string; state: string}[];
  pool?: PoolState;
  /** Absent while no client waits for a connection of the pool. */
  queue?: PoolQueue;
  /** When the router last held its clients for an announced change, in seconds by its own clock. `ended` is absent while it still does. */
  held?: {began: number; ended?: number};
};

/** `pausing` is a pause that is still as short as a switchover. `full`: a client has waited 2 s for a connection. */
export const poolStates = ['starting', 'running', 'pausing', 'paused', 'full', 'down'] as const;
export type PoolState = (typeof poolStates)[number];

/** A node that has refused a new login of a router's check, with its message. */
export type RouterRefusal = {node: string; text: string};

/** A router as the console and `status --json` show it. It is `down` only with evidence, and `unknown` while pgaf cannot ask. */
export type RouterAssessment = {
  host: string;
  container: string;
  port: number;
  readPort: number;
  state: 'running' | 'down' | 'missing' | 'unknown';
  writes: string | null;
  reads: readonly string[];
  /** Absent without a pool in the configuration. Its state is null while the router does not report one. */
  pool?: {port: number; size: number; state: PoolState | null};
};

/** Whether routers run, and it is known that none of them sends writes to a node. */
export function sendsNothing(routers: readonly RouterAssessment[]): boolean {
  return (
    routers.some(({state}) => state === 'running') &&
    routers.every(({state, writes}) => state !== 'unknown' && writes === null)
  );
}

function formatPool(pool: RouterAssessment['pool']): string {
  if (!pool?.state) return '';
  return `  :${pool.port} ${pool.state === 'running' ? 'pool' : pool.state}`;
}

/** Groups the routers that route in the same way, and describes each group: `:5000 → pg_node1`. */
export function routerRows(
  routers: readonly RouterAssessment[],
): readonly {hosts: string; words: string; isWell: boolean}[] {
  const wordsOf = ({state, port, readPort, writes, reads, pool}: RouterAssessment) =>
    ({
      running: `:${port} → ${writes ?? 'no node'}  :${readPort} → ${reads.join(', ') || 'no node'}${formatPool(pool)}`,
      down: 'down',
      missing: 'not created',
      unknown: 'not known',
    })[state];
  const hostsOf = (same: readonly RouterAssessment[]) => {
    const names = same.map(({host}) => host).join(' ');
    if (same.length === 1) return names;
    if (same.length === routers.length) return `all ${same.length}`;
    return names.length <= 16 ? names : `${same.length} of ${routers.length}`;
  };
  return [...Map.groupBy(routers, wordsOf)].map(([words, same]) => ({
    hosts: hostsOf(same),
    words,
    isWell: same.every(({writes}) => writes !== null),
  }));
}

/** HAProxy admits this many clients on its two ports together, and PgBouncer as many again. */
export const mostRouterClients = 4000;

/** The connections to the ports of a router by client, largest group first, and the errors that its pool has logged in the last minute. */
export type RouterTraffic = {
  clients: readonly {port: number; address: string; count: number}[];
  /** `beganAgoSeconds` is the age of the first such error that pgaf knows, also before that minute. */
  errors: readonly (LoggedError & {beganAgoSeconds?: number})[];
  /** The connections that wait in the kernel until the router accepts them. */
  backlog?: readonly {port: number; count: number}[];
  /** The addresses whose logins it has refused in the last minute. It logs only some of them, so `count` is the least number. */
  refused?: readonly {address: string; count: number; agoSeconds: number}[];
};

/** The clients that wait in all pools, and the longest wait. A paused pool waits for a switchover, which is no load. */
export function poolQueueOf(routings: readonly (Sample<RouterReading> | undefined)[], now: number): PoolQueue {
  const queues = routings.flatMap(sample => {
    const {pool, queue, writes} = (sample !== undefined && now - sample.at < 5000 && current(sample)) || {};
    if (writes === undefined) return [];
    return pool === 'full' ? [queue ?? {clients: 1, seconds: 2}] : pool === 'running' && queue ? [queue] : [];
  });
  return {
    clients: queues.reduce((sum, {clients}) => sum + clients, 0),
    seconds: Math.max(0, ...queues.map(({seconds}) => seconds)),
  };
}
