import {changesMs, type LoadMemory, withChanges} from './load-memory.ts';
import {sumOfWaits} from './load-readings.ts';
import {sumOf, totalsOf, usageOf, writeMsOf} from './load-totals.ts';
import type {NodeLoad, StatementLoad} from './node-load.ts';
import {losesPackets, type PeerRetransmissions, resentPartOf} from './packet-loss.ts';
import {commitsIn, floodIn, hasSteadyWorkStopped, multipliedIn, ratesOf} from './rates.ts';
import {isCrowded, isSuspect, slowdownIn} from './slowdown.ts';
import {clientName, meanWaits, type RecentLoad, slowMs, statementLoads} from './statement-loads.ts';
import {stoppedWrites} from './stopped-writes.ts';
import {isKnown, type UsualLoad, withLearned} from './usual-load.ts';

/** The present is the last 12 samples. A resting `pgaf serve` needs 36 s for them. */
const [windowSamples, longestWindowMs] = [12, 40_000];
const enoughSamples = 10;
/** A slowdown is over when no window has shown it for this long. */
const lingersMs = 6000;
/** A time counts as usual only this much later. By then a slowdown that began in it is known. */
const quarantineMs = 12_000;
/** A server that has been slow for this long has a new usual speed. */
const habitMs = 6 * 3_600_000;
/** A stop of the application is not learned for this long. After that, it is taken for a night. */
const stopMs = 900_000;
/** A time with far more work than usual counts this little. Otherwise a load that starves the others bit by bit would be usual before it is noticed. */
const crowdedWeight = 0.05;
/** Another pgaf's slowdown is the same one if it has seen it this recently. */
const adoptedMs = 90_000;
/** Its measure of lost packets counts for this long. */
const borrowedMs = 40_000;
const mostStatements = 30;

export type LoadAssessment = {memory: LoadMemory; usual: UsualLoad; load: NodeLoad};

/** Compares the newest samples of a node with what is usual, and learns from the older ones. */
export function assessLoad(
  before: LoadMemory,
  known: UsualLoad,
  at: number,
  elsewhere: PeerRetransmissions = {parts: [], isWhole: true},
): LoadAssessment {
  const {usual, learnedUntil} = learned(before, known, at);
  const startedAt = Math.round(before.server?.startedAt ?? 0);
  // The next primary shares what is usual, but not the slowdown of this one.
  const other =
    usual.slowdown?.startedAt === startedAt && at - usual.slowdown.seenAt < adoptedMs ? usual.slowdown : undefined;
  const own = windowOf(before, at);
  // Over a lossy network, a pgaf that has just started needs long for its first counters.
  const isBorrowed = own.resentPart === undefined && other?.isLossy === true && at - other.seenAt < borrowedMs;
  const window = isBorrowed ? {...own, resentPart: other.resentPart} : own;
  const {moments, tally} = window;
  const statements = statementLoads(window, usual);
  const batches = new Set(statements.filter(isBatch).map(({key}) => key));
  const writeMs = writeMsOf(tally, key => batches.has(key));
  const usualWriteMs = isKnown(usual) ? writeMsOf(usual.tally, key => isUsualBatch(usual, key)) : undefined;
  // If no sample has met a commit, the time lacks the wait for disk and standby. It is then under 1 ms, and far below the usual one.
  const lacksCommit = (writeMs ?? 0) < Math.min(1, (usualWriteMs ?? 0) / 4);
  const times = {writeMs: lacksCommit ? undefined : writeMs, usualWriteMs};
  const lingering =
    before.slowdown !== undefined && at - before.slowdown.seenAt < lingersMs ? before.slowdown : undefined;
  const isLossy = losesPackets(window, elsewhere, (lingering ?? other)?.isLossy === true);
  const multiplied = multipliedIn(window, statements, usual);
  const isComplete = moments.length >= enoughSamples && tally.server.seconds > 0;
  const seen = slowdownIn(window, statements, usual, times, {
    isLossy,
    flood: floodIn(window, multiplied, usual),
    earlier: isComplete ? undefined : other?.times,
  });
  const slowdown = seen === undefined ? lingering : {...seen, since: (lingering ?? other ?? seen).since, seenAt: at};
  const ofOthers = [...(other?.changes ?? []), ...(usual.changes ?? [])].filter(each => at - each.at < changesMs);
  const earlier = withChanges(before, ofOthers, at);
  const arrivals = statements
    .filter(each => each.isOfNewClient && weight(each) >= 0.1)
    .map(each => ({
      at: at - 1000 * (each.session?.seconds ?? 0),
      words: `the new client ${clientName(each)} began to work`,
    }))
    .filter(({words}, index, all) => ![...earlier, ...all.slice(0, index)].some(each => each.words === words));
  const changes = withChanges({changes: earlier}, arrivals, at);
  const newest = moments.at(-1);
  // The cause of a slowdown that is ending is in the samples before. Their sessions may be gone.
  const listed =
    seen === undefined && lingering !== undefined
      ? before.statements.map(each => ({...each, session: undefined}))
      : statements.toSorted((one, next) => weight(next) - weight(one)).slice(0, mostStatements);
  const stoppedSince = hasSteadyWorkStopped(window, usual) ? (before.stoppedSince ?? moments[0]?.at) : undefined;
  const load: NodeLoad = {
    latest: sumOfWaits([meanWaits(newest?.groups ?? [], 1), {pool: newest?.pool.clients ?? 0}]),
    busy: tally.server.busy / Math.max(1, moments.length),
    usualBusy: isKnown(usual) ? usual.tally.server.busy / usual.tally.server.samples : undefined,
    commits: commitsIn(window),
    stoppedSince,
    commitSeconds: Math.round((at - (moments[0]?.at ?? at)) / 1000),
    usualRoles: isKnown(usual) ? rolesOf(usual, window) : undefined,
    usualCommits: isKnown(usual)
      ? Number((usual.tally.server.commits / usual.tally.server.samples).toPrecision(2))
      : undefined,
    rates: ratesOf(tally, window.counters),
    usualRates: isKnown(usual) ? ratesOf(usual.tally, window.counters) : undefined,
    ...times,
    resentPart: window.resentPart,
    cores: before.counters?.cores,
    hasCounters: before.counters && before.counters.statements !== undefined,
    statements: listed,
    stopped: stoppedWrites(window, usual),
    slowdown,
    isComplete,
    isSuspect: (other ?? multiplied) !== undefined || (newest !== undefined && isSuspect(newest, statements, usual)),
    changes,
  };
  const isOver = before.slowdown !== undefined && slowdown === undefined;
  const noted = !isBorrowed &&
    seen &&
    slowdown && {
      startedAt,
      since: slowdown.since,
      seenAt: at,
      isLossy,
      resentPart: seen.resentPart,
      changes,
      times: seen.of === 'packet' || seen.flood ? undefined : {of: seen.of, ms: seen.ms, usualMs: seen.usualMs},
    };
  const {slowdown: _over, ...calm} = usual;
  const next = noted ? {...usual, slowdown: noted} : isOver ? calm : usual;
  const hasNews = (changes.at(-1)?.at ?? 0) > (usual.changes?.at(-1)?.at ?? 0);
  return {
    memory: {...before, slowdown, stoppedSince, statements: listed, changes, learnedUntil},
    usual: hasNews ? {...next, changes} : next,
    load,
  };
}

