/**
 * When a source is read: this many milliseconds before each full second, at which the screen is drawn. Sources with the same beat are read
 * together. Their values are then of one moment, and the program wakes once for all of them.
 */
export type Beat = {leadMs: number};

const periodMs = 1000;
/** Time for an answer on a local network. */
const shortestLeadMs = 20;
/** The answers of more hosts at once would delay a key. */
const hostsAtOnce = 6;
const betweenBeatsMs = 19;
const shortestRestMs = 100;
/** A source that takes longer for an answer may be overloaded. */
const quickMs = 100;

/** The beat of the host with this place in the configuration, from 0. */
export function beatOf(place: number): Beat {
  return {leadMs: shortestLeadMs + Math.floor(place / hostsAtOnce) * betweenBeatsMs};
}

/** Milliseconds from an answer until the next beat. undefined: the source keeps its own pace, because it has no beat or is slow. */
export function untilBeat(beat: Beat | undefined, now: number, tookMs: number): number | undefined {
  if (beat === undefined || tookMs > quickMs) return undefined;
  const wait = periodMs - ((now + beat.leadMs) % periodMs);
  return wait < shortestRestMs ? wait + periodMs : wait;
}
