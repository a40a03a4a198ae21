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

-- A standby repeats this report in every health check while its files are damaged.
create table if not exists pgaf.damage (nodeid bigint primary key, reported_at timestamptz not null);
grant usage on schema pgaf to autoctl_node;
grant select, insert, update on pgaf.damage to autoctl_node;

create or replace function pgaf.is_damaged(id bigint) returns boolean language sql stable
  as $$ select exists (select from pgaf.damage where nodeid = id and reported_at > now() - interval '2 min') $$;

create or replace function pgaf.takes_writes(state text) returns boolean language sql immutable
  as $$ select state in ('single', 'wait_primary', 'primary', 'join_primary', 'apply_settings') $$;

create or replace function pgaf.has_won(state text) returns boolean language sql immutable
  as $$ select state in ('fast_forward', 'prepare_promotion', 'stop_replication') $$;

-- The nodes of a group. A node has voted once its running PostgreSQL has reported a position in the election.
drop function if exists pgaf.members;
create function pgaf.members(formation text, number integer)
  returns table (id bigint, reported text, goal text, lsn pg_lsn, priority integer, quorum boolean, health integer, standing text,
                 is_last_primary boolean, may_be_forked boolean, has_voted boolean, is_reporting boolean, has_waited boolean)
  language sql stable as $$
  select nodeid, reportedstate::text, goalstate::text, reportedlsn, candidatepriority, replicationquorum, health, coalesce(standing, ''),
         coalesce(standing not in ('replaced', 'rejoining'), false), coalesce(standing in ('replaced', 'rejoining'), false),
         reportedstate = 'report_lsn' and goalstate = 'report_lsn' and walreporttime >= statechangetime,
         reportedpgisrunning and reporttime > now() - current_setting('pgautofailover.node_considered_unhealthy_timeout')::interval,
         statechangetime < now() - current_setting('pgautofailover.primary_demote_timeout')::interval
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
