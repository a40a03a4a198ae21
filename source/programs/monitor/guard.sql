-- The election guard. Every decision of the monitor is an update of pgautofailover.node, so a trigger there holds it to these invariants:
--   1. At most one node is a primary, or on its way to become one.
--   2. A winner is chosen only among all nodes that can have the only copy of an acknowledged commit, and these follow no primary any more.
--   3. The winner has or fetches the most WAL of the last primary's history.
-- No trigger names a column, so an update of the extension can change them.
lock table pgautofailover.node, pgautofailover.event in share row exclusive mode;
set local client_min_messages = warning;

create schema if not exists pgaf;
create sequence if not exists pgaf.refusal minvalue 0;

-- What the states do not show. The last primary of a group is one of:
--   synchronous  every commit that it has acknowledged is on a standby of the quorum
--   alone        it may have the only copy of a commit
--   reduced      it was synchronous, and then a standby left the quorum without its help
--   overruled    a person has accepted the loss
-- A node that has missed an election may have WAL of an abandoned timeline. It is one of:
--   replaced     it has followed nobody since, so it has acknowledged nothing
--   rejoining    it may have followed the last primary since
create table if not exists pgaf.standing (nodeid bigint primary key, standing text not null);

create or replace function pgaf.takes_writes(state text) returns boolean language sql immutable
  as $$ select state in ('single', 'wait_primary', 'primary', 'join_primary', 'apply_settings') $$;

create or replace function pgaf.has_won(state text) returns boolean language sql immutable
  as $$ select state in ('fast_forward', 'prepare_promotion', 'stop_replication') $$;

-- The nodes of a group. A node has voted once its running PostgreSQL has reported a position in the election.
drop function if exists pgaf.members;
create function pgaf.members(formation text, number integer)
  returns table (id bigint, reported text, goal text, lsn pg_lsn, priority integer, quorum boolean, health integer, standing text,
                 is_last_primary boolean, may_be_forked boolean, has_voted boolean, is_reporting boolean)
  language sql stable as $$
  select nodeid, reportedstate::text, goalstate::text, reportedlsn, candidatepriority, replicationquorum, health, coalesce(standing, ''),
         coalesce(standing not in ('replaced', 'rejoining'), false), coalesce(standing in ('replaced', 'rejoining'), false),
         reportedstate = 'report_lsn' and goalstate = 'report_lsn' and walreporttime >= statechangetime,
         reportedpgisrunning and reporttime > now() - current_setting('pgautofailover.node_considered_unhealthy_timeout')::interval
    from pgautofailover.node left join pgaf.standing using (nodeid)
   where formationid = formation and groupid = number and goalstate <> 'dropped' $$;

create or replace function pgaf.set_standing(id bigint, value text) returns void language sql
  as $$ insert into pgaf.standing values (id, value) on conflict (nodeid) do update set standing = value $$;

-- %s is the name of the node. An event that is already the newest of its group is not repeated.
create or replace function pgaf.record(id bigint, words text, goal text default null) returns void language plpgsql as $$ begin
  insert into pgautofailover.event (formationid, nodeid, groupid, nodename, nodehost, nodeport, reportedstate, goalstate, reportedrepstate,
                                    reportedtli, reportedlsn, candidatepriority, replicationquorum, description)
  select formationid, nodeid, groupid, nodename, nodehost, nodeport, reportedstate, coalesce(goal::pgautofailover.replication_state, goalstate),
         reportedrepstate, reportedtli, reportedlsn, candidatepriority, replicationquorum, 'pgaf guard ' || format(words, nodename)
    from pgautofailover.node
   where nodeid = id and 'pgaf guard ' || format(words, nodename) is distinct from
         (select description from pgautofailover.event where formationid = node.formationid and groupid = node.groupid order by eventid desc limit 1);
end $$;

create or replace function pgaf.reason(rule bigint) returns text language sql immutable as $$
  select 'refuses: ' || case rule
    when 1 then 'no second primary, because %s has won the election'
    when 2 then 'no promotion of %s without an election'
    when 3 then 'no promotion, because %s may have the only copy of a commit: its commits did not wait for a standby'
    when 4 then 'no promotion, because %s may have the only copy of a commit, and is not in the election'
    when 5 then 'no promotion, because %s may have the only copy of a commit: no candidate is known to have its timeline' end $$;

