import {routerRole} from '../../cluster/readings/containers/router-reading.ts';
import {tunnelSourcePorts} from '../../cluster/sessions/tunnel-ports.ts';
import {isAsking, isPoolCheck, isRouterCheck} from '../router-signals.ts';
import {logEnd, messagesQuery} from './log-queries.ts';

/** Matches sessions that wait for another transaction's lock. Advisory locks are left out, because applications wait for them on purpose. */
export const waitsForLock = `wait_event_type = 'Lock' and wait_event in ('relation', 'transactionid', 'tuple', 'object')`;

/** Matches statements that change rows. */
export const writesRows = `query ~* '\\m(insert|update|delete|merge|copy)\\M'`;

/** Matches sessions of clients. It leaves out pgaf, and pg_autoctl, which logs in as pgaf does. */
export const isClient = `backend_type = 'client backend' and application_name not like 'pgaf%' and usename not like 'pgautofailover%'
  and usename <> '${routerRole}' and (client_addr is not null or usename <> session_user)`;

const age = (time: string) => `round(extract(epoch from clock_timestamp() - ${time})::numeric, 1)`;

/** Describes the row `a` of pg_stat_activity for a finding. The statement's text is left out, because it may hold secrets. */
const blamedSession = `jsonb_build_object('pid', a.pid, 'role', a.usename, 'application', a.application_name, 'type', a.backend_type,
  'address', coalesce(host(a.client_addr), 'local'), 'owner', a.usename = session_user, 'state', a.state,
  'began', floor(extract(epoch from a.backend_start)), 'age', ${age('a.xact_start')}, 'wait', a.wait_event)`;

const oldest = `
select ${blamedSession} from pg_stat_activity a
 where backend_type = 'client backend' and xact_start < now() - interval '5 s' order by xact_start limit 1`;

/** Finds the session that holds up the replay with a lock or the oldest snapshot. pg_blocking_pids() does not cover the startup process. */
const replayBlocker = `
select ${blamedSession} from pg_stat_activity s, pg_stat_activity a
 where s.backend_type = 'startup' and a.backend_type = 'client backend' and a.pid <> pg_backend_pid()
   and case when s.wait_event_type = 'Lock' and s.wait_event <> 'virtualxid' then a.pid in (
              select held.pid from pg_locks wanted join pg_locks held using (database, relation)
               where wanted.pid = s.pid and not wanted.granted and held.granted)
            else s.wait_event in ('RecoveryConflictSnapshot', 'virtualxid') and a.backend_xmin is not null end
 order by age(a.backend_xmin) desc nulls last, a.xact_start limit 1`;

const crowd = `
select case when (select count(*) from pg_stat_activity) > 0.8 * current_setting('max_connections')::int then (
  select to_jsonb(c) from (
    select usename as role, application_name as application, coalesce(host(client_addr), 'local') as address, state, count(*) as count,
           (array_agg(pid order by state_change))[1] as pid, ${age('min(state_change)')} as age
      from pg_stat_activity where ${isClient} and state is not null group by 1, 2, 3, 4 order by 5 desc limit 1) c) end`;

/** Groups the client sessions by role, database and address, and returns the largest groups. */
const sessions = `
select jsonb_agg(s) from (
  select usename as role, datname as database, coalesce(host(client_addr), 'local') as address, count(*) as count,
         ${age('max(backend_start)')} as newest, mode() within group (order by application_name) as application,
         bool_and(client_addr = '127.0.0.1' and client_port between ${tunnelSourcePorts.first} and ${tunnelSourcePorts.last}) as tunnel
    from pg_stat_activity where ${isClient} group by 1, 2, 3 order by 4 desc, 1, 2, 3 limit 8) s`;

const pools = `
select jsonb_agg(jsonb_build_object('address', host(client_addr), 'role', usename, 'name', application_name) order by client_addr)
  from pg_stat_activity where ${isPoolCheck} and ${isAsking}`;

const routers = `
select jsonb_agg(distinct jsonb_build_object('address', host(client_addr), 'application', usename <> '${routerRole}' and ${age('backend_start')} > 10))
  from pg_stat_activity where ${isRouterCheck}`;

const ordinaryRoles = `pg_roles where rolcanlogin and not rolsuper and rolname not like 'pgautofailover%' and rolname <> 'autoctl_node'`;
const ordinaryDatabases = `pg_database where not datistemplate and datconnlimit <> -2 and datname <> 'postgres'`;

