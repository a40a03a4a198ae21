import {defaultMonitorSettings, type MonitorSettings} from '../../source/cluster/servers/monitor-reading.ts';

/** What the monitor of a cluster with `failover: quick` answers. */
export const quickSettings: MonitorSettings = {
  ...defaultMonitorSettings,
  nodeConsideredUnhealthyTimeout: 7000,
  primaryDemoteTimeout: 7000,
  healthCheckPeriod: 1000,
  healthCheckTimeout: 1500,
  healthCheckRetryDelay: 500,
};
