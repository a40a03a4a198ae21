-- The mark comes first, so that an interruption cannot leave the server read-only for good.
select set_config('pgaf.isolated_at', pg_current_wal_flush_lsn()::text, false) as lsn \gset
alter system set pgaf.isolated_at = :'lsn';
alter system set default_transaction_read_only = on;
select pg_reload_conf(), pg_sleep(0.3) \gset
-- The sessions that could see the waiting commits end before those become visible.
select count(pg_terminate_backend(pid)) as others from pg_stat_activity
 where backend_type = 'client backend' and client_addr is not null and wait_event is distinct from 'SyncRep' \gset
select pg_sleep(0.3) \gset
select :others + count(pg_terminate_backend(pid)) from pg_stat_activity where wait_event = 'SyncRep' and client_addr is not null;
select pg_current_wal_flush_lsn() as lsn \gset
alter system set pgaf.isolated_at = :'lsn';
select pg_reload_conf() \gset
