import {current, type Sample} from '../../sample.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';
import type {CounterSample, PrimaryWorkload} from './server-readings.ts';

/** A rate over a shorter time is mostly noise. */
const shortestMs = 500;
/** An average over a longer time could hide an outage. */
const longestMs = 15_000;
const comparisonMs = 10_000;

/** Adds to the sample of a primary its rates since the sample before. There are none after a restart, a promotion or a failed attempt. */
export function withWork(
  before: Sample<PostgresReading> | undefined,
  after: Sample<PostgresReading>,
): Sample<PostgresReading> {
  if (!('value' in after)) return after;
  const {transactions, currentLsn: lsn, serverTime: time, startedAt} = after.value;
  if (transactions === undefined || lsn === undefined) return after;
  const old = current(before);
  const continues = old?.startedAt === startedAt && after.at - (before?.at ?? 0) <= longestMs;
  const work = nextWork(continues ? old.work : undefined, {...transactions, time, lsn});
  return {...after, value: {...after.value, work}};
}

function nextWork(work: PrimaryWorkload | undefined, now: CounterSample): PrimaryWorkload {
  const first: PrimaryWorkload = {last: now, compared: now, shares: [1, 1]};
  if (work === undefined) return first;
  const {last} = work;
  const apartMs = now.time - last.time;
  if (!(apartMs >= 0) || now.ended < last.ended || now.lsn < last.lsn) return first;
  if (apartMs < shortestMs) return work;
  const isDue = now.time - work.compared.time >= comparisonMs;
  const shares = isDue ? ([work.shares[1], commitShare(work.compared, now)] as const) : work.shares;
  const perSecond = (count: number) => Math.round((count / apartMs) * 100_000) / 100;
  const rates = {
    // Late statistics can spoil one comparison, but not two in a row.
    commits: perSecond((now.ended - last.ended) * Math.max(...shares)),
    // Somebody may have reset the statistics, or dropped a database.
    rollbacks: perSecond(Math.max(0, now.rollbacks - last.rollbacks)),
    walBytes: perSecond(Number(now.lsn - last.lsn)),
  };
  const {rollbackShares: [older, newer] = [0, 0]} = work;
  const rollbackShares = isDue ? ([newer, rollbackShare(work.compared, now)] as const) : ([older, newer] as const);
  const writing = now.ended > last.ended ? withWrite(work.writing, now.time) : work.writing;
  const [earlier, compared] = isDue ? [work.compared, now] : [work.earlier, work.compared];
  return {rates, last: now, compared, earlier, shares, rollbackShares, ...(writing && {writing})};
}

function withWrite(writing: PrimaryWorkload['writing'], time: number): PrimaryWorkload['writing'] {
  const {since = time, lastAt = time, longestPauseMs = 0} = writing ?? {};
  return {since, lastAt: time, longestPauseMs: Math.max(longestPauseMs, time - lastAt)};
}

function rollbackShare(from: CounterSample, to: CounterSample): number {
  return to.ended > from.ended ? Math.min(1, (to.rollbacks - from.rollbacks) / (to.ended - from.ended)) : 0;
}

/** Savepoints and rollbacks use transaction IDs too. If the statistics have clearly fewer commits than IDs, returns the commits for each ID. */
function commitShare(from: CounterSample, to: CounterSample): number {
  const [ended, commits] = [to.ended - from.ended, to.commits - from.commits];
  return commits >= 0 && commits < ended * 0.93 ? commits / ended : 1;
}
