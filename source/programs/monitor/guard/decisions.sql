create or replace function pgaf.reason(rule bigint) returns text language sql immutable as $$
  select 'refuses: ' || case rule
    when 1 then 'no second primary, because %s has won the election'
    when 2 then 'no promotion of %s without an election'
    when 3 then 'no promotion, because %s may have the only copy of a commit: its commits did not wait for a standby'
    when 4 then 'no promotion, because %s may have the only copy of a commit, and is not in the election'
    when 5 then 'no promotion, because %s may have the only copy of a commit: no candidate is known to have its timeline'
    when 6 then 'no promotion, because %s has the newest commits and the candidate priority 0' end $$;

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
-- With two nodes there is no vote: the standby replays all that it has when it is promoted. Rule 3 comes first, because it lasts.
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
    -- The monitor waits only for the quorum. A vote after the choice would leave this node in a state from which it cannot be demoted.
    select 4, id from last_primary where goal = 'report_lsn' and reported <> 'report_lsn'
    union all
    select 5, id from last_primary
     where (select max(lsn) from members where has_voted and quorum and standing = 'rejoining')
         > (select coalesce(max(lsn), '0/0') from members where has_voted and not may_be_forked)
  ) found (rule, id)
  where rule = 2 or exists (select from last_primary where not has_voted and standing <> 'overruled')
  order by rule <> 3, rule, id limit 1 $$;

-- Invariant 3. The monitor compares positions of different timelines, and pg_autoctl fetches from the node with the highest one.
-- A damaged node gives way to a sound one that is up.
create or replace function pgaf.winner(formation text, number integer, chosen bigint) returns table (id bigint, goal text) language sql stable as $$
  with members as (select * from pgaf.members(formation, number)), voters as (select * from members where has_voted and not may_be_forked)
  select id, case when lsn = best then 'prepare_promotion' else 'fast_forward' end
    from voters, (select max(lsn) as best from voters) most
   where priority > 0 and (lsn = best or not exists (select from members where may_be_forked and reported = 'report_lsn' and lsn >= best))
   order by pgaf.is_damaged(chosen) and (pgaf.is_damaged(id) or health <> 1 or not is_reporting), id = chosen desc, health desc, lsn desc, id limit 1 $$;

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
    -- A priority for that node loses nothing, so this refusal cannot be overruled.
    select id into found_id from pgaf.members(formation, number) where has_voted and not may_be_forked order by lsn desc, id limit 1;
    if found then return pgaf.refuse(6, found_id, true); end if;
    select id into found_id from pgaf.members(formation, number) where is_last_primary and standing <> 'overruled';
    if found then return pgaf.refuse(5, found_id, true); end if;
    -- Only former primaries are left, and none could fetch from another.
    select id, 'prepare_promotion' into found_id, found_goal from pgaf.members(formation, number) where has_voted and priority > 0
     order by id = me desc limit 1;
    if not found then return wanted; end if;
  end if;
  if found_id <> me then
    perform pgaf.assign(found_id, found_goal,
      case when pgaf.is_damaged(me) then 'the monitor has chosen a damaged node' else 'the monitor has compared WAL of different timelines' end);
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
  -- A primary that came back would call the losers back to itself.
  if was = 'report_lsn' and pgaf.has_won(wanted) and pgaf.takes_writes(last_primary.goal) and last_primary.id <> me then
    perform pgaf.assign(last_primary.id, 'draining', 'another node has won the election');
  end if;

  if wanted = 'prepare_promotion' and current_setting('pgaf.guard_is_overruled', true) is distinct from 'on'
     and (last_primary.reported = 'report_lsn' and last_primary.goal = 'report_lsn' and last_primary.standing <> 'overruled'
       or last_primary.standing = 'synchronous' and exists (select from pgaf.members(formation, number) where quorum and not is_last_primary)) then
    perform pgaf.record(me, 'confirms: %s has every commit that waited for a standby');
  end if;

  if wanted not in ('draining', 'demote_timeout') then delete from pgaf.lease where nodeid = me; end if;

  if wanted in ('stop_replication', 'wait_primary', 'single') then
    if last_primary.id is distinct from me then
      delete from pgaf.standing where nodeid = last_primary.id;
      perform pgaf.set_standing(id, case when goal in ('draining', 'demote_timeout', 'demoted') or standing = 'replaced' then 'replaced' else 'rejoining' end)
         from pgaf.members(formation, number)
        where id <> me and reported not in ('init', 'wait_standby') and not (reported = 'report_lsn' and goal = 'report_lsn');
    end if;
    perform pgaf.set_standing(me, 'alone');
    -- It would go on counting as a healthy secondary, although it follows the old primary.
    perform pgaf.assign(id, 'catchingup', 'it has missed the election') from pgaf.members(formation, number)
      where wanted = 'wait_primary' and standing = 'rejoining' and reported = 'secondary' and goal = 'secondary';
  elsif wanted in ('catchingup', 'secondary', 'maintenance') then
    update pgaf.standing set standing = 'rejoining' where nodeid = me and standing = 'replaced';
  end if;
end $$;
