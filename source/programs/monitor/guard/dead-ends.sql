-- States that neither the monitor nor pg_autoctl leaves, each with the goal state that leads on. `me` has just reported.
create or replace function pgaf.way_out(formation text, number integer, me bigint) returns table (id bigint, goal text, why text) language sql stable as $$
  with members as materialized (select * from pgaf.members(formation, number)),
  last_primary as (select * from members where is_last_primary and standing <> 'overruled'),
  winner as (select * from members where pgaf.has_won(goal))
  -- pg_autoctl has stopped its isolated primary, and has no transition to these goal states.
  select id, 'primary', 'it is back and no other node has won' from last_primary
   where id = me and reported = 'demote_timeout' and goal in ('draining', 'wait_primary', 'apply_settings', 'prepare_maintenance')
     and not exists (select from winner)
  union all
  select id, 'demote_timeout', 'it has stopped itself and another node has won' from members
   where reported = 'demote_timeout' and goal = 'prepare_maintenance' and exists (select from winner)
  union all
  select id, 'report_lsn', 'it has already entered an election' from members
   where id = me and reported = 'report_lsn' and goal in ('maintenance', 'wait_maintenance', 'catchingup')
  union all
  -- On its way to the state primary, it would wait for the standbys, and they for it.
  select id, case when reported = 'wait_primary' or exists (select from members where goal = 'join_secondary') then 'wait_primary' else 'draining' end,
         'its standbys are in an election' from last_primary
   where reported in ('wait_primary', 'apply_settings') and goal in ('primary', 'apply_settings') and goal <> reported
     and exists (select from members where goal = 'report_lsn' or goal = 'join_secondary' and last_primary.reported = 'apply_settings')
     and not exists (select from members where quorum and goal <> 'report_lsn' and reported in ('secondary', 'catchingup') and is_reporting)
  union all
  -- The monitor counts votes, although the last primary has every commit. The reporting standby can be its first synchronous one.
  select id, 'prepare_promotion', 'it has every commit, and the election lacks a node' from last_primary
   where has_voted and is_reporting and priority > 0 and not exists (select from winner)
     and exists (select from members where id = me and standing = '' and quorum and has_voted and has_waited)
     and not exists (select from members where goal = 'report_lsn' and not has_voted)
     and (select count(*) from members where has_voted and quorum)
         <= (select number_sync_standbys from pgautofailover.formation own where formationid = formation)
  union all
  -- The monitor ends a promotion only together with the demotion of a node that still reports a state of a primary.
  select id, 'wait_primary', 'no other node is a primary any more' from winner
   where goal = 'stop_replication'
     and not exists (select from members where pgaf.takes_writes(reported) or reported in ('draining', 'demote_timeout', 'prepare_maintenance'))
  union all
  -- Of two former primaries, the monitor demotes only one.
  select id, 'demoted', 'another node is the primary' from members
   where id = me and standing = 'replaced' and goal in ('draining', 'demote_timeout') and reported in ('draining', 'demote_timeout', 'demoted')
     and exists (select from last_primary where pgaf.takes_writes(goal))
  limit 1 $$;

-- It runs at the commit of a report, when the monitor has decided and still holds its lock on the group.
create or replace function pgaf.leave_dead_end() returns trigger language plpgsql security definer set search_path = pg_catalog, pg_temp as $$ begin
  if new.reporttime <> old.reporttime and not (new.reportedstate = new.goalstate and new.goalstate in ('single', 'primary', 'secondary')) then
    perform pgaf.assign(id, goal, why) from pgaf.way_out(new.formationid, new.groupid, new.nodeid);
  end if;
  return null;
end $$;