-- A decision about the reporting node is also the answer to its report, so only an error can undo it. Other decisions are skipped, which keeps the
-- report. But a skipped decision still wakes every pg_autoctl, so a report within a second of the last one gets the error too.
create or replace function pgaf.refuse(rule integer, id bigint, can_skip boolean) returns text language plpgsql as $$ begin
  -- A sequence outlives the rollback. The next update of any node turns it into an event.
  perform setval('pgaf.refusal', id * 10 + rule);
  if can_skip and current_setting('pgaf.guard_keeps_report', true) = 'on' then return null; end if;
  raise exception 'pgaf guard %', format(pgaf.reason(rule), (select nodename from pgautofailover.node where nodeid = id));
end $$;

create or replace function pgaf.assign(id bigint, goal text, why text) returns void language plpgsql as $$ begin
  perform pgaf.record(id, 'corrects: %s gets the goal state ' || goal || ', because ' || why, goal);
  update pgautofailover.node set goalstate = goal::pgautofailover.replication_state, statechangetime = now() where nodeid = id;
end $$;

-- Invariant 2. There is no row if the election may choose, or a person has dropped the last primary.
-- With two nodes there is no vote: the standby replays all that it has when it is promoted.
create or replace function pgaf.obstacle(formation text, number integer, chosen bigint) returns table (rule integer, id bigint) language sql stable as $$
  with members as (select * from pgaf.members(formation, number)), last_primary as (select * from members where is_last_primary),
  absent as (
    select id from members
     where quorum and not is_last_primary and not has_voted and not (id = chosen and reported <> 'report_lsn')
       and standing <> 'replaced' and goal <> 'join_secondary' and not (reported in ('init', 'wait_standby') and health <> 1))
  select * from (
    select 2, id from members where id = chosen and reported <> 'report_lsn' and (select count(*) from members) > 2
    union all
    select 3, id from last_primary where standing = 'alone' and exists (select from members where quorum and not is_last_primary)
    union all
    select 4, id from absent
     where (select count(*) from absent) >= (select greatest(number_sync_standbys, 1) from pgautofailover.formation own where formationid = formation)
    union all
    select 5, id from last_primary
     where (select max(lsn) from members where has_voted and quorum and standing = 'rejoining')
         > (select coalesce(max(lsn), '0/0') from members where has_voted and not may_be_forked)
  ) found (rule, id)
  where rule = 2 or exists (select from last_primary where not has_voted and standing <> 'overruled')
  order by rule, id limit 1 $$;

-- Invariant 3. The monitor compares positions of different timelines, and pg_autoctl fetches from the node with the highest one.
create or replace function pgaf.winner(formation text, number integer, chosen bigint) returns table (id bigint, goal text) language sql stable as $$
  with members as (select * from pgaf.members(formation, number)), voters as (select * from members where has_voted and not may_be_forked)
  select id, case when lsn = best then 'prepare_promotion' else 'fast_forward' end
    from voters, (select max(lsn) as best from voters) most
   where priority > 0 and (lsn = best or not exists (select from members where may_be_forked and reported = 'report_lsn' and lsn >= best))
   order by id = chosen desc, health desc, lsn desc, id limit 1 $$;

-- The goal state that a node gets in place of the one that the monitor wants, or null if it keeps its own.
create or replace function pgaf.review(formation text, number integer, me bigint, reported_state text, was text, wanted text) returns text language plpgsql as $$
declare
  is_choice constant boolean := wanted in ('fast_forward', 'prepare_promotion') and not pgaf.has_won(was);
  is_elected constant boolean := is_choice and reported_state = 'report_lsn';
  found_id bigint; found_rule integer; found_goal text;
