/** Notifications come in bursts, one for each node. After this delay, one read covers the whole burst. */
const burstMs = 20;
/** The pause between two reads, as a multiple of a read's duration. It keeps the load on a monitor with many nodes low. */
const restAfterRead = 3;
/** The delay for each new event. The few events of a failover hardly delay the next read; a flood is read in batches, as reads return all nodes. */
const perEventMs = 4;
const floodMs = 500;

/** The minimum time between the starts of two reads, if a notification triggers the second. `events` counts the first read's new events. */
export function shortestGapMs({workMs, events}: {workMs: number; events: number}): number {
  return Math.max(burstMs, workMs * (1 + restAfterRead), Math.min(floodMs, events * perEventMs));
}
