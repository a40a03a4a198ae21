import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';

/**
 * The pg_autoctl command for its services: `do` up to 2.2, `manual` from 2.3 on. pg_autoctl works only with a monitor of its own version
 * (keeper_check_monitor_extension_version in keeper.c), so every node has the monitor's version.
 */
export function serviceCommand(reading: Pick<MonitorReading, 'version'> | undefined): readonly string[] {
  return ['pg_autoctl', isSince23(reading) ? 'manual' : 'do', 'service'];
}

/** Whether the cluster runs pg_auto_failover 2.3 or newer. */
export function isSince23(reading: Pick<MonitorReading, 'version'> | undefined): boolean {
  const [major = 0, minor = 0] = (reading?.version ?? '').split('.').map(Number);
  return major > 2 || (major === 2 && minor >= 3);
}
