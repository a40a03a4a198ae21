import {type BusyGroup, isWorking, mainWait} from './load-readings.ts';
import {keyOf, type LoadSample, youngSeconds} from './load-totals.ts';
import type {Slowdown, SlowTimes, StatementFlood, StatementLoad} from './node-load.ts';
import {meanWaits, type RecentLoad, slowMs, slowTimes} from './statement-loads.ts';
import {isKnown, type UsualLoad} from './usual-load.ts';

/** A slowdown shows in this many samples of the window. So a checkpoint or a short migration is none. */
const fewestSamples = 6;
/** This many slow statements have begun, in three or more samples. So a few forgotten transactions are none. */
const fewestArrivals = 5;
/** One long run of a usual statement may be a batch job. */
const fewestWorkers = 2;
/** A statement that has computed for this many seconds says as much as all those samples. */
const lastingSeconds = 5;

/** So many more sessions at work than usual may starve the others. */
const crowd = {sessions: 4, times: 3};

const sessions = (groups: readonly BusyGroup[]) => groups.reduce((sum, {count}) => sum + count, 0);

/** The figures of the whole node that a slowdown quotes. */
export type WriteTimes = {writeMs: number | undefined; usualWriteMs: number | undefined};

/** What else is known. `earlier` has the times of a slowdown that a pgaf has just seen, while the window is too short to tell. */
type OtherSigns = {isLossy: boolean; flood: StatementFlood | undefined; earlier: SlowTimes | undefined};

/** The slowdown that the window shows, if any. */
export function slowdownIn(
  {moments, tally: {server}, resentPart = 0}: RecentLoad,
  statements: readonly StatementLoad[],
  usual: UsualLoad,
  times: WriteTimes,
  {isLossy, flood, earlier}: OtherSigns,
): Slowdown | undefined {
  const slow = statements.filter(({isSlow}) => isSlow);
  const keys = new Set(slow.map(({key}) => key));
  const usualKeys = new Set(slow.flatMap(({key, usual: before}) => (before === undefined ? [] : key)));
  // A statement that is usually quick and still computes is slow, however few of them end. One that waits may only be forgotten.
  const works = (group: BusyGroup) => usualKeys.has(keyOf(group)) && isWorking(group);
  const slowIn = ({groups}: LoadSample) =>
    groups.filter(group => works(group) || (keys.has(keyOf(group)) && group.seconds < youngSeconds));
  const crowded = moments.filter(({groups}) => sessions(groups.filter(works)) >= fewestWorkers);
  const usualPoolMs = (1000 * usual.tally.server.poolSeconds) / Math.max(1, usual.tally.server.samples);
  const isQueued = ({pool}: LoadSample) => pool.seconds * 1000 >= Math.max(slowMs, slowTimes * usualPoolMs);
  const showing = moments.filter(moment => isQueued(moment) || slowIn(moment).length > 0);
  const arrivals = moments.map(
    moment =>
      (isQueued(moment) ? 1 : 0) +
      slowIn(moment).reduce(
        (sum, {count, seconds, isCommitting}) => sum + (seconds < 1 || isCommitting ? count : 0),
        0,
      ),
  );
  // A stray slow statement some samples earlier is not the beginning.
  const first = showing.findLast(
    (moment, index) => index === 0 || moments.indexOf(moment) - moments.indexOf(showing[index - 1] ?? moment) > 3,
  );
  // An overloaded machine gives few samples. They suffice if most of them show what is known to last.
  const areMost = (some: readonly LoadSample[]) => 2 * some.length > moments.length;
  const hasOldWork = crowded.some(({groups}) => groups.some(each => works(each) && each.seconds >= lastingSeconds));
  const isLasting =
    (hasOldWork && areMost(crowded)) ||
    (showing.length >= fewestSamples &&
      (crowded.length >= fewestSamples ||
        (arrivals.filter(count => count > 0).length >= 3 &&
          arrivals.reduce((sum, count) => sum + count) >= fewestArrivals)));
  const goesOn = areMost(moments.filter(moment => showing.includes(moment) || isCrowded(moment.groups, usual)));
  const measured = isLasting
    ? timesOf(slow, times, (1000 * server.poolSeconds) / server.samples)
    : goesOn
      ? earlier
      : undefined;
  if (measured === undefined && !isLossy && flood === undefined) return undefined;

  const queues = moments.filter(isQueued).map(({pool}) => ({wait: 'pool', count: pool.clients}) as const);
  const hasVictims = showing.length > 0 || measured === undefined;
  const victims = moments.flatMap(hasVictims ? slowIn : ({groups}) => groups.filter(isWorking));
  const wait = mainWait(meanWaits([...victims, ...queues], 1)) ?? 'other';
  // Whoever has a connection is ahead of the clients that wait for the pool.
  const roots = (wait === 'pool' ? moments.flatMap(({groups}) => groups) : victims).map(rootOf);
  const rootWait = mainWait(meanWaits(roots, 1)) ?? wait;
  const ofRoot = roots.filter(root => root.wait === rootWait);
  const throttled = server.throttledPeriods;
  return {
    since: (first ?? moments[0])?.at ?? 0,
    ...(measured ?? {of: flood === undefined ? 'packet' : 'read', ms: times.writeMs ?? 0, flood}),
    wait,
    rootWait,
    isOfCommit: sessions(ofRoot.filter(({isCommitting}) => isCommitting)) * 2 > sessions(ofRoot),
    walBytes: server.walBytes / server.samples,
    usualWalBytes: isKnown(usual) ? usual.tally.server.walBytes / usual.tally.server.samples : undefined,
    resentPart,
    isLossy,
    throttledPart: throttled < 4 ? 0 : throttled / Math.max(throttled, server.quotaPeriods),
    writeLagSeconds: server.writeLag / server.samples,
    flushLagSeconds: server.flushLag / server.samples,
  };
}