begin
  select id into found_id from pgaf.members(formation, number)
   where id <> me and case
     when is_choice then pgaf.has_won(goal)
     when pgaf.has_won(wanted) or pgaf.takes_writes(wanted) then pgaf.has_won(goal) or pgaf.takes_writes(goal)
     -- It would follow the winner without a rewind.
     when wanted = 'report_lsn' then pgaf.has_won(goal) and exists (select from pgaf.standing where nodeid = me) end;
  if found then return pgaf.refuse(1, found_id, is_elected or wanted = 'report_lsn'); end if;
  if not is_choice then return wanted; end if;

  select rule, id into found_rule, found_id from pgaf.obstacle(formation, number, me);
  if found then return pgaf.refuse(found_rule, found_id, is_elected); end if;
  if not is_elected then return wanted; end if;

  select id, goal into found_id, found_goal from pgaf.winner(formation, number, me);
  if not found then
    select id into found_id from pgaf.members(formation, number) where is_last_primary and standing <> 'overruled';
    return case when found then pgaf.refuse(5, found_id, true) else wanted end;
  elsif found_id <> me then
    perform pgaf.assign(found_id, found_goal, 'the monitor has compared WAL of different timelines');
    return null;
  elsif found_goal <> wanted then
    perform pgaf.record(me, 'corrects: %s gets the goal state ' || found_goal || ', because the monitor has compared WAL of different timelines', found_goal);
  end if;
  return found_goal;
end $$;

-- What follows from a new goal state.
create or replace function pgaf.follow(formation text, number integer, me bigint, was text, wanted text) returns void language plpgsql as $$
declare last_primary record;
begin
  select * into last_primary from pgaf.members(formation, number) where is_last_primary;
  if pgaf.takes_writes(last_primary.goal) and last_primary.id <> me then
    -- A primary that came back would call the losers back to itself.
    if was = 'report_lsn' and pgaf.has_won(wanted) then
      perform pgaf.assign(last_primary.id, 'draining', 'another node has won the election');
    -- On its way to the state primary, it would wait for the standbys, and they for it.
    elsif wanted = 'report_lsn' and last_primary.reported in ('wait_primary', 'apply_settings') and last_primary.goal <> 'wait_primary' then
      perform pgaf.assign(last_primary.id, case last_primary.reported when 'wait_primary' then 'wait_primary' else 'draining' end,
                          'its standbys are in an election');
    end if;
  end if;

  if wanted = 'prepare_promotion' and current_setting('pgaf.guard_is_overruled', true) is distinct from 'on'
     and (last_primary.reported = 'report_lsn' and last_primary.goal = 'report_lsn' and last_primary.standing <> 'overruled'
       or last_primary.standing = 'synchronous' and exists (select from pgaf.members(formation, number) where quorum and not is_last_primary)) then
    perform pgaf.record(me, 'confirms: %s has every commit that waited for a standby');
  end if;

  if wanted in ('stop_replication', 'wait_primary', 'single') then
    if last_primary.id is distinct from me then
      delete from pgaf.standing where nodeid = last_primary.id;
      perform pgaf.set_standing(id, case when goal in ('draining', 'demote_timeout', 'demoted') or standing = 'replaced' then 'replaced' else 'rejoining' end)
         from pgaf.members(formation, number)
        where id <> me and reported not in ('init', 'wait_standby') and not (reported = 'report_lsn' and goal = 'report_lsn');
    end if;
    perform pgaf.set_standing(me, 'alone');
  elsif wanted in ('catchingup', 'secondary', 'maintenance') then
    update pgaf.standing set standing = 'rejoining' where nodeid = me and standing = 'replaced';
  end if;
end $$;

create or replace function pgaf.guard() returns trigger language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
declare
  refused bigint := pg_sequence_last_value('pgaf.refusal');
  own text;
  granted text := new.goalstate;
