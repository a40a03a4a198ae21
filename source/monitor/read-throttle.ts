/** Notifications come in bursts, one a node: one read answers them all. */
const burstMs = 20;
/** Between two reads pgaf idles for this many times as long as a read took, so that reading many nodes is no load. */
const restAfterRead = 3;
/** The few events of a failover delay nothing. A flood is read in large pieces, because every read also returns all nodes. */
const perEventMs = 4;
const floodMs = 500;

/** The least time from the start of a read to the next one that a notification may cause. `events`: how many new ones it has brought. */
export function shortestGapMs({workMs, events}: {workMs: number; events: number}): number {
  return Math.max(burstMs, workMs * (1 + restAfterRead), Math.min(floodMs, events * perEventMs));
}
