import {acceptsWrites, standbysOf} from './model/postgres.ts';
import {type ClusterModel, type Node, presets, rowOf} from './model/world.ts';

/** The seconds for which an old primary may outlive a fault: with its lease, while its WAL stalls, and with pg_autoctl's own timeouts. */
const allowed = {byLease: 1.5, inStall: 5, byTimeouts: 14};

/** Returns a function that finds an old primary that still serves beside the new one, except in the cases that docs/failover.md lists. */
export function overlapFinder(): (world: ClusterModel) => string | undefined {
  const leaseFailsUntil = new Map<Node, number>();
  const timeoutsFailUntil = new Map<Node, number>();
  return world => {
    const {now, nodes, monitor, preset, protections} = world;
    if (!protections.holdsLease || preset !== presets.quick) return undefined;
    for (const node of nodes) {
      const {isFrozen, hasDeadLease, tickDelay, isPaused} = node.faults;
      const isLate = tickDelay > 1;
      if (isFrozen || hasDeadLease || isLate)
        leaseFailsUntil.set(node, now + allowed.byLease + 2 * (isLate ? tickDelay : 0));
      if (standbysOf(world, node).some(({faults}) => faults.isSlow)) leaseFailsUntil.set(node, now + allowed.inStall);
      if (isFrozen || isPaused || standbysOf(world, node).length > 0)
        timeoutsFailUntil.set(node, now + allowed.byTimeouts);
    }
    const serving = nodes.filter(node => acceptsWrites(node) && !node.faults.isFrozen);
    if (serving.length < 2) return undefined;
    const [old] = serving.toSorted((one, other) => one.postgres.received.timeline - other.postgres.received.timeline);
    if (old === undefined) return undefined;
    const ofOld = monitor.table.events.filter(({id}) => id === old.id);
    const sinceDecision = ofOld.slice(ofOld.findLastIndex(({goal}) => goal === 'primary'));
    const isByLease = sinceDecision.some(({description}) => description.includes('ends the wait'));
    // pg_autoctl stops only a primary that it has seen with a standby and without the monitor.
    if (!isByLease && old.stored.standbyAt === 0 && rowOf(world, old)?.lease === undefined) return undefined;
    if (now < ((isByLease ? leaseFailsUntil : timeoutsFailUntil).get(old) ?? 0)) return undefined;
    return `n${old.id} serves as ${old.stored.role} after the ${isByLease ? 'short' : 'long'} wait`;
  };
}
