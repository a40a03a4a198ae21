import type {Snapshot} from '../cluster/snapshot.ts';
import type {Collector} from './collector.ts';

/**
 * Measures the VMs, and adds their load to a snapshot. Call it after the other readings, which would count as load. Assess the result at the time of
 * the snapshot: on a slow line, its readings would otherwise be too old by then.
 */
export async function withMeasuredMachines(snapshot: Snapshot, collector: Collector): Promise<Snapshot> {
  await collector.readMachines?.();
  const {hosts} = collector.snapshot();
  return {
    ...snapshot,
    hosts: snapshot.hosts.map((host, place) => {
      const machine = hosts[place]?.machine;
      return machine === undefined ? host : {...host, machine};
    }),
  };
}
