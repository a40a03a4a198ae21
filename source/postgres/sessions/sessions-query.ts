import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {kindOf, type ServerSession, type SessionsReading} from '../../cluster/sessions/session.ts';
import {number, parseJson, text} from '../../text/json.ts';

const epoch = (time: string) => `date_part('epoch', ${time})`;

/**
 * Finds the lock and the blocker that each session waits for. pg_locks and pg_blocking_pids() briefly hold up the lock manager. So pg_locks is read only
 * while some session waits, and pg_blocking_pids() is called only for the first waiter of each lock and mode. The later waiters have the same blocker. A
 * session that waits for a row really waits for a transaction, so its tuple lock supplies the name of the table.
 */
const waits = `
locks as materialized (
  select * from pg_locks where (not granted or locktype = 'tuple') and exists (select from activity where wait_event_type = 'Lock')),
queues as materialized (
  select array_agg(pid order by query_start) as pids, mode, max(l.database) as database, max(relation) as relation
    from locks l join activity using (pid) where not granted
   group by locktype, l.database, relation, page, tuple, virtualxid, transactionid::text, classid, objid, objsubid, mode
   order by count(*) desc limit 200),
blocked as materialized (select *, pg_blocking_pids(pids[1]) as blockers from queues),
waits as (
  select w.pid, (array_remove(blockers, w.pid))[1] as blocker, b.mode, coalesce(b.relation, t.relation) as relation
    from blocked b cross join unnest(pids) w(pid) left join locks t on t.pid = w.pid and t.granted)`;

/** Prints one line about the server, and then one line for each session. Each line is a JSON array. */
export const sessionsStatement = `
with activity as materialized (
  select pid, backend_start, backend_type, usename, application_name, client_addr, datname, state, wait_event_type, wait_event,
         xact_start, state_change, query_start, backend_xid, query
    from pg_stat_activity where backend_type in ('client backend', 'walsender', 'autovacuum worker', 'startup')), ${waits}
select json_build_array(${epoch('clock_timestamp()')}, current_setting('max_connections')::int, session_user)
union all
select json_build_array(pid, ${epoch('backend_start')}, backend_type, usename, application_name, host(client_addr), datname, state,
  case when wait_event_type not in ('Client', 'Activity') then wait_event_type || ':' || wait_event end,
  ${epoch('xact_start')}, ${epoch('state_change')}, ${epoch('query_start')}, backend_xid is not null, blocker, mode, relation::bigint, query)
  from activity left join waits using (pid);`
  .replaceAll(/\s*\n\s*/g, ' ')
  .trim();

/** Parses the output of `sessionsStatement`, or returns undefined if the statement failed. `tableName` names a table by database and OID. */
export function parseSessions(
  lines: readonly string[],
  tableName: (database: string, oid: number) => string,
): SessionsReading | undefined {
  const [server, ...rows] = jsonRows(lines);
  const [now, maxConnections] = [number(server?.[0]), number(server?.[1])];
  if (server?.length !== 3 || now === undefined || maxConnections === undefined) return undefined;
  const ago = (time: unknown) => (typeof time === 'number' ? Math.max(0, now - time) : null);
  // Mask each distinct text only once, because hundreds of sessions may have the same one.
  const known = new Map<unknown, string>();
  const masked = (value: unknown) => known.getOrInsertComputed(value, () => maskPasswords(text(value) ?? ''));
  const sessions = rows.map((row): ServerSession => {
    const [
      pid,
      began,
      type,
      user,
      name,
      client,
      database,
      state,
      wait,
      transaction,
      changed,
      started,
      hasId,
      blocker,
      mode,
      table,
      query,
    ] = row;
    const role = text(user) ?? '';
    const origin = {role, application: masked(name), address: text(client) ?? 'local'};
    const where = text(database) ?? '';
    return {
      pid: number(pid) ?? 0,
      began: microseconds(began) ?? 0,
      ...origin,
      database: where,
      kind: kindOf({...origin, backendType: text(type) ?? '', isOwner: role === server[2]}),
      state: text(state) ?? (type === 'startup' ? 'replay' : 'starting'),
      wait: text(wait) ?? '',
      transactionSeconds: ago(transaction),
      stateSeconds: ago(changed),
      queryBegan: microseconds(started),
      hasWritten: hasId === true,
      blocker: number(blocker) ?? null,
      lock: typeof mode === 'string' ? {mode, table: typeof table === 'number' ? tableName(where, table) : ''} : null,
      query: masked(query),
    };
  });
  const once = [...new Map(sessions.map(session => [session.pid, session])).values()];
  return {source: 'server', readAt: Math.round(now * 1e6), maxConnections, sessions: once};
}

/** Parses the lines that are JSON arrays, and skips all others. */
export function jsonRows(lines: readonly string[]): readonly (readonly unknown[])[] {
  return lines.map(parseJson).filter(row => Array.isArray(row));
}

function microseconds(seconds: unknown): number | null {
  return typeof seconds === 'number' ? Math.round(seconds * 1e6) : null;
}