/** The load of a statement. A lock is charged to its holder, and a little of it keeps the victims above the idle statements. */
export function weight({now, waits, blocking}: StatementLoad): number {
  return now.busy - (waits.lock ?? 0) * 0.99 + blocking;
}

/** A client that connects for each request is seldom seen, but its statements are counted. */
function rolesOf({clients, tally}: UsualLoad, {counters}: RecentLoad): readonly string[] {
  const counted = [...tally.statements.keys()].flatMap(key => counters?.statements?.get(key) ?? []);
  return [
    ...new Set([
      ...clients.map(name => name.replace(/ \(.*/s, '')),
      ...counted.flatMap(({role, isOfOwner}) => (isOfOwner ? [] : role)),
    ]),
  ];
}

/** A statement that takes long, as it always does or because it is new. */
function isBatch({now, isSlow, change}: StatementLoad): boolean {
  return now.ms >= slowMs && !isSlow && change?.kind !== 'waits';
}

function isUsualBatch({tally}: UsualLoad, key: string): boolean {
  const sums = tally.statements.get(key);
  if (sums === undefined || sums.writing === 0) return false;
  const {ms, perSecond} = usageOf(tally, sums);
  return ms >= slowMs && perSecond < tally.server.commits / tally.server.samples / 2;
}

function windowOf({moments: all, periods, counters}: LoadMemory, at: number): RecentLoad {
  const moments = all.slice(-windowSamples).filter(moment => at - moment.at < longestWindowMs);
  const start = moments[0]?.at ?? at;
  // The newest period counts in any case, because a server with many statements has its counters read seldom.
  const recent = periods.filter(({from, to}, index) => (from + to) / 2 >= start || index === periods.length - 1);
  const tallies = recent.map(({tally}) => tally);
  return {moments, counters, tally: sumOf([...moments.map(totalsOf), ...tallies]), resentPart: resentPartOf(tallies)};
}

function learned(memory: LoadMemory, known: UsualLoad, at: number): {usual: UsualLoad; learnedUntil: number} {
  const {periods, moments, slowdown, stoppedSince = at} = memory;
  const due = periods.filter(({to}) => to > memory.learnedUntil && at - to >= quarantineMs);
  const isHabit = slowdown === undefined || at - slowdown.since > habitMs;
  const usual = due
    .filter(({to}) => isHabit || to < slowdown.since - 1000)
    .filter(({to}) => to <= stoppedSince || to > stoppedSince + stopMs)
    .reduce((sum, {from, to, tally, connected}) => {
      const samples = moments.filter(moment => moment.at > from && moment.at <= to);
      // A pool shows the name of its client only while that one is busy.
      const clients = [...samples.flatMap(({groups}) => groups.map(clientName)), ...connected];
      const period = sumOf([tally, ...samples.map(totalsOf)]);
      const isOverloaded = samples.filter(({groups}) => isCrowded(groups, sum)).length > samples.length / 3;
      return withLearned(sum, isOverloaded ? sumOf([period], crowdedWeight) : period, clients);
    }, known);
  // The periods at the end of a slowdown leave the quarantine only after it.
  const until = slowdown !== undefined && !isHabit && at - slowdown.since > 2 * quarantineMs ? slowdown.seenAt : 0;
  return {usual, learnedUntil: Math.max(until, due.at(-1)?.to ?? memory.learnedUntil)};
}
