import {type BusyGroup, waitOf} from '../../cluster/load/load-readings.ts';
import {youngSeconds} from '../../cluster/load/load-totals.ts';
import {isWrite, statementBytes, withoutValues} from '../../cluster/load/statement-text.ts';
import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {kindOf} from '../../cluster/sessions/session.ts';
import {number, text} from '../../text/json.ts';

/** The start of a statement as bytes. Its database may have any encoding, and no function for texts may fail on it. */
export const statementStart = `substring(replace(query, chr(92), repeat(chr(92), 2))::bytea for ${statementBytes})`;

const age = (time: string) => `date_part('epoch', clock_timestamp() - ${time})`;
const origin = 'backend_type, usename, application_name, address, datname';
const client = `${origin}, usename = session_user`;
const doing = 'state, wait_event_type, wait_event, id, has_written';

/** pg_blocking_pids() briefly holds up the lock manager. So it follows only the oldest session of the largest groups. */
const holder = `
case when wait_event_type = 'Lock' and row_number() over (partition by wait_event_type order by sessions desc) <= 3 then (
  with recursive queue(pid, depth) as (
    select g.pid, 0 union all select (pg_blocking_pids(pid))[1], depth + 1 from queue where pid > 0 and depth < 4)
  select json_build_array(${client}, ${doing}, 1, age, transaction_age, pid, encode(${statementStart}, 'base64'),
                          null, (select array_agg(pid order by depth) from queue where depth > 0))
    from queue join every using (pid) where depth > 0 order by depth desc limit 1) end`;

/** Counts the busy sessions by client, statement, wait and age. A migration that waits for its table is never left out. Before PostgreSQL 14, `query_id` is the column of `absent`. */
export const busyQuery = `
with every as materialized (
  select a.* from (select null::bigint as query_id) absent, lateral (
    select pid, leader_pid, backend_type, usename, application_name, host(client_addr) as address, datname, state, wait_event_type, wait_event,
           query_id::text as id, backend_xid is not null as has_written, query,
           ${age('query_start')} as age, ${age('coalesce(xact_start, query_start)')} as transaction_age
      from pg_stat_activity where backend_type in ('client backend', 'parallel worker', 'autovacuum worker', 'walsender')) a)
select json_agg(described) from (
  select json_build_array(${client}, ${doing}, sessions, age, transaction_age, pid, encode(${statementStart}, 'base64'), ${holder}) as described from (
    select ${origin}, ${doing}, count(*) as sessions, avg(age) as age, avg(transaction_age) as transaction_age,
           (array_agg(coalesce(leader_pid, pid) order by transaction_age desc))[1] as pid, (array_agg(query order by transaction_age desc))[1] as query
      from every
     where state <> 'idle' and pid <> pg_backend_pid() and coalesce(usename, '') <> '${routerRole}' and application_name not like 'pgautofailover%'
       and wait_event is distinct from 'VacuumDelay' and (backend_type <> 'walsender' or query like 'BASE%')
     group by 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, age < 1, age < ${youngSeconds},
              case when id is null then translate(encode(${statementStart}, 'escape'), '0123456789', '') end
     order by case when wait_event = 'relation' and has_written then 0 else 1 end, count(*) desc limit 30) g) d`;

/** Parses the value of `busyQuery`. The sessions of pgaf and pg_autoctl are no load. */
export function parseBusyGroups(value: unknown): readonly BusyGroup[] {
  return (Array.isArray(value) ? value : [])
    .flatMap(row => parseGroup(row) ?? [])
    .filter(({kind}) => kind !== 'pgaf' && kind !== 'pg_autoctl');
}

function parseGroup(row: unknown): BusyGroup | undefined {
  if (!Array.isArray(row)) return undefined;
  const [type, role, application, address, database, isOwner, state, waitType, event, id, hasWritten] = row;
  const [count, seconds, transactionSeconds, pid, query, blocker] = row.slice(11);
  const origin = {
    role: text(role) ?? '',
    application: maskPasswords(text(application) ?? ''),
    address: text(address) ?? 'local',
  };
  const statement = parseStatement(query);
  const backendType = type === 'parallel worker' ? 'client backend' : (text(type) ?? '');
  const waiting = waitOf(text(state) ?? '', text(waitType) ?? '', text(event) ?? '');
  const holding = parseGroup(blocker);
  const queue: unknown = Array.isArray(blocker) ? blocker[17] : undefined;
  const behind = (Array.isArray(queue) ? queue : [])
    .flatMap(each => number(each) || [])
    .filter(each => each !== holding?.pid);
  return {
    ...origin,
    database: text(database) ?? '',
    kind: type === 'walsender' ? 'backup' : kindOf({...origin, backendType, isOwner: isOwner === true}),
    id: text(id) ?? '',
    text: statement,
    ...waiting,
    ...(text(event) && {event: `${text(waitType)}:${text(event)}`}),
    writes: hasWritten === true || waiting.wait === 'standby' || isWrite(statement),
    count: number(count) ?? 1,
    seconds: Math.max(0, number(seconds) ?? 0),
    transactionSeconds: Math.max(0, number(transactionSeconds) ?? 0),
    pid: number(pid) ?? 0,
    ...(holding && {holder: holding}),
    ...(behind.length > 0 && {behind}),
    ...(waiting.wait === 'client' && state === 'active' && {isTransferring: true}),
  };
}

/** Decodes a statement that the server has sent in base64, and removes its values. */
export function parseStatement(encoded: unknown): string {
  return withoutValues(Buffer.from(text(encoded) ?? '', 'base64').toString('utf8'));
}
