import {duration} from '../../../text/duration.ts';
import type {MonitorConnectivity} from '../../readings/containers/keeper-process.ts';
import {latest} from '../../sample.ts';
import {defaultMonitorSettings, type MonitorSettings} from '../../servers/monitor-reading.ts';
import type {Snapshot} from '../../snapshot.ts';

/** The `pgautofailover.*` parameters that time a failover, under their own names. Times are in seconds. */
export type MonitorTimeouts = ReturnType<typeof monitorTimeouts>;

/** The timeouts that stop an isolated primary, in seconds. One is a parameter of PostgreSQL, the other a setting of pg_autoctl. */
export type NodeTimeouts = {wal_sender_timeout: number; network_partition_timeout: number};

export type FailoverTimeouts = MonitorTimeouts & NodeTimeouts;

export function monitorTimeouts(settings: MonitorSettings) {
  return {
    node_considered_unhealthy_timeout: settings.nodeConsideredUnhealthyTimeout / 1000,
    primary_demote_timeout: settings.primaryDemoteTimeout / 1000,
    health_check_period: settings.healthCheckPeriod / 1000,
    health_check_timeout: settings.healthCheckTimeout / 1000,
    health_check_retry_delay: settings.healthCheckRetryDelay / 1000,
    health_check_max_retries: settings.healthCheckMaxRetries,
    startup_grace_period: settings.startupGracePeriod / 1000,
  };
}

const standard: FailoverTimeouts = {
  ...monitorTimeouts(defaultMonitorSettings),
  wal_sender_timeout: 30,
  network_partition_timeout: 20,
};

/**
 * The presets for the failover timeouts. `standard` has the defaults of pg_auto_failover. With `quick`, a round of health checks fails within 7 s. Its
 * last attempt begins 4 s after the first, so a short network outage causes no failover. `quick` keeps the start-up grace period, because the nodes need
 * that time to reconnect to a restarted monitor.
 */
export const failoverPresets = {
  standard,
  quick: {
    ...standard,
    node_considered_unhealthy_timeout: 7,
    primary_demote_timeout: 7,
    health_check_period: 1,
    health_check_timeout: 1.5,
    health_check_retry_delay: 0.5,
    wal_sender_timeout: 8,
    network_partition_timeout: 2,
  },
} satisfies Record<string, FailoverTimeouts>;

export type FailoverPreset = keyof typeof failoverPresets;

/** A primary tries to give back a lease that is `overdue` old. The monitor waits for the `margin` after its end. */
export const leaseSeconds = {overdue: 4, shortest: 7, margin: 1};

/** Whether the monitor grants leases with these timeouts (pgaf.renew_lease). */
export function grantsLease(timeouts: MonitorTimeouts): boolean {
  return timeouts.primary_demote_timeout <= timeouts.node_considered_unhealthy_timeout;
}

/** The seconds that a promoted standby is expected to wait for a lost primary. A lease ends during the election. */
export function demoteWaitSeconds(settings: MonitorSettings): number {
  return hasLease(settings) ? 0 : settings.primaryDemoteTimeout / 1000;
}

function hasLease(settings: MonitorSettings): boolean {
  return settings.isAskedForLease === true && grantsLease(monitorTimeouts(settings));
}

/** pg_autoctl gives up a new connection after this time. A lookup at one name server that does not answer takes two tries of 5 s instead. */
const connectSeconds = 2;
const lookupSeconds = 10;
const shortestRoundSeconds = 2 * connectSeconds;

/** Without a monitor, one round of pg_autoctl's main loop takes this long: it uses two connections, of which one may be open (service_keeper.c). */
export function roundSeconds({usesDns, deadPeerSeconds}: MonitorConnectivity): number {
  const connecting = usesDns ? lookupSeconds : connectSeconds;
  return connecting + Math.max(connecting, deadPeerSeconds);
}

/** Whether a failover comes sooner than with the defaults of pg_auto_failover, or the primary drops a silent standby sooner. */
export function areShortened(timeouts: FailoverTimeouts): boolean {
  return (
    takeoverSeconds(timeouts) < takeoverSeconds(standard) || timeouts.wal_sender_timeout < standard.wal_sender_timeout
  );
}

/** A promoted standby accepts writes this many seconds after the primary was lost, at the earliest (group_state_machine.c). */
export function takeoverSeconds(timeouts: MonitorTimeouts): number {
  return timeouts.node_considered_unhealthy_timeout + timeouts.primary_demote_timeout;
}

