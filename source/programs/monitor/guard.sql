-- The election guard. Every decision of the monitor is an update of pgautofailover.node, so a trigger there holds it to these invariants:
--   1. At most one node is a primary, or on its way to become one.
--   2. A winner is chosen only among all nodes that can have the only copy of an acknowledged commit, and these follow no primary any more.
--   3. The winner has or fetches the most WAL of the last primary's history.
-- No trigger names a column, so an update of the extension can change them.
lock table pgautofailover.node, pgautofailover.event;
set local client_min_messages = warning;

-- include ./guard/state.sql

-- include ./guard/decisions.sql

-- include ./guard/lease.sql

-- include ./guard/wake.sql

-- include ./guard/triggers.sql

-- include ./guard/dead-ends.sql

-- Forces a failover. The guard does not check the rest of this transaction, and the election stops waiting for absent nodes.
create or replace function pgaf.overrule(formation text, number integer) returns void language sql as $$
  select set_config('pgaf.guard_is_overruled', 'on', true);
  select pgaf.set_standing(id, 'overruled'), pgaf.record(id, 'is overruled: a person accepts the loss of commits of %s')
    from pgaf.members(formation, number) where is_last_primary;
  -- The monitor holds no election beside a primary in wait_primary, and waits for one that has stopped itself.
  select pgaf.assign(id, 'draining', 'a person has given it up') from pgaf.members(formation, number)
   where is_last_primary and (goal = 'wait_primary' or goal = 'primary' and reported = 'demote_timeout') and not is_reporting
     and (select count(*) from pgaf.members(formation, number)) > 2 $$;

-- Without the trigger, the standings may have become wrong.
do $$ begin
  if exists (select from pg_trigger where tgrelid = 'pgautofailover.node'::regclass and tgname = 'pgaf_guard' and tgenabled <> 'D') then return; end if;
  delete from pgaf.standing;
  delete from pgaf.lease;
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
drop trigger if exists pgaf_guard_dead_ends on pgautofailover.node;
create constraint trigger pgaf_guard_dead_ends after update on pgautofailover.node initially deferred for each row execute function pgaf.leave_dead_end();
drop trigger if exists pgaf_guard_events on pgautofailover.event;
create trigger pgaf_guard_events after insert on pgautofailover.event for each row execute function pgaf.forget_skipped();
