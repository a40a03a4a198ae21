import {duration} from '../../text/duration.ts';
import {latest} from '../sample.ts';
import {defaultMonitorSettings, type MonitorSettings, type Snapshot} from '../snapshot.ts';

/** The `pgautofailover.*` parameters that time a failover, under their own names. Times are in seconds. */
export type MonitorTimeouts = ReturnType<typeof monitorTimeouts>;

/** What makes a primary stop when it is cut off: a parameter of PostgreSQL, and a setting of pg_autoctl. In seconds. */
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
 * `standard`: the defaults of pg_auto_failover. With `quick`, a round of health checks fails within the 7 s, and its last try begins 4 s after the
 * first, so that it outlasts a short break of the network. The grace period stays, because the nodes need it to find a restarted monitor.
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

/** Without a monitor, pg_autoctl looks at its situation only this often: it tries two connections, and each has 2 s (service_keeper.c). */
const keeperRoundSeconds = 4;

/** A promoted standby accepts writes this many seconds after the primary was lost, at the earliest (group_state_machine.c). */
export function takeoverSeconds(timeouts: MonitorTimeouts): number {
  return timeouts.node_considered_unhealthy_timeout + timeouts.primary_demote_timeout;
}

/**
 * A primary that is cut off stops its PostgreSQL after this many seconds, at the latest (is_network_healthy in service_keeper.c).
 * network_partition_timeout begins only when pg_stat_replication is empty. A standby that is out of reach stays there for wal_sender_timeout, and
 * one within reach until the election. pg_autoctl never stops a primary unless it has seen a standby there in a round without the monitor.
 */
export function fencingSeconds(timeouts: FailoverTimeouts): number {
  if (timeouts.wal_sender_timeout <= keeperRoundSeconds) return Number.POSITIVE_INFINITY;
  const alone = Math.max(timeouts.wal_sender_timeout, timeouts.node_considered_unhealthy_timeout);
  return alone + timeouts.network_partition_timeout + keeperRoundSeconds;
}

/**
 * Says why an old primary could still run when the new one accepts writes. It would then acknowledge every commit that does not wait for a standby.
 * The defaults of pg_auto_failover leave no room for the round of pg_autoctl, so timeouts that are as long as they are need none either.
 */
export function timeoutsFlaw(timeouts: FailoverTimeouts): string | undefined {
  const [stops, starts] = [fencingSeconds(timeouts), takeoverSeconds(timeouts)];
  const allowance = starts >= takeoverSeconds(standard) ? keeperRoundSeconds : 0;
  if (stops <= starts + allowance) return undefined;
  const old = Number.isFinite(stops)
    ? `may run for ${stops} s`
    : `may never stop with a wal_sender_timeout of ${timeouts.wal_sender_timeout} s`;
  return `a primary that is cut off ${old}, but another node accepts writes after ${starts} s`;
}

/** The smallest change that ends the flaw. */
export function timeoutsRepair(timeouts: FailoverTimeouts): {name: keyof FailoverTimeouts; seconds: number} {
  const stops = fencingSeconds(timeouts);
  return Number.isFinite(stops)
    ? {name: 'primary_demote_timeout', seconds: Math.ceil(stops - timeouts.node_considered_unhealthy_timeout)}
    : {name: 'wal_sender_timeout', seconds: failoverPresets.quick.wal_sender_timeout};
}

/** An election and a promotion take about this long. */
const electionSeconds = 3;

/** The usual time without writes after the primary is lost, rounded up to 5 s. The monitor waits for both the silence and a failed health check. */
export function outageSeconds(timeouts: MonitorTimeouts): number {
  const checks = timeouts.health_check_period + timeouts.health_check_max_retries * timeouts.health_check_retry_delay;
  const noticed = Math.max(timeouts.node_considered_unhealthy_timeout, checks);
  return Math.ceil((noticed + electionSeconds + timeouts.primary_demote_timeout) / 5) * 5;
}

/** `about 55 s`: the time without writes after the primary is lost. */
export function failoverTimeWords(settings: MonitorSettings): string {
  return `about ${duration(outageSeconds(monitorTimeouts(settings)))}`;
}

/** `10 to 30 s`: the time without failovers when the monitor restarts. Its grace period follows the restart itself. */
export function monitorRestartWords({startupGracePeriod}: MonitorSettings): string {
  const grace = Math.round(startupGracePeriod / 1000);
  return `${grace} to ${grace + 20} s`;
}

/** `after 20 s`: when a primary without monitor and standby may stop PostgreSQL (R19). The node that is first counts. */
export function fencingWords({hosts}: Snapshot): string {
  const known = hosts.flatMap(({nodeSetup}) => latest(nodeSetup)?.value.partitionSeconds ?? []);
  return `after ${duration(known.length === 0 ? standard.network_partition_timeout : Math.min(...known))}`;
}
