/** A surge exceeds `factor` times the usual rate by at least `leastLead` commits. */
const [factor, leastLead] = [3, 12];
/** The usual pace is known after this many pauses and milliseconds. It is the mean of about the last `memory` pauses. */
const [leastPauses, leastMs, memory] = [10, 3000, 500];

/**
 * Finds the stretches of a steady stream that are much faster than usual, by a cumulative sum. A pause above `pauseMs` ends one. A stretch of `most` events
 * is the new usual pace.
 */
export function findSurges<Event extends {at: number}>(
  {pauseMs, most}: {pauseMs: number; most: number},
  found: (events: readonly Event[]) => void,
): {add(event: Event): void; end(): void} {
  let [usualMs, pauses] = [0, 0];
  let events: Event[] = [];
  let lead = 0;
  let best = {lead: 0, length: 0, at: 0};

  function end(): void {
    if (best.lead >= leastLead && events.length < most) found(events.slice(0, best.length));
    else
      for (const [index, {at}] of events.entries()) {
        const pause = at - (events[index - 1]?.at ?? Number.NEGATIVE_INFINITY);
        if (pause <= pauseMs) usualMs += (pause - usualMs) / Math.min(++pauses, memory);
      }
    [events, lead, best] = [events.slice(-1), 0, {lead: 0, length: 0, at: 0}];
  }

  return {
    end,
    add(event) {
      const pause = event.at - (events.at(-1)?.at ?? event.at);
      events.push(event);
      if (pauses >= leastPauses && pauses * usualMs >= leastMs) lead += 1 - (factor * pause) / usualMs;
      if (lead > best.lead) best = {lead, length: events.length, at: event.at};
      const isOver = best.lead >= leastLead ? event.at - best.at > pauseMs : lead <= 0;
      if (isOver || events.length >= most) end();
    },
  };
}
