import {current, type Sample} from '../../sample.ts';
import type {PostgresReading} from '../../servers/postgres-reading.ts';

/** Two readings that are more than this many milliseconds apart are not compared. */
const furthestApart = 5000;

/**
 * Adds to a sample how long commits have waited without an acknowledgement, and when each synchronous standby last sent one. The primary shows a
 * cut-off standby as streaming for wal_sender_timeout (30 s), so only a flush position that stands still reveals the cut. The times of both samples
 * come from the local clock.
 */
export function withCommitStall(
  before: Sample<PostgresReading> | undefined,
  after: Sample<PostgresReading>,
): Sample<PostgresReading> {
  const [old, now] = [current(before), current(after)];
  if (now === undefined) return after;
  const apart = before === undefined ? Number.POSITIVE_INFINITY : after.at - before.at;
  const comparable = old !== undefined && apart >= 0 && apart <= furthestApart;
  const stands = comparable && standsStill(old, now);
  const seconds = stands ? (old.commitsStalledSeconds ?? 0) + apart / 1000 : 0;
  const flushedAgoSeconds = comparable ? flushedAgo(old, now, apart / 1000) : new Map<string, number>();
  const owedSeconds = comparable ? owed(old, now, apart / 1000) : new Map<string, number>();
  return {...after, value: {...now, commitsStalledSeconds: seconds, flushedAgoSeconds, owedSeconds}};
}

function standsStill(old: PostgresReading, now: PostgresReading): boolean {
  if (old.waitingForSyncRep === 0 || now.waitingForSyncRep === 0 || now.inRecovery || waitsForReplay(now)) return false;
  const [then, since] = [acknowledged(old), acknowledged(now)];
  // A standby that has connected again has acknowledged nothing new, unless it has all that was waiting.
  const isBehind = (position: bigint) => old.flushLsn !== undefined && position < old.flushLsn;
  return [...since].every(([name, position]) => (then.has(name) ? then.get(name) === position : isBehind(position)));
}

/** Whether every standby has stored all WAL, and none has replayed it. Commits wait for that with synchronous_commit = remote_apply. */
export function waitsForReplay({replication}: PostgresReading): boolean {
  return replication.length > 0 && replication.every(row => row.flushLagBytes === 0 && (row.replayLagBytes ?? 0) > 0);
}

/** Seconds since each standby's flush position last advanced. An advancing position proves that an otherwise silent standby is alive. */
function flushedAgo(old: PostgresReading, now: PostgresReading, apart: number): ReadonlyMap<string, number> {
  const before = acknowledged(old);
  const ages = new Map<string, number>();
  for (const [name, position] of acknowledged(now)) {
    const last = before.get(name);
    const age = old.flushedAgoSeconds?.get(name);
    if (last !== undefined && position > last) ages.set(name, 0);
    else if (age !== undefined) ages.set(name, age + apart);
  }
  return ages;
}

/** For how many seconds each standby has had WAL to flush without advancing. A standby that has flushed everything is left out. */
function owed(old: PostgresReading, now: PostgresReading, apart: number): ReadonlyMap<string, number> {
  const before = acknowledged(old);
  const ages = new Map<string, number>();
  for (const [name, position] of acknowledged(now)) {
    const stands = before.get(name) === position && old.currentLsn !== undefined && position < old.currentLsn;
    if (stands) ages.set(name, (old.owedSeconds?.get(name) ?? 0) + apart);
  }
  return ages;
}

/** How far each synchronous standby has flushed. */
function acknowledged(reading: PostgresReading): ReadonlyMap<string, bigint> {
  const positions = new Map<string, bigint>();
  for (const row of reading.replication) {
    const counts = ['sync', 'quorum', 'potential'].includes(row.syncState) && row.flushLagBytes !== undefined;
    if (!counts || reading.currentLsn === undefined) continue;
    positions.set(row.applicationName, reading.currentLsn - BigInt(Math.round(row.flushLagBytes ?? 0)));
  }
  return positions;
}