begin
  if tg_op = 'DELETE' then
    delete from pgaf.standing where nodeid = old.nodeid returning standing into own;
    update pgaf.standing set standing = 'reduced'
     where standing = 'synchronous' and old.replicationquorum and old.goalstate <> 'dropped' and own is distinct from 'replaced'
       and nodeid in (select id from pgaf.members(old.formationid, old.groupid));
    return old;
  elsif tg_op = 'INSERT' then
    if new.goalstate = 'single' then perform pgaf.set_standing(new.nodeid, 'alone'); end if;
    return new;
  end if;

  if refused > 9 and new.goalstate = old.goalstate then
    perform setval('pgaf.refusal', 0), pgaf.record(refused / 10, pgaf.reason(refused % 10));
  end if;

  if new.reporttime <> old.reporttime then
    perform set_config('pgaf.guard_keeps_report', case when new.reporttime - old.reporttime >= interval '1 s' then 'on' else 'off' end, true);
    select standing into own from pgaf.standing where nodeid = new.nodeid;
    -- pg_autoctl reaches the state primary only after a synchronous standby has all its WAL.
    if own in ('alone', 'reduced', 'overruled') and new.reportedstate = 'primary' and new.goalstate = 'primary'
       and new.reportedrepstate in ('quorum', 'sync') then
      perform pgaf.set_standing(new.nodeid, 'synchronous');
    -- It is about to ask for synchronous_standby_names, and the monitor answers with an empty list once it has lost its goal state.
    elsif own in ('synchronous', 'reduced') and new.reportedstate in ('apply_settings', 'demote_timeout')
       and not exists (select from pgaf.members(new.formationid, new.groupid) where pgaf.has_won(goal)) and new.goalstate <> 'demoted'
       and (new.reportedstate = 'demote_timeout' or pgaf.takes_writes(new.goalstate::text)) then
      perform pgaf.set_standing(new.nodeid, 'alone');
    elsif own = 'overruled' and new.reportedpgisrunning and pgaf.takes_writes(new.goalstate::text) then
      perform pgaf.set_standing(new.nodeid, 'alone');
    -- These two transitions include a rewind, and the third one a check of the timeline.
    elsif own in ('replaced', 'rejoining') and new.reportedstate <> old.reportedstate
       and (new.reportedstate = 'catchingup' and old.reportedstate in ('demoted', 'maintenance') or new.reportedstate = 'secondary') then
      delete from pgaf.standing where nodeid = new.nodeid;
    end if;
    -- pg_autoctl has no way from demote_timeout to these goal states. It has stopped its isolated primary, and no other node has won yet.
    if new.reportedstate = 'demote_timeout' and new.goalstate in ('draining', 'wait_primary', 'apply_settings', 'prepare_maintenance')
       and own not in ('replaced', 'rejoining')
       and not exists (select from pgaf.members(new.formationid, new.groupid) where pgaf.has_won(goal)) then
      new.goalstate := 'primary';
      new.statechangetime := now();
      perform pgaf.record(new.nodeid, 'corrects: %s gets the goal state primary, because it is back and no other node has won', 'primary');
      return new;
    end if;
    -- The monitor would wait to fetch WAL from this stopped primary. The guard knows whether an election may do without it.
    if new.reportedstate = 'maintenance' and own not in ('replaced', 'rejoining') and not new.reportedpgisrunning then
      new.reportedlsn := least(new.reportedlsn, (select max(lsn) from pgaf.members(new.formationid, new.groupid) where has_voted));
    end if;
    -- The monitor counts votes, although the last primary has every commit. This standby can be its first synchronous one.
    if own is null and new.replicationquorum and new.reportedstate = 'report_lsn' and new.goalstate = 'report_lsn'
       and now() - new.statechangetime > current_setting('pgautofailover.primary_demote_timeout')::interval then
      perform pgaf.assign(id, 'prepare_promotion', 'it has every commit, and the election lacks a node')
         from pgaf.members(new.formationid, new.groupid)
        where is_last_primary and has_voted and is_reporting and priority > 0
          and not exists (select from pgaf.members(new.formationid, new.groupid) where pgaf.has_won(goal) or goal = 'report_lsn' and not has_voted)
          and (select count(*) from pgaf.members(new.formationid, new.groupid) where has_voted and quorum)
              <= (select number_sync_standbys from pgautofailover.formation where formationid = new.formationid);
    end if;
    -- After a crash, PostgreSQL reports only what it has replayed again.
    if new.reportedstate = 'report_lsn' and old.reportedstate = 'report_lsn' and old.walreporttime >= old.statechangetime then
      new.reportedlsn := greatest(new.reportedlsn, old.reportedlsn);
    end if;
  end if;

  -- A primary that reports now waits until another standby has what this one had. Without it, a person has given that up.
  if old.replicationquorum and old.goalstate <> 'dropped' and (not new.replicationquorum or new.goalstate = 'dropped') then
    select standing into own from pgaf.standing where nodeid = new.nodeid;
    perform pgaf.set_standing(id, case when pgaf.takes_writes(goal) and is_reporting then 'alone' else 'reduced' end)
       from pgaf.members(new.formationid, new.groupid) where standing = 'synchronous' and id <> new.nodeid and own is distinct from 'replaced';
  end if;

  if new.goalstate = old.goalstate then return new; end if;
  if pg_trigger_depth() = 1 and current_setting('pgaf.guard_is_overruled', true) is distinct from 'on' then
    granted := pgaf.review(new.formationid, new.groupid, new.nodeid, old.reportedstate::text, old.goalstate::text, granted);
  end if;
  if granted is not null then perform pgaf.follow(new.formationid, new.groupid, new.nodeid, old.goalstate::text, granted); end if;
  if granted is distinct from new.goalstate::text then perform set_config('pgaf.guard_skipped', new.nodeid::text, true); end if;
  if granted is null then return null; end if;
  new.goalstate := granted;
  return new;
