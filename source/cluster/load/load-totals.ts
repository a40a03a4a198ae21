import {type BusyGroup, type PoolQueue, serverCounters} from './load-readings.ts';

/** One sample of a server. `commits` and `walBytes` are its rates, and the lags are those of its synchronous standbys, in seconds. */
export type LoadSample = {
  at: number;
  groups: readonly BusyGroup[];
  commits: number;
  walBytes: number;
  /** The first samples of a server have none. */
  lacksRates?: boolean;
  pool: PoolQueue;
  writeLag: number;
  flushLag: number;
  /** The write lag of each standby, by its name. */
  lags: ReadonlyMap<string, number>;
};

export const serverSums = [
  ...(['samples', 'busy', 'commits', 'walBytes', 'poolSeconds', 'writeLag', 'flushLag'] as const),
  /** The samples that had a commit. */
  'writingSamples',
  /** The time that the counters cover. */
  'seconds',
  ...serverCounters,
] as const;

/**
 * A sighting is one session in one sample. `busy` counts all of them. `sightings` counts those of statements that began in the last seconds, and `writing`
 * those of them that write. Each of the two has the sum of its ages. The others are the counters of pg_stat_statements.
 */
export const statementSums = [
  ...(['busy', 'sightings', 'ageSeconds', 'writing', 'writingSeconds'] as const),
  ...(['calls', 'milliseconds', 'blocks', 'walBytes'] as const),
  /** The length of the periods in which it has run. */
  'seconds',
] as const;

export type ServerSums = Record<(typeof serverSums)[number], number>;
export type StatementSums = Record<(typeof statementSums)[number], number>;

/** The sums over some time of a server. The present and what is usual are both tallies, so that they are measured in the same way. */
export type LoadTotals = {server: ServerSums; statements: ReadonlyMap<string, StatementSums>};

export const noServerSums: ServerSums = {
  samples: 0,
  busy: 0,
  commits: 0,
  walBytes: 0,
  poolSeconds: 0,
  writeLag: 0,
  flushLag: 0,
  writingSamples: 0,
  seconds: 0,
  activeMs: 0,
  transactions: 0,
  segments: 0,
  resentSegments: 0,
  quotaPeriods: 0,
  throttledPeriods: 0,
};
export const noStatementSums: StatementSums = {
  busy: 0,
  sightings: 0,
  ageSeconds: 0,
  writing: 0,
  writingSeconds: 0,
  calls: 0,
  milliseconds: 0,
  blocks: 0,
  walBytes: 0,
  seconds: 0,
};

/** An older statement is stuck or a batch job. Other findings report that, and it says nothing about the time of the others. */
export const youngSeconds = 12;

/** A statement without a query_id is known by its text. */
export function keyOf({id, text}: Pick<BusyGroup, 'id' | 'text'>): string {
  return id || text;
}

export function totalsOf({groups, commits, walBytes, pool, writeLag, flushLag}: LoadSample): LoadTotals {
  const statements = new Map<string, StatementSums>();
  let busy = 0;
  for (const group of groups) {
    const {count, seconds, transactionSeconds} = group;
    const young = seconds < youngSeconds ? count : 0;
    const writing = group.writes && transactionSeconds < youngSeconds ? count : 0;
    const sums = {...(statements.get(keyOf(group)) ?? noStatementSums)};
    sums.busy += count;
    sums.sightings += young;
    sums.ageSeconds += young * seconds;
    sums.writing += writing;
    sums.writingSeconds += writing * transactionSeconds;
    statements.set(keyOf(group), sums);
    busy += count;
  }
  const server = {...noServerSums, samples: 1, busy, commits, walBytes, poolSeconds: pool.seconds, writeLag, flushLag};
  return {server: {...server, writingSamples: Math.sign(commits)}, statements};
}

/** Adds up tallies. The first one counts with `firstWeight`. */
export function sumOf(tallies: readonly LoadTotals[], firstWeight = 1): LoadTotals {
  const server = {...noServerSums};
  const statements = new Map<string, StatementSums>();
  for (const [index, tally] of tallies.entries()) {
    const weight = index === 0 ? firstWeight : 1;
    for (const name of serverSums) server[name] += tally.server[name] * weight;
    for (const [key, sums] of tally.statements) {
      const total = statements.getOrInsert(key, {...noStatementSums});
      for (const name of statementSums) total[name] += sums[name] * weight;
    }
  }
  return {server, statements};
}

/**
 * Little's law: the sessions under way, divided by their rate, give the time of each. A sample meets a statement in its middle on average, so twice
 * the mean age is that time too. The first is too high when the rate is old, and the second when a few take long. So the lower one counts.
 */
function sampledMs(sightings: number, ageSeconds: number, samples: number, perSecond: number): number {
  if (sightings === 0) return 0;
  return 1000 * Math.min((2 * ageSeconds) / sightings, sightings / samples / perSecond);
}

/** What a statement does. `ms` is the time of one call, with its waits and its commit. `blocks` and `walBytes` are those of one call. */
export type StatementUsage = {busy: number; perSecond: number; ms: number; blocks: number; walBytes: number};

export function usageOf({server: {samples, seconds}}: LoadTotals, sums: StatementSums): StatementUsage {
  const {calls, sightings, ageSeconds} = sums;
  const perCall = (total: number) => (calls === 0 ? 0 : total / calls);
  const perSecond = seconds === 0 ? 0 : calls / seconds;
  const sampled = sampledMs(sightings, ageSeconds, samples, perSecond);
  return {
    busy: Math.max(samples === 0 ? 0 : sums.busy / samples, seconds === 0 ? 0 : sums.milliseconds / 1000 / seconds),
    // Without counters, Little's law gives the rate.
    perSecond: calls > 0 || ageSeconds === 0 ? perSecond : sightings / samples / (sampled / 1000),
    ms: Math.max(perCall(sums.milliseconds), sampled),
    blocks: perCall(sums.blocks),
    walBytes: perCall(sums.walBytes),
  };
}

/** The time of a transaction that writes, with its wait for a pool. It leaves out the statements of a batch job. Undefined while nothing is written. */
export function writeMsOf({server, statements}: LoadTotals, isBatch: (key: string) => boolean): number | undefined {
  const {samples, seconds, commits, activeMs, transactions} = server;
  if (commits === 0) return undefined;
  let [writing, writingSeconds, executionMs, ownMs] = [0, 0, 0, activeMs];
  for (const [key, sums] of statements) {
    if (isBatch(key)) {
      ownMs -= sums.milliseconds;
      continue;
    }
    writing += sums.writing;
    writingSeconds += sums.writingSeconds;
    if (sums.walBytes > 0) executionMs += sums.milliseconds;
  }
  const executed = seconds === 0 ? 0 : executionMs / ((seconds * commits) / samples);
  const sampled = writing === 0 ? executed : sampledMs(writing, writingSeconds, samples, commits / samples);
  // Samples seldom meet a quick write. The counters are exact, but include reads. They count if the samples allow their figure.
  const counted = transactions === 0 || ownMs <= 0 ? undefined : ownMs / transactions;
  const expected = ((counted ?? 0) / 1000) * commits;
  const fits = counted !== undefined && Math.abs(expected - writing) <= 2 * Math.sqrt(writing) + 4;
  return (fits && writing < 4 ? counted : sampled) + (1000 * server.poolSeconds) / samples;
}
