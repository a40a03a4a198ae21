import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';

/** The host and port under which the monitor knows a data node. */
export type NodeAddress = {address: string; port: number};

/** A node counts as reporting if its last report is younger than this. pg_autoctl reports once a second. */
const freshSeconds = 10;

/** Whether a configured node reports to this monitor. Each node reports to only one monitor, so that proves that the monitor is this cluster's. */
export function hasOwnReports({nodes}: MonitorReading, places: readonly NodeAddress[]): boolean {
  return nodes.some(
    ({host, port, reportAgeSeconds}) =>
      reportAgeSeconds < freshSeconds && places.some(place => place.address === host && place.port === port),
  );
}
