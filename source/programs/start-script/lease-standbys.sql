select coalesce(nullif(:'mark', '')::pg_lsn, pg_current_wal_insert_lsn()) as mark \gset
select pg_current_xact_id() \gset
select pg_sleep(0.7) \gset
select case when count(*) = 0 then 'none'
            when bool_or(flush_lsn > :'mark' and application_name like 'pgautofailover\_standby\_%') then 'received'
            else :'mark' end
  from pg_stat_replication where usename = 'pgautofailover_replicator'
