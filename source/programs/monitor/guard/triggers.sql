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
    -- Two reports of the same moment can wait for each other, because the monitor locks the group only after the row.
    perform set_config('deadlock_timeout', '50ms', true);
    -- A winner gets further WAL by its fetch and its promotion.
    perform pgaf.follow_lease(new.formationid, new.groupid, new.nodeid, new.reportedstate::text,
                              new.reportedlsn > old.reportedlsn and new.reportedstate not in ('fast_forward', 'stop_replication'));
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
    -- The monitor would wait to fetch WAL from this stopped primary. The guard knows whether an election may do without it.
    if new.reportedstate = 'maintenance' and own not in ('replaced', 'rejoining') and not new.reportedpgisrunning then
      new.reportedlsn := least(new.reportedlsn, (select max(lsn) from pgaf.members(new.formationid, new.groupid) where has_voted));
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

  -- A person has chosen the target of a switchover. The monitor lowers its priority again just before it promotes it.
  if old.candidatepriority > 100 then delete from pgaf.damage where nodeid = new.nodeid; end if;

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
