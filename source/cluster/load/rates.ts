import type {CountersReading} from './load-readings.ts';
import type {LoadTotals} from './load-totals.ts';
import type {StatementFlood, StatementLoad, StatementRates} from './node-load.ts';
import type {RecentLoad} from './statement-loads.ts';
import {isFraming, isWrite} from './statement-text.ts';
import {isKnown, type UsualLoad} from './usual-load.ts';

/** Undefined without pg_stat_statements, and until its counters have been read twice. */
export function ratesOf(
  {server: {seconds}, statements}: LoadTotals,
  counters: CountersReading | undefined,
): StatementRates | undefined {
  if (seconds === 0 || counters?.statements === undefined) return undefined;
  let [reads, writes] = [0, 0];
  for (const [key, {calls}] of statements) {
    const text = counters.texts.get(key) ?? '';
    if (counters.statements.get(key)?.isOfOwner || isFraming(text) || /^(?:commit|end|rollback)\b/i.test(text))
      continue;
    if (isWrite(text)) writes += calls;
    else reads += calls;
  }
  const perSecond = (calls: number) => Number((calls / seconds).toPrecision(2));
  return {reads: perSecond(reads), writes: perSecond(writes), seconds: Math.round(seconds)};
}

export function commitsIn({moments}: RecentLoad): number | undefined {
  const rated = moments.filter(({lacksRates}) => lacksRates !== true);
  const sum = rated.reduce((total, {commits}) => total + commits, 0);
  return rated.length === 0 ? undefined : Number((sum / rated.length).toPrecision(2));
}

/** An application that commits in this part of all seconds does not pause by chance. A vacuum alone stays below `idle` commits a second. */
const steady = {part: 0.7, idle: 0.5};

/** Whether the commits of a steady application have stopped. */
export function hasSteadyWorkStopped(window: RecentLoad, usual: UsualLoad): boolean {
  const {samples, writingSamples, commits} = usual.tally.server;
  const idle = Math.min(steady.idle, commits / samples / 10);
  return isKnown(usual) && writingSamples >= steady.part * samples && (commitsIn(window) ?? 1) <= idle;
}

/** A flood has this many statements in a second, and this many times as many as usual. */
const flooding = {perSecond: 100, times: 5};
/** The commits are those of this many samples. */
const floodSamples = 6;

/** The statement that has multiplied the calls of the application. That alone may be a busy morning. */
export function multipliedIn(
  {tally, counters}: RecentLoad,
  statements: readonly StatementLoad[],
  usual: UsualLoad,
): StatementLoad | undefined {
  const [now, before] = [ratesOf(tally, counters), isKnown(usual) ? ratesOf(usual.tally, counters) : undefined];
  if (now === undefined || before === undefined) return undefined;
  const calls = now.reads + now.writes;
  if (calls < Math.max(flooding.perSecond, flooding.times * (before.reads + before.writes))) return undefined;
  const [most] = statements
    .filter(({kind, change, isOfNewClient}) => kind === 'client' && change !== undefined && !isOfNewClient)
    .toSorted((one, other) => other.now.perSecond - one.now.perSecond);
  return most !== undefined && most.now.perSecond >= calls / 5 ? most : undefined;
}

/** Whether the application gets much less done while it sends `multiplied`. */
export function floodIn(
  {moments}: RecentLoad,
  multiplied: StatementLoad | undefined,
  usual: UsualLoad,
): StatementFlood | undefined {
  // The first sample of a server has no rate.
  if (multiplied === undefined || moments.length <= floodSamples) return undefined;
  const commits = moments.slice(-floodSamples).reduce((sum, moment) => sum + moment.commits, 0) / floodSamples;
  const usualCommits = usual.tally.server.commits / usual.tally.server.samples;
  return usualCommits >= 2 && commits < usualCommits / 2 ? {key: multiplied.key, commits, usualCommits} : undefined;
}
