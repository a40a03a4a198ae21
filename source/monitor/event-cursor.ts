import type {ClusterEvent} from '../cluster/servers/monitor-reading.ts';

/**
 * How long the cursor waits before it moves past an event id. A transaction that took a smaller id may commit a little later, and events before the
 * cursor are never read.
 */
const settleMs = 1000;

/** The read position in the monitor's event table. It tells which events are new, and from which id the next read continues. */
export class EventCursor {
  /** All events up to this id have been read; -1 before the first read. */
  #settled = -1;
  /** The ids after `#settled` that were already delivered, each with the time of delivery. Ascending, except for late commits. */
  readonly #delivered = new Map<number, number>();

  /** The next read returns the events after this id. Below 0, it returns the newest events. */
  get from(): number {
    return this.#settled;
  }

  /** Takes a page of events that was read after `from`, oldest first, and returns the new ones. `fullPage`: more events follow. */
  take(events: readonly ClusterEvent[], fullPage: boolean, now: number): ClusterEvent[] {
    const fresh = events.filter(event => event.id > this.#settled && !this.#delivered.has(event.id));
    for (const event of fresh) this.#delivered.set(event.id, now);
    let settled = this.#settled;
    for (const [id, at] of this.#delivered) if (now - at >= settleMs) settled = Math.max(settled, id);
    // Move past the first page and past a full page at once, so that neither is read twice. Events after a full page are not settled yet.
    if (settled < 0 || fullPage) settled = Math.max(0, this.#settled, events.at(-1)?.id ?? 0);
    this.#settle(settled);
    return fresh;
  }

  /** Whether the event table ends before an id that was already read. That means that another monitor has replaced this one. */
  isBehind(lastEventId: number): boolean {
    return lastEventId < Math.max(this.#settled, ...this.#delivered.keys());
  }

  reset(): void {
    this.#settled = -1;
    this.#delivered.clear();
  }

  #settle(id: number): void {
    this.#settled = id;
    for (const delivered of this.#delivered.keys()) if (delivered <= id) this.#delivered.delete(delivered);
  }
}