/** Finds the application's role and database. Each is returned only if the server has exactly one. */
const only = `
select jsonb_build_object('role', (select min(rolname::text) from ${ordinaryRoles} having count(*) = 1),
                          'database', (select min(datname::text) from ${ordinaryDatabases} having count(*) = 1))`;

const inUse = (column: string) =>
  `(select ${column} as oid, count(*) as used from pg_stat_activity where backend_type = 'client backend' group by 1) u using (oid)`;

/** Finds the catalog settings that keep a role, a database or a pair of them from logging in or writing. */
const barriers = `
select jsonb_agg(b) from (
  select case when setting ~* '=(on|t.*|y.*|1)$' then 'read-only' else 'read-write' end as kind, r.rolname as role, d.datname as database
    from pg_db_role_setting s cross join unnest(s.setconfig) setting
    left join pg_roles r on r.oid = s.setrole left join pg_database d on d.oid = s.setdatabase
   where setting like 'default_transaction_read_only=%'
  union all select 'no-login', rolname, null from pg_authid where not rolcanlogin and rolpassword is not null
  union all select 'expired', rolname, null from pg_roles where rolcanlogin and rolvaliduntil < now()
  union all select 'limit', rolname, null from pg_roles left join ${inUse('usesysid')}
             where rolcanlogin and rolconnlimit between 0 and coalesce(used, 0) and not rolsuper
  union all select 'limit', null, datname from pg_database left join ${inUse('datid')} where datconnlimit between 0 and coalesce(used, 0)
  union all select 'no-login', null, datname from pg_database where not datallowconn and not datistemplate
  limit 50) b`;

/**
 * Finds the session at the root of the longest lock wait. The process ID 0 means a prepared transaction. pg_blocking_pids() briefly holds up the lock
 * manager, so it is called only for that one queue, and only after seconds of waiting.
 */
const blocker = `
with recursive queue(pid, depth) as (
  (select pid, 0 from pg_stat_activity where ${waitsForLock} and query_start < clock_timestamp() - interval '5 s' order by query_start limit 1)
  union all select (select min(each) from unnest(pg_blocking_pids(pid)) each), depth + 1 from queue where pid > 0 and depth < 8)
select ${blamedSession} || jsonb_build_object('pid', q.pid)
  from queue q left join pg_stat_activity a using (pid) where q.pid is not null and depth > 0 order by depth desc limit 1`;

/**
 * Finds the largest group of writes that have run for seconds and wait for the same thing. Waits for the client and for an ordinary lock are
 * left out. So is the text of the statements.
 */
const slowWrites = `
select to_jsonb(g) || jsonb_build_object('holder', case when kind = 'Lock' then (
    select ${blamedSession} from pg_stat_activity a where a.pid = (pg_blocking_pids(g.pid))[1]) end) from (
  select wait_event_type as kind, wait_event as event, (array_agg(pid order by query_start))[1] as pid,
         sum(count(*)) over () as count, ${age('min(min(query_start)) over ()')} as age
    from pg_stat_activity
   where ${isClient} and state = 'active' and query_start < now() - interval '5 s' and (${writesRows} or query ~* '^\\s*(commit|end)\\M')
     and (wait_event_type = 'Client' or ${waitsForLock}) is not true
   group by 1, 2 order by count(*) desc limit 1) g`;

/** Finds the session, prepared transaction or slot that holds the oldest transaction ID that VACUUM must keep. */
const holder = `
select to_jsonb(h) || jsonb_build_object('session', (select ${blamedSession} from pg_stat_activity a where h.kind = 'session' and a.pid::text = h.name)) from (
  select 'session' as kind, pid::text as name, datname as database,
         greatest(age(backend_xmin), age(backend_xid)) as age
    from pg_stat_activity where backend_type in ('client backend', 'walsender') and pid <> pg_backend_pid()
  union all select 'prepared', gid, database, age(transaction) from pg_prepared_xacts
  union all select 'slot', slot_name, database, greatest(age(xmin), age(catalog_xmin)) from pg_replication_slots) h
 where age is not null order by age desc limit 1`;

