import {current, type Sample} from '../../sample.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';
import {rateAfter} from './progress-rate.ts';

/** Adds the replay rate to a standby's sample. The measurement restarts when the server restarts or resumes streaming. */
export function withReplayRate(
  before: Sample<PostgresReading> | undefined,
  after: Sample<PostgresReading>,
): Sample<PostgresReading> {
  const [old, now] = [current(before), current(after)];
  if (before === undefined || old?.replayLsn === undefined || now?.replayLsn === undefined) return after;
  const seconds = (after.at - before.at) / 1000;
  if (!('value' in after) || seconds <= 0 || old.startedAt !== now.startedAt) return after;
  const [from, position] = [Number(old.replayLsn), Number(now.replayLsn)];
  const isAnew =
    old.replayPace === undefined || (now.receiverStatus === 'streaming' && old.receiverStatus === undefined);
  if (position > from && isAnew) {
    const replayPace = {from, position, bytesPerSecond: (position - from) / seconds, stillSeconds: 0};
    return {...after, value: {...now, replayPace}};
  }
  return old.replayPace === undefined
    ? after
    : {...after, value: {...now, replayPace: rateAfter(old.replayPace, position, seconds)}};
}
