-- A WAL receiver starts only after the replay of all local WAL. It fetches the history of newer timelines before it streams.
select case when wait_event = 'RecoveryRetrieveRetryInterval' or wait_event = 'RecoveryPause' and not :must_report or not pg_is_in_recovery() then 'ended'
            when exists (select from pg_stat_wal_receiver
                          where status = 'streaming' and not exists (select from pg_ls_dir('pg_wal') name
                            where name like '%.history' and left(name, 8) > lpad(upper(to_hex(received_tli)), 8, '0') collate "C")) then 'ended'
            when wait_event_type in ('Lock', 'BufferPin') or wait_event like 'RecoveryConflict%'
            then (select 'replaying' from pg_stat_activity where backend_type = 'client backend' and xact_start < now() - interval '0.2 s'
                  having count(pg_terminate_backend(pid)) >= 0)
            else 'replaying' end as state
  from (select) one left join pg_stat_activity on backend_type = 'startup' \gset
-- After a crash, PostgreSQL opens at its minimum recovery point. A restartpoint that finds no new checkpoint moves that to the end of the replay.
-- A crash before that ends this session, so there is no answer.
select 'checkpoint', 'checkpoint' where :'state' = 'ended' and :must_report \gexec
\echo :state
