import {
  type BlockingTransaction,
  barrierKinds,
  type ClientsReading,
  type ConnectedPool,
  type LoginRestriction,
  type SlowWrites,
  type WraparoundCounter,
} from '../../cluster/application/clients-reading.ts';
import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {BlamedSession, ClientSessions} from '../../cluster/sessions/blamed-session.ts';
import {kindOf} from '../../cluster/sessions/session.ts';
import {type JsonObject, number, record, records, text, texts} from '../../text/json.ts';
import {parseLog, parseParty, unescaped} from './parse-log.ts';

/** Parses the answers of the queries about clients. Empty fields are left out, because a recording stores every reading. */
export function parseClients(row: JsonObject): ClientsReading {
  const sessions = records(row.sessions).map(each => ({
    role: text(each.role) ?? '',
    database: text(each.database) ?? '',
    address: text(each.address) ?? '',
    ...(text(each.application) && {application: maskPasswords(text(each.application) ?? '')}),
    count: number(each.count) ?? 0,
    newestSeconds: number(each.newest) ?? 0,
    ...(each.tunnel === true && {isTunnel: true}),
  }));
  const askingPools = records(row.pools).map(parsePool);
  const addressesOf = (rows: readonly JsonObject[]) => [...new Set(rows.flatMap(({address}) => text(address) ?? []))];
  const routers = addressesOf(records(row.routers));
  const applicationRouters = addressesOf(records(row.routers).filter(({application}) => application === true));
  const barriers = records(row.barriers).flatMap(parseBarrier);
  const counters = records(row.counters).map(parseCounter);
  const {messages, errors, rareErrors} = parseLog(record(row.log));
  const outcomes = text(row.outcomes);
  const blocker = parseBlocker(record(row.blocker));
  const [oldest, replayBlocker] = [row.oldest, row.replay_blocker].map(each => parseBlamedSession(record(each)));
  const slowWrites = parseSlowWrites(record(row.slow_writes));
  const temporary = parseTemporary(record(row.temporary));
  const crowd = parseCrowd(record(row.crowd));
  const [prepared, unarchived] = [record(row.prepared), record(row.unarchived)];
  const [seconds, oldestSeconds] = [number(prepared.age), number(unarchived.age)];
  const archiver = (['waits', 'unset'] as const).find(each => each === unarchived.archiver);
  const recoveryTarget = (['reached', 'none'] as const).find(each => each === row.target);
  return {
    only: parseParty(record(row.only)),
    ...(sessions.length === 0 ? {} : {sessions}),
    ...(askingPools.length === 0 ? {} : {pools: askingPools.map(({address}) => address), askingPools}),
    ...(routers.length === 0 ? {} : {routers}),
    ...(applicationRouters.length === 0 ? {} : {applicationRouters}),
    ...(barriers.length === 0 ? {} : {barriers}),
    ...(counters.length === 0 ? {} : {counters}),
    ...(messages.length === 0 ? {} : {messages}),
    ...(errors.length === 0 ? {} : {errors}),
    ...(rareErrors.length === 0 ? {} : {rareErrors}),
    ...(outcomes?.includes('a') && {outcomes}),
    ...(blocker && {blocker}),
    ...(oldest && {oldest}),
    ...(slowWrites && {slowWrites}),
    ...(replayBlocker && {replayBlocker}),
    ...(crowd && {crowd}),
    ...(temporary && {temporary}),
    ...(seconds === undefined
      ? {}
      : {prepared: {name: text(prepared.name) ?? '', database: text(prepared.database) ?? '', seconds}}),
    ...(oldestSeconds === undefined
      ? {}
      : {unarchived: {files: number(unarchived.files) ?? 0, oldestSeconds, ...(archiver && {archiver})}}),
    ...(recoveryTarget && {recoveryTarget}),
  };
}