/** The newest error of autovacuum, with its table, or of a VACUUM that somebody has typed. */
const vacuumFailure = `
select jsonb_build_array(substring(entry from '^[^\\n]*'), substring(entry from 'automatic vacuum of table "([^\\n]*)"'))
  from (${logEnd}) l, unnest(string_to_array(l.text, ' ERROR:  ')) with ordinality r(whole, place),
       split_part(split_part(whole, ' LOG:  ', 1), ' WARNING:  ', 1) entry
 where place > 1 and entry ~* 'automatic vacuum of table "|STATEMENT:  vacuum' and entry !~ '^(canceling|database is not accepting)'
 order by place desc limit 1`;

/** Finds the oldest database for an ID counter, if autovacuum should have frozen it long ago. The last checkpoint gives the rate of use. */
const counter = (kind: string, ageOf: string, oldest: string, setting: string, atCheckpoint: string) => `
(select '${kind}' as kind, datname as database, ${ageOf}(${oldest}) as age, ${ageOf}(${atCheckpoint}) as used
   from pg_database where datconnlimit <> -2 and ${ageOf}(${oldest}) > least(current_setting('${setting}')::int, 1400000000) + 200000000
  order by 3 desc limit 1)`;

const counters = `
select jsonb_agg(to_jsonb(c) || jsonb_build_object('seconds', ${age('k.checkpoint_time')},
    'version', current_setting('server_version_num')::int, 'holder', (${holder}), 'failure', (${vacuumFailure})))
  from pg_control_checkpoint() k, lateral (
    ${counter('transaction', 'age', 'datfrozenxid', 'autovacuum_freeze_max_age', `split_part(k.next_xid, ':', 2)::xid`)} union all
    ${counter('multixact', 'mxid_age', 'datminmxid', 'autovacuum_multixact_freeze_max_age', 'k.next_multixact_id')}) c`;

const prepared = `
select jsonb_build_object('name', gid, 'database', database, 'age', ${age('prepared')}) from pg_prepared_xacts order by prepared limit 1`;

const archiver = `
select case when exists (select from pg_stat_activity where wait_event = 'ArchiveCommand') then 'waits'
  when current_setting('archive_command') || coalesce(current_setting('archive_library', true), '') = '' then 'unset' end`;

/** Whether a standby has reached its recovery target, or has none. Null in all other cases. */
const target = `
select case when not pg_is_in_recovery() or not pg_is_wal_replay_paused() then null
  when nullif(current_setting('recovery_target_lsn'), '')::pg_lsn <= pg_last_wal_replay_lsn() then 'reached'
  when concat(${['', '_lsn', '_name', '_time', '_xid'].map(kind => `current_setting('recovery_target${kind}')`).join(', ')}) = '' then 'none' end`;

/** Counts WAL files that wait for the archive. pg_stat_archiver shows no failure when archive_command hangs or is empty. */
const unarchived = `
select case when current_setting('archive_mode') <> 'off' and coalesce(last_archived_time < now() - interval '1 min', true) then (
    select jsonb_build_object('files', count(*), 'archiver', (${archiver}), 'age', ${age(`(pg_stat_file('pg_wal/archive_status/' || min(name), true)).modification`)})
      from pg_ls_dir('pg_wal/archive_status') name where name like '%.ready') end
  from pg_stat_archiver`;

/**
 * The outcomes of the last transactions that wrote, newest first: `c` for a commit, `a` for a rollback. They are all on the newest page of pg_xact,
 * which a running server always has.
 */
const outcomes = `
select case when not pg_is_in_recovery() then (
  select string_agg(left(pg_xact_status(id::text::xid8), 1), '' order by id desc)
    from pg_snapshot_xmax(pg_current_snapshot()) newest, lateral (select newest::text::bigint as next) n,
         generate_series(greatest(3, next - 32, next - next % 32768), next - 1) id) end`;

/** The size of all temporary files, and the session that has most of them. The name of such a file begins with the ID of its process. */
const temporary = `
select jsonb_build_object('bytes', t.bytes, 'session', (select ${blamedSession} from pg_stat_activity a where a.pid::text = t.pid)) from (
  select substring(name from '[0-9]+') as pid, sum(sum(size)) over () as bytes from pg_ls_tmpdir() group by 1 order by sum(size) desc limit 1) t`;

/** The queries about a server's clients. Each query returns a single value. */
export const clientsQueries = {
  sessions,
  pools,
  routers,
  only,
  barriers,
  blocker,
  oldest,
  slow_writes: slowWrites,
  replay_blocker: replayBlocker,
  crowd,
  counters,
  prepared,
  unarchived,
  target,
  temporary,
  outcomes,
  log: messagesQuery,
} as const;
