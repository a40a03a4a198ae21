import {latest} from '../../sample.ts';
import type {Snapshot} from '../../snapshot.ts';

/** Since when the cluster has its present files: no node has older ones. A restore and an upgrade replace them all. Undefined until every node has said it. */
export function dataSince({hosts}: Pick<Snapshot, 'hosts'>): number | undefined {
  const nodes = hosts.filter(({node}) => node !== undefined);
  const times = nodes.flatMap(({nodeSetup}) => latest(nodeSetup)?.value.server?.dataSince ?? []);
  return times.length > 0 && times.length === nodes.length ? Math.min(...times) : undefined;
}
