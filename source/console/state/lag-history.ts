import type {NodeAssessment} from '../../cluster/assessment.ts';
import type {LagPoint} from '../store.ts';

/** One point of the lag history covers this many milliseconds. That is precise enough, because a column of a chart covers at least 10 s. */
const pointMs = 5000;
/** The number of points in ten minutes. */
const maximumPoints = 120;

/** Adds the current lag of every node to the lag history, and drops nodes that are gone. The lag of a writable node counts as unknown. */
export function addLag(
  history: ReadonlyMap<string, readonly LagPoint[]>,
  nodes: readonly NodeAssessment[],
  at: number,
): ReadonlyMap<string, readonly LagPoint[]> {
  const next = new Map<string, readonly LagPoint[]>();
  for (const node of nodes) {
    const before = history.get(node.name) ?? [];
    next.set(node.name, withSample(before, {at, bytes: node.writable === true ? null : node.lagBytes}));
  }
  return next;
}

/** Adds a sample to the lag history, which keeps the highest lag of each point. Returns the same list if nothing changes. */
function withSample(points: readonly LagPoint[], sample: LagPoint): readonly LagPoint[] {
  const last = points.at(-1);
  if (last === undefined || Math.floor(last.at / pointMs) !== Math.floor(sample.at / pointMs))
    return [...points.slice(1 - maximumPoints), sample];
  return (sample.bytes ?? -1) > (last.bytes ?? -1) ? points.with(-1, sample) : points;
}
