import {noteParameter} from '../cluster/readings/notes/cluster-note.ts';
import {silenceParameter} from '../cluster/readings/notes/silence.ts';
import {waitsForLock, writesRows} from './clients/clients-queries.ts';
import {busyQuery} from './load/busy-query.ts';

/** The name of the prepared statement. Its only parameter is the number of the request, which the answer repeats at its start. */
export const statementName = 'pgaf_reading';

/** The first word of every answer, so that no other output of psql is mistaken for an answer. */
export const answerMark = 'pgaf_answer';

const isWaiting = `${waitsForLock} and backend_type = 'client backend' and query_start < clock_timestamp() - interval '5 s'`;

/** Whether the whole server is read-only, given that this session is. If the session's role or database sets the parameter, the files decide. */
export const readOnlyOfServer = `
select case when s.source not in ('global', 'database', 'user', 'database user') or (
         select f.setting::bool from pg_file_settings f where lower(f.name) = s.name and f.applied order by f.seqno desc limit 1)
       then 'on' else 'off' end
  from pg_settings s where s.name = 'default_transaction_read_only'`;

/**
 * Reads a primary or standby, and prints one line with the mark, the request number and JSON. A CASE guards the functions that fail in recovery. The
 * control file lags behind after a promotion, so the timeline comes from the WAL that is being written (primary) or received (standby).
 */
const query = `
select '${answerMark} ' || $1 || ' ' || json_build_object(
  'in_recovery', r.in_recovery,
  'user', current_user,
  'read_only', case when not current_setting('default_transaction_read_only')::bool then 'off' else (${readOnlyOfServer}) end,
  'timeline', case when not r.in_recovery then ('x' || substr(pg_walfile_name(pg_current_wal_insert_lsn()), 1, 8))::bit(32)::int
                   else greatest((select received_tli from pg_stat_wal_receiver), (select timeline_id from pg_control_checkpoint())) end,
  'system_identifier', (select system_identifier::text from pg_control_system()),
  'current_lsn', r.current_lsn,
  'flush_lsn', case when not r.in_recovery then pg_current_wal_flush_lsn() end,
  'receive_lsn', case when r.in_recovery then pg_last_wal_receive_lsn() end,
  'replay_lsn', case when r.in_recovery then pg_last_wal_replay_lsn() end,
  'replay_age', case when r.in_recovery then extract(epoch from clock_timestamp() - pg_last_xact_replay_timestamp()) end,
  'replay_paused', case when r.in_recovery then pg_is_wal_replay_paused() else false end,
  'receiver', (select json_build_object('status', status, 'host', sender_host,
      'silent', extract(epoch from clock_timestamp() - last_msg_receipt_time)) from pg_stat_wal_receiver),
  'synchronous_standby_names', current_setting('synchronous_standby_names'),
  'note', current_setting('${noteParameter}', true),
  'silence', current_setting('${silenceParameter}', true),
  'waiting_for_sync_rep', a.waiting_for_sync_rep,
  'oldest_transaction', a.oldest_transaction,
  'connections', a.connections,
  'most_connections', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
                      - coalesce(current_setting('reserved_connections', true)::int, 0),
  'lock_waits', a.lock_waits,
  'waiting_writers', a.waiting_writers,
  'longest_lock_wait', a.longest_lock_wait,
  'busy', (${busyQuery}),
  'base_backups', (select count(*) from pg_stat_progress_basebackup),
  'copied', (select json_build_object('sent', sum(backup_streamed), 'total', sum(backup_total)) from pg_stat_progress_basebackup),
  'archive_failure', (select json_build_object('wal', last_failed_wal,
      'ago', extract(epoch from clock_timestamp() - last_failed_time),
      'since_success', extract(epoch from clock_timestamp() - last_archived_time))
    from pg_stat_archiver where last_failed_time > coalesce(last_archived_time, '-infinity')),
  'replication', (select coalesce(json_agg(json_build_object(
      'application_name', s.application_name, 'client_address', host(s.client_addr), 'state', s.state, 'sync_state', s.sync_state,
      'connected_at', extract(epoch from s.backend_start) * 1000,
      'sent_lag', pg_wal_lsn_diff(coalesce(r.current_lsn, pg_last_wal_receive_lsn()), s.sent_lsn),
      'write_lag', pg_wal_lsn_diff(coalesce(r.current_lsn, pg_last_wal_receive_lsn()), s.write_lsn),
      'flush_lag', pg_wal_lsn_diff(coalesce(r.current_lsn, pg_last_wal_receive_lsn()), s.flush_lsn),
      'replay_lag', pg_wal_lsn_diff(coalesce(r.current_lsn, pg_last_wal_receive_lsn()), s.replay_lsn),
      'write_seconds', extract(epoch from s.write_lag), 'flush_seconds', extract(epoch from s.flush_lag),
      'replay_seconds', extract(epoch from s.replay_lag)) order by s.application_name), '[]'::json)
    from pg_stat_replication s where s.application_name not like '%basebackup%' and s.application_name <> 'pgaf'),
  'slots', (select coalesce(json_agg(json_build_object('name', s.slot_name, 'active', s.active,
      'type', s.slot_type, 'plugin', s.plugin, 'database', s.database, 'wal_status', s.wal_status,
      'retained', pg_wal_lsn_diff(coalesce(r.current_lsn, pg_last_wal_receive_lsn()), s.restart_lsn)) order by s.slot_name), '[]'::json)
    from pg_replication_slots s),
  'transactions', case when not r.in_recovery then (select json_build_object(
      'ended', pg_snapshot_xmax(pg_current_snapshot())::text::bigint,
      'commits', sum(pg_stat_get_db_xact_commit(oid)), 'rollbacks', sum(pg_stat_get_db_xact_rollback(oid))) from pg_database) end,
  'opened_at', a.opened_at,
  'server_time', extract(epoch from clock_timestamp()) * 1000,
  'started_at', extract(epoch from pg_postmaster_start_time()) * 1000)::text
from (select pg_is_in_recovery() as in_recovery,
             case when not pg_is_in_recovery() then pg_current_wal_lsn() end as current_lsn
      offset 0) r,
     (select count(*) filter (where wait_event = 'SyncRep') as waiting_for_sync_rep,
             extract(epoch from min(backend_start) filter (where backend_type = 'walwriter')) * 1000 as opened_at,
             extract(epoch from clock_timestamp() - min(xact_start) filter (
               where backend_type = 'client backend' and pid <> pg_backend_pid())) as oldest_transaction,
             count(*) filter (where backend_type = 'client backend') as connections,
             count(*) filter (where ${isWaiting}) as lock_waits,
             count(*) filter (where ${isWaiting} and ${writesRows}) as waiting_writers,
             extract(epoch from clock_timestamp() - min(query_start) filter (where ${isWaiting})) as longest_lock_wait
        from pg_stat_activity) a`;

/** The line that prepares the query. pgaf sends it once after psql has started. */
export const prepareStatement = `prepare ${statementName}(bigint) as ${query.replaceAll(/\s+/g, ' ').trim()};\n`;

/** The line that runs the prepared statement. pgaf sends it to psql at every poll. */
export function executeStatement(request: number): string {
  return `execute ${statementName}(${request});\n`;
}
