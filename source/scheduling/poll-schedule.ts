/**
 * A source is polled this many milliseconds before each full second, at which the screen is drawn. Sources with the same schedule are polled
 * together. Their values then belong to one moment, and the program wakes once for all of them.
 */
export type PollSchedule = {leadMs: number; round?: PollRound | undefined};

/** Returns the number of the current polling round, if any. A source is polled once per round, which saves CPU with many idle clusters. */
export type PollRound = () => number | undefined;

/** An idle cluster is polled once in this many seconds, and assessed a second later. With a longer interval, its readings would count as old. */
export const roundSeconds = 3;

const periodMs = 1000;
/** The shortest time between a poll and the next drawing of the screen. It is enough for an answer on a local network. */
const shortestLeadMs = 20;
/** How many hosts are polled at the same moment. Handling more answers at once would delay key presses. */
const hostsAtOnce = 6;
const betweenPollsMs = 19;
const shortestRestMs = 100;
/** A source that takes longer than this to answer may be overloaded, and is not polled on the schedule. */
const quickMs = 100;

/** The polling schedule of a host. `place` is the host's index in the configuration, from 0. */
export function pollScheduleOf(place: number, round?: PollRound): PollSchedule {
  return {leadMs: shortestLeadMs + Math.floor(place / hostsAtOnce) * betweenPollsMs, round};
}

/** Milliseconds from an answer until the next poll; undefined if the source keeps its own pace, because it has no schedule or is slow. */
export function untilNextPoll(schedule: PollSchedule | undefined, now: number, tookMs: number): number | undefined {
  if (schedule === undefined || tookMs > quickMs) return undefined;
  const wait = periodMs - ((now + schedule.leadMs) % periodMs);
  return wait < shortestRestMs ? wait + periodMs : wait;
}

/** Returns a function that one source calls when its next poll is due. It returns false if the source was already polled in this round. */
export function pollTurns(schedule: PollSchedule | undefined): () => boolean {
  let last: number | undefined;
  return () => {
    const before = last;
    last = schedule?.round?.();
    return last === undefined || last !== before;
  };
}
