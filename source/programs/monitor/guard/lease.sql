-- The lease of a primary (start-script/lease.sh). A primary that cannot renew it either stops when it ends, or gives it back once it is overdue: by a
-- report, or by WAL that a standby receives. The monitor sees both. If it has seen neither, a new primary need not wait for primary_demote_timeout.
-- `held_since` is no later than the start of the lease that the primary has confirmed, and null without that proof.
create unlogged table if not exists pgaf.lease (nodeid bigint primary key, session integer, held_since timestamptz, ends_at timestamptz not null);

-- Returns the seconds of the new lease, 0 if this node needs none, or null if it is being replaced and has to let its lease end.
-- `held` is the time since the caller has asked for its last lease. A person who has chosen a longer wait than the lease keeps that wait.
create or replace function pgaf.renew_lease(formation text, name text, held interval) returns integer language plpgsql
  security definer set search_path = pg_catalog, pg_temp set synchronous_commit = off as $$
declare
  silence constant interval := current_setting('pgautofailover.node_considered_unhealthy_timeout');
  seconds constant integer := greatest(ceil(extract(epoch from silence)), ${SHORTEST_LEASE});
  me record;
begin
  select * into me from pgautofailover.node where formationid = formation and nodename = name;
  if me.goalstate in ('draining', 'demote_timeout', 'demoted') then return null; end if;
  if me.goalstate = 'primary' and me.reportedstate = 'primary' and me.reportedrepstate in ('quorum', 'sync', 'potential', 'async')
     and current_setting('pgautofailover.primary_demote_timeout')::interval <= silence then
    insert into pgaf.lease as last values (me.nodeid, pg_backend_pid(), null, now() + (seconds + ${LEASE_MARGIN}) * interval '1 s')
    on conflict (nodeid) do update set session = excluded.session, ends_at = excluded.ends_at,
      held_since = case when last.session = excluded.session and held < interval '2 s'
                        then last.ends_at - (seconds + ${LEASE_MARGIN}) * interval '1 s' - held end;
    return seconds;
  end if;
  delete from pgaf.lease where nodeid = me.nodeid;
  return 0;
end $$;

-- Follows a report. `has_advanced` means that the node has more WAL than at its last one.
create or replace function pgaf.follow_lease(formation text, number integer, me bigint, reported_state text, has_advanced boolean) returns void
  language plpgsql as $$
declare holder bigint;
begin
  update pgaf.lease set held_since = null
   where held_since < now() - interval '${LEASE_OVERDUE} s' and (nodeid = me or has_advanced)
     and nodeid in (select nodeid from pgautofailover.node where formationid = formation and groupid = number);
  if reported_state <> 'stop_replication' then return; end if;

  -- A node that has not left the old primary may have received WAL that the monitor does not know of.
  select id into holder from pgaf.members(formation, number) join pgaf.lease on nodeid = id
   where goal = 'demote_timeout' and reported = 'primary' and held_since is not null and ends_at < now()
     and exists (select from pgaf.members(formation, number) where id = me and goal = 'stop_replication')
     and not exists (select from pgaf.members(formation, number) other
                      where other.id not in (me, nodeid) and not other.has_voted and other.goal <> 'join_secondary');
  if not found then return; end if;
  -- The monitor then finds the timeout expired, and answers this report with the next goal state.
  perform pgaf.record(holder, 'ends the wait: the lease of %s has ended');
  update pgautofailover.node set statechangetime = now() - current_setting('pgautofailover.primary_demote_timeout')::interval - interval '1 s'
   where nodeid = holder;
end $$;