end $$;

-- The monitor writes the event of a decision also if that was skipped.
create or replace function pgaf.forget_skipped() returns trigger language plpgsql security definer set search_path = pg_catalog, pg_temp as $$ begin
  if current_setting('pgaf.guard_skipped', true) = new.nodeid::text then
    perform set_config('pgaf.guard_skipped', '', true);
    delete from pgautofailover.event where eventid = new.eventid;
  end if;
  return null;
end $$;

-- A person's decision. The updates of this transaction pass, and the election goes on without the nodes that it has waited for.
create or replace function pgaf.overrule(formation text, number integer) returns void language sql as $$
  select set_config('pgaf.guard_is_overruled', 'on', true);
  select pgaf.set_standing(id, 'overruled'), pgaf.record(id, 'is overruled: a person accepts the loss of commits of %s')
    from pgaf.members(formation, number) where is_last_primary;
  -- With a primary in wait_primary, the monitor would hold no election.
  select pgaf.assign(id, 'draining', 'a person has given it up') from pgaf.members(formation, number)
   where is_last_primary and goal = 'wait_primary' and not is_reporting and (select count(*) from pgaf.members(formation, number)) > 2 $$;

-- Without the trigger, the standings may have become wrong.
do $$ begin
  if exists (select from pg_trigger where tgrelid = 'pgautofailover.node'::regclass and tgname = 'pgaf_guard' and tgenabled <> 'D') then return; end if;
  delete from pgaf.standing;
  insert into pgaf.standing
  select distinct on (formationid, groupid) nodeid,
         case when reportedstate in ('primary', 'draining', 'prepare_maintenance') and goalstate in ('primary', 'draining', 'prepare_maintenance')
              then 'synchronous' else 'alone' end
    from pgautofailover.node
   where pgaf.takes_writes(goalstate::text) or goalstate in ('stop_replication', 'draining', 'prepare_maintenance')
   order by formationid, groupid, goalstate in ('draining', 'prepare_maintenance');
  insert into pgaf.standing select nodeid, 'replaced' from pgautofailover.node where goalstate in ('demote_timeout', 'demoted');
end $$;

drop trigger if exists pgaf_guard on pgautofailover.node;
create trigger pgaf_guard before insert or update or delete on pgautofailover.node for each row execute function pgaf.guard();
comment on trigger pgaf_guard on pgautofailover.node is '${GUARD_REVISION}';
drop trigger if exists pgaf_guard_events on pgautofailover.event;
create trigger pgaf_guard_events after insert on pgautofailover.event for each row execute function pgaf.forget_skipped();
