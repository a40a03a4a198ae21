import type {PostgresReading} from '../servers/postgres-reading.ts';
import {formatClient} from '../sessions/session.ts';
import {type BusyGroup, type CountersReading, type PoolQueue, serverCounters} from './load-readings.ts';
import {
  keyOf,
  type LoadSample,
  type LoadTotals,
  noServerSums,
  noStatementSums,
  type StatementSums,
} from './load-totals.ts';
import type {Slowdown, StatementLoad, SuspectChange} from './node-load.ts';
import {changeCommand, isClusterUpkeep, massCommands} from './statement-text.ts';
import type {UsualLoad} from './usual-load.ts';

/** The growth of the counters between two readings. */
export type CounterInterval = {from: number; to: number; tally: LoadTotals; connected: readonly string[]};

/** The last minute of one node. It is too large for a snapshot, which gets the `NodeLoad` that follows from it. */
export type LoadMemory = {
  /** The start of the server, and whether it is a standby. Nothing but the changes lasts when one of them changes. */
  server?: {startedAt: number; inRecovery: boolean};
  moments: readonly LoadSample[];
  periods: readonly CounterInterval[];
  counters?: CountersReading & {at: number};
  changes: readonly SuspectChange[];
  /** The slowdown, and when the samples last showed it. */
  slowdown?: (Slowdown & {seenAt: number}) | undefined;
  stoppedSince?: number | undefined;
  /** Those of the last load. */
  statements: readonly StatementLoad[];
  /** The periods up to this time are a part of what is usual, or were left out of it. */
  learnedUntil: number;
};

export const emptyMemory: LoadMemory = {moments: [], periods: [], changes: [], statements: [], learnedUntil: 0};

const keptMs = 75_000;
export const changesMs = 3_600_000;
const mostChanges = 12;
/** Counters that are closer together say little. A command that reports once waits for the first period. */
const shortestPeriodMs = {first: 800, later: 1500};

export function withMoment(before: LoadMemory, reading: PostgresReading, pool: PoolQueue, at: number): LoadMemory {
  const {startedAt, inRecovery, work, replication, activity} = reading;
  const isSame = before.server?.startedAt === startedAt && before.server.inRecovery === inRecovery;
  const memory = isSame ? before : {...emptyMemory, server: {startedAt, inRecovery}, changes: before.changes};
  const standbys = replication.filter(({syncState}) => syncState === 'sync' || syncState === 'quorum');
  const [quickest] = standbys.toSorted((one, other) => (one.flushLagSeconds ?? 0) - (other.flushLagSeconds ?? 0));
  const moment: LoadSample = {
    at,
    groups: (activity?.busyGroups ?? []).map(group => withId(group, memory.counters?.texts)),
    commits: work?.rates?.commits ?? 0,
    walBytes: work?.rates?.walBytes ?? 0,
    lacksRates: work?.rates === undefined,
    pool,
    writeLag: quickest?.writeLagSeconds ?? 0,
    flushLag: quickest?.flushLagSeconds ?? 0,
    lags: new Map(replication.map(({applicationName, writeLagSeconds = 0}) => [applicationName, writeLagSeconds])),
  };
  // Commits that wait while no standby is connected are an outage. Its samples would look like a slowdown when it is over.
  const isOutage = standbys.length === 0 && moment.groups.some(({wait}) => wait === 'standby');
  const isRecent = (time: number) => !isOutage && time <= at && at - time < keptMs;
  return {
    ...memory,
    moments: [...memory.moments.filter(each => isRecent(each.at)), moment],
    periods: memory.periods.filter(({to}) => isRecent(to)),
    changes: withChanges(memory, maintenanceBegun(memory.moments, moment), at),
  };
}

/** Finds the query_id of a statement that has none by its text. */
function withId(group: BusyGroup, texts: ReadonlyMap<string, string> = new Map()): BusyGroup {
  const id = group.id || ([...texts].find(([, text]) => text === group.text)?.[0] ?? '');
  return {...group, id, ...(group.holder && {holder: withId(group.holder, texts)})};
}

/** A vacuum counts once it has been in two samples, because most take milliseconds. */
function maintenanceBegun(moments: readonly LoadSample[], {at, groups}: LoadSample): readonly SuspectChange[] {
  const seen = (group: BusyGroup) =>
    moments.filter(each => each.groups.some(other => other.kind === group.kind && keyOf(other) === keyOf(group)));
  return groups.flatMap((group): readonly SuspectChange[] => {
    if ((group.kind !== 'backup' && group.kind !== 'autovacuum') || seen(group).length !== 1) return [];
    const began = {at: at - 1000 * group.transactionSeconds};
    return [
      {
        ...began,
        ...(group.kind === 'backup' ? {words: 'a backup began'} : {words: 'a vacuum began', text: group.text}),
      },
    ];
  });
}

