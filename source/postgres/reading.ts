import {parseLsn} from '../cluster/lsn.ts';
import {parseClusterNote} from '../cluster/readings/notes/cluster-note.ts';
import {parseSilence} from '../cluster/readings/notes/silence.ts';
import type {ServerActivity} from '../cluster/readings/postgres/server-readings.ts';
import {maskPasswords} from '../cluster/secrets/mask-passwords.ts';
import type {PostgresReading, ReplicationRow, ReplicationSlot} from '../cluster/servers/postgres-reading.ts';
import {type JsonObject, number, parseJsonObject, record, text} from '../text/json.ts';
import {parseBusyGroups} from './load/busy-query.ts';
import {answerMark} from './reading-query.ts';

/** Parses the request number and the reading from a line of psql's output. Returns undefined for any other line. */
export function parseAnswer(line: string): {request: number; reading: PostgresReading} | undefined {
  const match = /^(\S+) (\d+) (\{.*\})$/.exec(line);
  if (match === null || match[1] !== answerMark) return undefined;
  const row = parseJsonObject(match[3] ?? '');
  return row === undefined ? undefined : {request: Number(match[2]), reading: parseReading(row)};
}

function parseReading(row: JsonObject): PostgresReading {
  const receiver = record(row.receiver);
  const receiverSilentSeconds = number(receiver.silent);
  const openedAt = number(row.opened_at);
  const user = text(row.user);
  const note = parseClusterNote(text(row.note));
  const silence = parseSilence(text(row.silence));
  const replication = Array.isArray(row.replication) ? row.replication : [];
  const counters = record(row.transactions);
  const [ended, commits = 0, rollbacks = 0] = [counters.ended, counters.commits, counters.rollbacks].map(number);
  const slots = Array.isArray(row.slots) ? row.slots : [];
  return {
    inRecovery: row.in_recovery === true,
    ...(user !== undefined && {user}),
    readOnly: row.read_only === 'on',
    timeline: number(row.timeline) ?? 0,
    systemIdentifier: text(row.system_identifier),
    currentLsn: parseLsn(text(row.current_lsn)),
    flushLsn: parseLsn(text(row.flush_lsn)),
    receiveLsn: parseLsn(text(row.receive_lsn)),
    replayLsn: parseLsn(text(row.replay_lsn)),
    replayAgeSeconds: number(row.replay_age),
    replayPaused: row.replay_paused === true,
    receiverStatus: text(receiver.status),
    receiverHost: text(receiver.host),
    ...(receiverSilentSeconds === undefined ? {} : {receiverSilentSeconds}),
    synchronousStandbyNames: text(row.synchronous_standby_names) ?? '',
    ...(note && {note}),
    ...(silence && {silence}),
    replication: replication.map(standby => parseStandby(record(standby))),
    slots: slots.map(slot => parseSlot(record(slot))),
    waitingForSyncRep: number(row.waiting_for_sync_rep) ?? 0,
    activity: parseActivity(row),
    ...(ended === undefined ? {} : {transactions: {ended, commits, rollbacks}}),
    ...(openedAt === undefined ? {} : {openedAt}),
    serverTime: number(row.server_time) ?? Number.NaN,
    startedAt: number(row.started_at) ?? Number.NaN,
  };
}

function parseActivity(row: JsonObject): ServerActivity {
  const [copied, failure] = [record(row.copied), record(row.archive_failure)];
  const [sentBytes, totalBytes] = [number(copied.sent), number(copied.total)];
  const [used, allowed] = [number(row.connections), number(row.most_connections)];
  const [count, longestSeconds] = [number(row.lock_waits) ?? 0, number(row.longest_lock_wait)];
  const [wal, agoSeconds] = [text(failure.wal), number(failure.ago)];
  return {
    oldestTransactionSeconds: number(row.oldest_transaction),
    baseBackups: number(row.base_backups) ?? 0,
    ...(Array.isArray(row.busy) && {busyGroups: parseBusyGroups(row.busy)}),
    ...(sentBytes === undefined || totalBytes === undefined ? {} : {copied: {sentBytes, totalBytes}}),
    ...(used === undefined || allowed === undefined ? {} : {connections: {used, allowed}}),
    ...(count === 0 || longestSeconds === undefined
      ? {}
      : {lockWaits: {count, longestSeconds, writers: number(row.waiting_writers) ?? 0}}),
    ...(wal === undefined || agoSeconds === undefined
      ? {}
      : {archiveFailure: {wal, agoSeconds, sinceSuccessSeconds: number(failure.since_success)}}),
  };
}

function parseStandby(row: JsonObject): ReplicationRow {
  const applicationName = maskPasswords(text(row.application_name) ?? '');
  const connectedAt = number(row.connected_at);
  return {
    applicationName,
    ...(connectedAt === undefined ? {} : {connectedAt}),
    clientAddress: text(row.client_address),
    nodeId: nodeIdIn(applicationName),
    state: text(row.state) ?? 'unknown',
    syncState: text(row.sync_state) ?? 'unknown',
    sentLagBytes: bytes(row.sent_lag),
    writeLagBytes: bytes(row.write_lag),
    flushLagBytes: bytes(row.flush_lag),
    replayLagBytes: bytes(row.replay_lag),
    writeLagSeconds: number(row.write_seconds),
    flushLagSeconds: number(row.flush_seconds),
    replayLagSeconds: number(row.replay_seconds),
  };
}

function parseSlot(row: JsonObject): ReplicationSlot {
  const name = text(row.name) ?? '';
  const [type, plugin, database, walStatus] = [row.type, row.plugin, row.database, row.wal_status].map(text);
  return {
    name,
    nodeId: nodeIdIn(name),
    active: row.active === true,
    retainedBytes: bytes(row.retained),
    ...(type === 'physical' || type === 'logical' ? {type} : {}),
    ...(plugin === undefined ? {} : {plugin}),
    ...(database === undefined ? {} : {database}),
    ...(walStatus === undefined ? {} : {walStatus}),
  };
}

/** Extracts the node id from the name of a standby's connection or slot, which pg_auto_failover names after that id. */
function nodeIdIn(name: string): number | undefined {
  const id = /^pgautofailover_standby_(\d+)$/.exec(name)?.[1];
  return id === undefined ? undefined : Number(id);
}

/** A lag in bytes, never negative. A standby's position may be newer than the primary's position in the same row. */
function bytes(value: unknown): number | undefined {
  const lag = number(value);
  return lag === undefined ? undefined : Math.max(0, lag);
}