/**
 * The most seconds until an isolated primary stops its PostgreSQL (is_network_healthy in service_keeper.c). network_partition_timeout begins only
 * when pg_stat_replication is empty. An unreachable standby stays in that view for wal_sender_timeout, and a reachable one until the election.
 * pg_autoctl stops a primary only if it has seen a standby in that view after a round without the monitor. An idle standby answers only once in half
 * of wal_sender_timeout, so that half has to last a round.
 */
export function fencingSeconds(timeouts: FailoverTimeouts, round = shortestRoundSeconds): number {
  if (timeouts.wal_sender_timeout < 2 * round) return Number.POSITIVE_INFINITY;
  const alone = Math.max(timeouts.wal_sender_timeout, timeouts.node_considered_unhealthy_timeout);
  return alone + timeouts.network_partition_timeout + round;
}

/**
 * Explains why an old primary could still run when the new one accepts writes. The old primary would then acknowledge every commit that does not wait
 * for a standby. The defaults of pg_auto_failover do not allow for a round of pg_autoctl, so timeouts that are at least as long need not either.
 */
export function timeoutsProblem(timeouts: FailoverTimeouts, reach?: MonitorConnectivity): string | undefined {
  const round = reach !== undefined && areShortened(timeouts) ? roundSeconds(reach) : shortestRoundSeconds;
  const [stops, starts] = [fencingSeconds(timeouts, round), takeoverSeconds(timeouts)];
  const allowance = starts >= takeoverSeconds(standard) ? shortestRoundSeconds : 0;
  if (stops <= starts + allowance) return undefined;
  const old = Number.isFinite(stops)
    ? `may run for ${stops} s`
    : `may never stop with a wal_sender_timeout of ${timeouts.wal_sender_timeout} s`;
  return `an isolated primary ${old}, but another node accepts writes after ${starts} s`;
}

/** The smallest change of a timeout that makes an old primary stop before the new one accepts writes. */
export function timeoutsRepair(timeouts: FailoverTimeouts): {name: keyof FailoverTimeouts; seconds: number} {
  const stops = fencingSeconds(timeouts);
  return Number.isFinite(stops)
    ? {name: 'primary_demote_timeout', seconds: Math.ceil(stops - timeouts.node_considered_unhealthy_timeout)}
    : {name: 'wal_sender_timeout', seconds: failoverPresets.quick.wal_sender_timeout};
}

/** An election and a promotion take about this long. */
const electionSeconds = 3;

/** The usual time without writes after the primary is lost, rounded up to 5 s. The monitor waits for both the silence and a failed health check. */
export function outageSeconds(timeouts: MonitorTimeouts, isLeased = grantsLease(timeouts)): number {
  const checks = timeouts.health_check_period + timeouts.health_check_max_retries * timeouts.health_check_retry_delay;
  const noticed = Math.max(timeouts.node_considered_unhealthy_timeout, checks);
  return Math.ceil((noticed + electionSeconds + (isLeased ? 0 : timeouts.primary_demote_timeout)) / 5) * 5;
}

/** The same for a running cluster, whose primary may have no lease. */
export function expectedOutageSeconds(settings: MonitorSettings): number {
  return outageSeconds(monitorTimeouts(settings), hasLease(settings));
}

/** The time without writes after the primary is lost, for a text that fits every cluster. */
export const anyFailoverTimeText = `about ${outageSeconds(standard)} s (${outageSeconds(failoverPresets.quick)} s with \`failover: quick\`)`;

/** Formats the usual time without writes after the primary is lost: `about 55 s`. */
export function formatFailoverTime(settings: MonitorSettings): string {
  return `about ${duration(expectedOutageSeconds(settings))}`;
}

/** Formats how long a restart of the monitor prevents failovers: `10 to 30 s`. This covers the restart and the start-up grace period. */
export function formatMonitorRestart({startupGracePeriod}: MonitorSettings): string {
  const grace = Math.round(startupGracePeriod / 1000);
  return `${grace} to ${grace + 20} s`;
}

/** Formats when a primary without monitor and standby may stop PostgreSQL (R19): `after 20 s`. The shortest timeout of all nodes counts. */
export function formatFencing({hosts}: Snapshot): string {
  const known = hosts.flatMap(({nodeSetup}) => latest(nodeSetup)?.value.partitionSeconds ?? []);
  return `after ${duration(known.length === 0 ? standard.network_partition_timeout : Math.min(...known))}`;
}