export function withChanges(
  {changes}: Pick<LoadMemory, 'changes'>,
  more: readonly SuspectChange[],
  at: number,
): readonly SuspectChange[] {
  const isSame = (change: SuspectChange) => (each: SuspectChange) =>
    each.words === change.words && each.text === change.text && change.at - each.at < 60_000;
  const news = more.filter((change, index) => ![...changes, ...more.slice(0, index)].some(isSame(change)));
  return news.length === 0
    ? changes
    : [...changes.filter(each => at - each.at < changesMs), ...news]
        .toSorted((one, other) => one.at - other.at)
        .slice(-mostChanges);
}

export function withCounters(memory: LoadMemory, reading: CountersReading, usual: UsualLoad, at: number): LoadMemory {
  const before = memory.counters;
  const counters = {...reading, at};
  if (before === undefined || at < before.at || at - before.at > keptMs || reading.time <= before.time)
    return {...memory, counters};
  if (at - before.at < shortestPeriodMs[memory.periods.length === 0 ? 'first' : 'later']) return memory;
  const tally = growthOf(before, reading, reading.time - before.time);
  const sampled = memory.moments.filter(each => each.at >= before.at).flatMap(({groups}) => groups);
  // Nothing says when in the period it happened.
  const found = changesIn(before, reading, tally, usual, sampled).map(change => ({
    ...change,
    at: (at + before.at) / 2,
  }));
  return {
    ...memory,
    counters,
    periods: [...memory.periods, {from: before.at, to: at, tally, connected: reading.clients}],
    changes: withChanges(memory, found, at),
  };
}

/** A statement whose counters are lower than before was reset or evicted, and counts from zero. */
function growthOf(before: CountersReading, after: CountersReading, seconds: number): LoadTotals {
  const server = {...noServerSums, seconds};
  for (const name of serverCounters) server[name] = Math.max(0, after.server[name] - before.server[name]);
  const statements = new Map<string, StatementSums>();
  for (const [id, now] of before.statements === undefined ? [] : (after.statements ?? [])) {
    const known = before.statements?.get(id);
    const then = known === undefined || known.calls > now.calls ? noStatementSums : known;
    if (now.calls === then.calls) continue;
    statements.set(id, {
      ...noStatementSums,
      seconds,
      calls: now.calls - then.calls,
      milliseconds: Math.max(0, now.milliseconds - then.milliseconds),
      blocks: Math.max(0, now.blocks - then.blocks),
      walBytes: Math.max(0, now.walBytes - then.walBytes),
    });
  }
  return {server, statements};
}

/** A DELETE writes this much WAL for about a thousand rows. */
const massWalBytes = 50_000;

/** pg_stat_statements knows only the role. A sample names the client, if it has caught the statement, and has seen nobody else run it. */
function sampledClient(groups: readonly BusyGroup[], id: string, text: string): string | undefined {
  const running = groups.filter(group => group.id === id || group.text === text);
  const [client, other] = new Set(running.map(formatClient));
  return other === undefined ? client : undefined;
}

/** pg_stat_statements counts a DROP INDEX like any other statement, so no catalog has to be compared. */
function changesIn(
  before: CountersReading,
  after: CountersReading,
  {statements}: LoadTotals,
  usual: UsualLoad,
  sampled: readonly BusyGroup[],
): readonly Omit<SuspectChange, 'at'>[] {
  const commands = [...statements].flatMap(([id, {calls, walBytes}]) => {
    const text = after.texts.get(id) ?? '';
    const isMass = walBytes / calls >= massWalBytes;
    const command = changeCommand(text) ?? massCommands.find(each => isMass && text.toUpperCase().startsWith(each));
    const isRoutine = (usual.tally.statements.get(id)?.calls ?? 0) > 10;
    const {role = '', isOfOwner = false} = after.statements?.get(id) ?? {};
    if (command === undefined || isRoutine || (isOfOwner && isClusterUpkeep(text))) return [];
    return [{words: `${sampledClient(sampled, id, text) ?? role} ran ${command}`, command, text}];
  });
  return [
    ...(after.reloadedAt === before.reloadedAt ? [] : [{words: 'the settings were reloaded'}]),
    ...commands.slice(-4),
  ];
}
