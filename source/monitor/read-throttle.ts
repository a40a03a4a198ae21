/** Notifications come in bursts, one for each node. After this delay, one read covers the whole burst. */
const burstMs = 20;
/** Between two reads pgaf idles for this many times as long as a read took, so that reading many nodes is no load. */
const restAfterRead = 3;
/** The delay for each new event. The few events of a failover hardly delay the next read; a flood is read in batches, as reads return all nodes. */
const perEventMs = 4;
const floodMs = 500;

/** The minimum time between the starts of two reads, when a notification triggers the second. `events`: the new events of the first. */
export function shortestGapMs({workMs, events}: {workMs: number; events: number}): number {
  return Math.max(burstMs, workMs * (1 + restAfterRead), Math.min(floodMs, events * perEventMs));
}
