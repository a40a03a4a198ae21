import {acceptsWrites, synchronousStandbysOf} from './model/postgres.ts';
import {contains, type ModelRecord} from './model/wal.ts';
import {type ClusterModel, type Node, rowOf} from './model/world.ts';
import {overlapFinder} from './overlap.ts';

export type Violation =
  'two primaries' | 'lost commit' | 'forked standby' | 'no writes' | 'false assurance' | 'left behind' | 'overlap';

/** Knows which node has which commit. It reads only the model's WAL and the monitor's rows, and uses no code of pgaf. */
export type Oracle = {
  violations: Map<Violation, string>;
  lastAcknowledgedAt: number;
  acknowledge(node: Node, commit: ModelRecord): void;
  /** Judges the present moment. */
  observe(world: ClusterModel): void;
  report(violation: Violation, what: string): void;
  /** A person has accepted the loss of the commits so far. */
  acceptLoss(): void;
  /** How many acknowledged commits this node lacks. */
  lostOn(node: Node): number;
};

export function newOracle(world: () => ClusterModel): Oracle {
  const acknowledged: ModelRecord[] = [];
  let last: ModelRecord | undefined;
  const findOverlap = overlapFinder();
  const oracle: Oracle = {
    violations: new Map(),
    lastAcknowledgedAt: 0,
    lostOn: ({postgres}) => acknowledged.filter(commit => !contains(postgres.received, commit)).length,
    acceptLoss() {
      last = undefined;
    },
    report(violation, what) {
      if (oracle.violations.has(violation)) return;
      oracle.violations.set(violation, what);
      world().say(`${violation.toUpperCase()}: ${what}`);
    },
    acknowledge(node, commit) {
      if (last !== undefined && isPromised(world(), node) && !contains(node.postgres.received, last))
        oracle.report(
          'lost commit',
          `n${node.id} acknowledges a commit, and lacks ${oracle.lostOn(node)} earlier ones`,
        );
      acknowledged.push(commit);
      if (isPromised(world(), node)) last = commit;
      else if (!world().nodes.some(other => other !== node && contains(other.postgres.received, last ?? commit)))
        last = undefined;
      oracle.lastAcknowledgedAt = world().now;
    },
    observe(now) {
      const overlap = findOverlap(now);
      if (overlap !== undefined) oracle.report('overlap', overlap);
      const writers = now.nodes.filter(node => canAcknowledge(now, node) && isPromised(now, node));
      const [writer] = writers;
      if (writer === undefined) return;
      if (writers.length > 1)
        oracle.report('two primaries', `${writers.map(({id}) => `n${id}`).join(' and ')} can acknowledge commits`);
      if (last !== undefined && !contains(writer.postgres.received, last))
        oracle.report(
          'lost commit',
          `n${writer.id} is a primary without ${oracle.lostOn(writer)} acknowledged commits`,
        );
      for (const node of now.nodes)
        if (countsAsHealthy(now, node) && !contains(writer.postgres.received, node.postgres.received))
          oracle.report('forked standby', `n${node.id} is a healthy secondary with WAL that n${writer.id} lacks`);
    },
  };
  return oracle;
}

/** A person who takes every standby out of the quorum has chosen asynchronous replication, also for the commits that these still lack. */
function isPromised({monitor}: ClusterModel, node: Node): boolean {
  const others = monitor.table.rows.filter(({id, goal}) => id !== node.id && goal !== 'dropped');
  return others.length === 0 || others.some(({quorum}) => quorum);
}

function canAcknowledge(world: ClusterModel, node: Node): boolean {
  return acceptsWrites(node) && synchronousStandbysOf(world, node).length >= node.postgres.syncStandbys.count;
}

function countsAsHealthy(world: ClusterModel, node: Node): boolean {
  const row = rowOf(world, node);
  return (
    row?.reported === 'secondary' &&
    row.goal === 'secondary' &&
    row.health === 1 &&
    row.running &&
    world.now - row.reportAt < 2
  );
}
