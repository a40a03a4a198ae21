import type {MonitorReading} from '../../cluster/snapshot.ts';

/** Where a data node is: what the monitor has as its host, and the port there. */
export type NodeAddress = {address: string; port: number};

/** A node counts as reporting if its last report is younger than this. pg_autoctl reports once a second. */
const freshSeconds = 10;

/** Whether a node of this configuration reports to the monitor that was read. Each node reports to one monitor only, so this one is its cluster's. */
export function hasOwnReports({nodes}: MonitorReading, places: readonly NodeAddress[]): boolean {
  return nodes.some(
    ({host, port, reportAgeSeconds}) =>
      reportAgeSeconds < freshSeconds && places.some(place => place.address === host && place.port === port),
  );
}
