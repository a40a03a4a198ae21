/** The services of a node's pg_autoctl. `postgres` starts and stops PostgreSQL, and `node-active` reports to the monitor. */
export type KeeperService = 'postgres' | 'node-active';

/** What pgaf knows about the running pg_autoctl of a node. */
export type KeeperProcess = {
  /**
   * How the service node-active came to run. `started`: before PostgreSQL. It has then read the timeline from the control file, and reports that
   * timeline whenever PostgreSQL is down (keeper_update_pg_state in keeper.c). `restarted`: beside a running PostgreSQL, so it holds no timeline.
   * `created`: this pg_autoctl has created the node. It holds no timeline either, but a restart of node-active ends it, and PostgreSQL with it.
   */
  origin: 'started' | 'restarted' | 'created';
  /** Whether the node has got a new timeline since pg_autoctl started. */
  hasTimelineChanged: boolean;
  /** How often pgaf has restarted each service in the last five minutes. */
  recentRestarts: Readonly<Record<KeeperService, number>>;
};

/** How a node's pg_autoctl reaches the monitor. `deadPeerSeconds`: the time until it gives up an open connection that gets no answer. */
export type MonitorConnectivity = {usesDns: boolean; deadPeerSeconds: number};

/** pg_autoctl restarts a service this often in five minutes. The next time it ends, and stops PostgreSQL (supervisor_may_restart in supervisor.c). */
export const mostServiceRestarts = 5;

/** Whether pg_autoctl would report an old timeline while PostgreSQL is down. The election after a stop of such a primary can get stuck (R09). */
export function holdsStaleTimeline(keeper: KeeperProcess | undefined): boolean {
  return keeper?.origin === 'started' && keeper.hasTimelineChanged;
}

/**
 * The versions of pg_auto_failover in which a service only restarts when it gets TERM. In 2.3, node-active puts its node into maintenance, which fails
 * a primary over. pgaf sends no signal to a version that is not listed.
 */
export const restartingVersions: Readonly<Record<KeeperService, readonly string[]>> = {
  'node-active': ['1.4', '1.5', '1.6', '2.0', '2.1', '2.2'],
  postgres: ['1.4', '1.5', '1.6', '2.0', '2.1', '2.2', '2.3'],
};

/** `version` is that of the monitor's extension. pg_autoctl runs only with a monitor of its own version. */
export function restartsOnSignal(service: KeeperService, version: string | undefined): boolean {
  return version !== undefined && restartingVersions[service].includes(version);
}
