-- Fills the monitor's tables, runs one statement, and returns its answer with what the tables then have. Times are ages in seconds.
create schema if not exists pgaf;
create table if not exists pgaf.standing (nodeid bigint primary key, standing text not null);
create table if not exists pgaf.lease (nodeid bigint primary key, held_since timestamptz, ends_at timestamptz);
create sequence if not exists pgaf.refusal minvalue 0;

alter table pgautofailover.node drop constraint same_system_identifier_within_group;

-- The guard must not see the filling. session_replication_role would do that too, but discards all cached plans.
do $$ declare removal text; definition text; begin
  for removal, definition in select format('drop trigger %I on %s', tgname, tgrelid::regclass), pg_get_triggerdef(oid) from pg_trigger where tgname like 'pgaf_guard%' loop
    execute removal;
    execute replace(definition, ' EXECUTE', ' WHEN (current_setting(''search.is_filling'') = ''off'') EXECUTE');
  end loop;
end $$;

create function public.play_call(state jsonb, statement text) returns jsonb language plpgsql as $$
declare answer jsonb; error text;
begin
  set local search.is_filling = on;
  delete from pgautofailover.node where nodeid <> all (array(select (jsonb_array_elements(state -> 'rows') ->> 'id')::bigint));
  insert into pgautofailover.node (nodeid, groupid, nodename, nodehost, nodeport, sysidentifier, reportedstate)
  select id, 0, 'n' || id, 'n' || id, 5432, 1, 'init' from jsonb_to_recordset(state -> 'rows') given (id bigint)
   where id not in (select nodeid from pgautofailover.node);
  update pgautofailover.node
     set goalstate = goal, reportedstate = reported, reportedpgisrunning = running, reportedrepstate = sync, reportedtli = timeline,
         reportedlsn = '0/0'::pg_lsn + lsn, health = given.health, candidatepriority = priority, replicationquorum = quorum,
         reporttime = now() - "reportAt" * interval '1 s', walreporttime = now() - "walAt" * interval '1 s',
         healthchecktime = now() - "checkAt" * interval '1 s', statechangetime = now() - "changeAt" * interval '1 s'
    from jsonb_to_recordset(state -> 'rows') given (id bigint, goal pgautofailover.replication_state, reported pgautofailover.replication_state,
         running boolean, sync text, timeline integer, lsn numeric, health integer, priority integer, quorum boolean,
         "reportAt" float, "walAt" float, "checkAt" float, "changeAt" float)
   where nodeid = id;
  update pgautofailover.formation set number_sync_standbys = (state ->> 'syncStandbys')::integer;
  delete from pgaf.standing;
  insert into pgaf.standing select * from jsonb_to_recordset(state -> 'rows') given (id bigint, standing text) where standing is not null;
  delete from pgaf.lease;
  insert into pgaf.lease (nodeid, held_since, ends_at)
  select id, now() - (lease <> 'held')::integer * interval '1 h', now() + case lease when 'ended' then -1 else 1 end * interval '1 min'
    from jsonb_to_recordset(state -> 'rows') given (id bigint, lease text) where lease is not null;
  delete from pgautofailover.event;
  insert into pgautofailover.event (eventid, formationid, nodeid, groupid, nodename, nodehost, nodeport, reportedstate, goalstate, reportedtli, reportedlsn)
  select number - 1000000, 'default', id, 0, 'n' || id, 'n' || id, 5432, reported, goal, timeline, '0/0'::pg_lsn + lsn
    from jsonb_to_recordset(state -> 'events') given (number bigint, id bigint, goal pgautofailover.replication_state,
         reported pgautofailover.replication_state, timeline integer, lsn numeric);
  set local search.is_filling = off;

  begin
    execute format('with answer as (%s) select jsonb_agg(answer) from answer', statement) into answer;
    set constraints all immediate;
  exception when others then error := sqlerrm;
  end;
  -- The next health check, which lets the guard write its refusal.
  update pgautofailover.node set health = health where pg_sequence_last_value('pgaf.refusal') > 9;

  return jsonb_build_object('answer', answer, 'error', error,
    'syncStandbys', (select number_sync_standbys from pgautofailover.formation),
    'rows', (select jsonb_agg(jsonb_build_object('id', nodeid, 'goal', goalstate, 'reported', reportedstate, 'running', reportedpgisrunning,
                 'sync', reportedrepstate, 'timeline', reportedtli, 'lsn', reportedlsn - '0/0', 'priority', candidatepriority, 'quorum', replicationquorum,
                 'standing', standing, 'hasLease', held_since is not null,
                 'hasReported', reporttime = now(), 'hasReportedWal', walreporttime = now(), 'hasChanged', statechangetime = now())
               order by nodeid) from pgautofailover.node left join pgaf.standing using (nodeid) left join pgaf.lease using (nodeid)),
    'events', (select coalesce(jsonb_agg(jsonb_build_object('id', nodeid, 'goal', goalstate, 'reported', reportedstate, 'timeline', reportedtli,
                 'lsn', reportedlsn - '0/0', 'priority', candidatepriority, 'quorum', replicationquorum, 'description', description)
               order by eventid), '[]') from pgautofailover.event where eventid > 0));
end $$;