/** Sessions that wait for a lock wait for what its holder waits for. */
function rootOf(group: BusyGroup): BusyGroup {
  return group.holder === undefined ? group : {...group.holder, count: group.count};
}

/** The time of a write, unless reads show the slowdown much more clearly. */
function timesOf(slow: readonly StatementLoad[], {writeMs = 0, usualWriteMs}: WriteTimes, poolMs: number): SlowTimes {
  const [writes, reads] = [true, false].map(isWriting =>
    meanTimes(
      slow.filter(each => each.writes === isWriting),
      poolMs,
    ),
  );
  const isPlain = writeMs >= Math.max(slowMs, slowTimes * (usualWriteMs ?? 0));
  const usualMs = usualWriteMs ?? writes?.usualMs;
  // Writes that do not get out of the pool have no time of their own.
  const write =
    isPlain || writes === undefined
      ? {ms: Math.max(writeMs, poolMs), usualMs}
      : {...writes, usualMs: usualMs && Math.max(usualMs, writes.usualMs ?? 0)};
  if (reads !== undefined && (reads.ms > 4 * write.ms || write.ms < slowMs)) return {of: 'read', ...reads};
  return {of: writeMs > 0 || usualMs !== undefined || writes !== undefined ? 'write' : 'read', ...write};
}

function meanTimes(statements: readonly StatementLoad[], poolMs: number): Pick<Slowdown, 'ms' | 'usualMs'> | undefined {
  const calls = statements.reduce((sum, {now}) => sum + now.perSecond, 0);
  if (calls === 0) return undefined;
  const mean = (msOf: (each: StatementLoad) => number) =>
    statements.reduce((sum, each) => sum + msOf(each) * each.now.perSecond, 0) / calls;
  const hasUsual = statements.every(({usual}) => usual !== undefined);
  return {ms: poolMs + mean(({now}) => now.ms), usualMs: hasUsual ? mean(({usual}) => usual?.ms ?? 0) : undefined};
}

/** Whether far more sessions work than usual. */
export function isCrowded(groups: readonly BusyGroup[], usual: UsualLoad): boolean {
  const {busy, samples} = usual.tally.server;
  return isKnown(usual) && sessions(groups.filter(isWorking)) >= crowd.sessions + (crowd.times * busy) / samples;
}

/** Whether one sample looks like a slowdown, so that a command that reports once should take more. */
export function isSuspect({groups, pool}: LoadSample, statements: readonly StatementLoad[], known: UsualLoad): boolean {
  if (isCrowded(groups, known)) return true;
  const usualMs = new Map(statements.map(({key, usual}) => [key, usual?.ms]));
  const isLate = (group: BusyGroup) => {
    const usual = usualMs.get(keyOf(group));
    if (group.kind !== 'client' || (group.seconds >= youngSeconds && !isWorking(group))) return false;
    if (usual !== undefined) return 2000 * group.seconds >= Math.max(slowMs, slowTimes * usual);
    return group.writes && 1000 * group.seconds >= slowMs && (group.isCommitting || group.count >= 3);
  };
  return 1000 * pool.seconds >= slowMs || groups.some(isLate);
}