function parsePool(row: JsonObject): ConnectedPool {
  const size = /\d+$/.exec(text(row.name) ?? '')?.[0];
  return {
    address: text(row.address) ?? 'local',
    isOnVm: row.role === routerRole,
    ...(size !== undefined && {size: Number(size)}),
  };
}

function parseBarrier(row: JsonObject): readonly LoginRestriction[] {
  const kind = barrierKinds.find(each => each === row.kind);
  return kind === undefined ? [] : [{kind, ...parseParty(row)}];
}

function parseBlocker(row: JsonObject): BlockingTransaction | undefined {
  const blamedSession = parseBlamedSession(row);
  return row.pid === 0 ? {kind: 'prepared'} : blamedSession && {kind: 'session', ...blamedSession};
}

function parseBlamedSession(row: JsonObject): BlamedSession | undefined {
  const [pid, began] = [number(row.pid), number(row.began)];
  if (pid === undefined || began === undefined) return undefined;
  const client = parseClient(row);
  return {
    pid,
    began,
    ...client,
    transactionSeconds: number(row.age) ?? 0,
    waitsForStandby: row.wait === 'SyncRep',
    of: kindOf({...client, backendType: text(row.type) ?? '', isOwner: row.owner === true}),
  };
}

function parseSlowWrites(row: JsonObject): SlowWrites | undefined {
  const [count, kind, holder] = [number(row.count), text(row.kind), parseBlamedSession(record(row.holder))];
  if (count === undefined) return undefined;
  return {
    count,
    longestSeconds: number(row.age) ?? 0,
    ...(kind !== undefined && {wait: {kind, event: text(row.event) ?? ''}}),
    ...(holder && {holder}),
  };
}

function parseTemporary(row: JsonObject): ClientsReading['temporary'] {
  const [bytes, session] = [number(row.bytes), parseBlamedSession(record(row.session))];
  return bytes === undefined ? undefined : {bytes, ...(session && {session})};
}

function parseCrowd(row: JsonObject): ClientSessions | undefined {
  const pid = number(row.pid);
  return pid === undefined
    ? undefined
    : {pid, ...parseClient(row), count: number(row.count) ?? 0, seconds: number(row.age) ?? 0};
}

function parseClient(row: JsonObject): Pick<ClientSessions, 'role' | 'application' | 'address' | 'state'> {
  return {
    role: text(row.role) ?? '',
    application: maskPasswords(text(row.application) ?? ''),
    address: text(row.address) ?? 'local',
    state: text(row.state) ?? 'active',
  };
}

/** How many IDs before the wraparound PostgreSQL stops assigning new ones (varsup.c, multixact.c). */
function marginOf(kind: WraparoundCounter['kind'], version: number): number {
  if (version >= 140_000) return 3_000_000;
  return kind === 'transaction' ? 1_000_000 : 100;
}

function parseCounter(row: JsonObject): WraparoundCounter {
  const kind = row.kind === 'multixact' ? 'multixact' : 'transaction';
  const [age, holder] = [number(row.age) ?? 0, record(row.holder)];
  const holderKind = (['session', 'prepared', 'slot'] as const).find(each => each === holder.kind);
  const session = parseBlamedSession(record(holder.session));
  const [error, table] = texts(row.failure).map(unescaped);
  return {
    kind,
    database: text(row.database) ?? '',
    age,
    left: 2 ** 31 - 1 - marginOf(kind, number(row.version) ?? 0) - age,
    lately: {used: Math.max(0, number(row.used) ?? 0), seconds: number(row.seconds) ?? 0},
    ...(holderKind === undefined
      ? {}
      : {
          holder: {
            kind: holderKind,
            name: text(holder.name) ?? '',
            database: text(holder.database) ?? 'postgres',
            age: number(holder.age) ?? 0,
            ...(session && {session}),
          },
        }),
    ...(error === undefined ? {} : {vacuumFailure: {error, ...(table === undefined ? {} : {table})}}),
  };
}
