-- pg_autoctl sleeps for a second unless a notification comes. None comes when a timeout ends, and the node whose report causes a decision is not
-- listening yet. The monitor's container calls this again and again. It changes no table. No node has the group -1, so none logs the notification.
create or replace procedure pgaf.wake_nodes() language plpgsql as $$
declare
  silence constant interval := current_setting('pgautofailover.node_considered_unhealthy_timeout');
  is_busy boolean;
begin
  -- A notification wakes every keeper. So a decision waits until its keeper listens, or a client that is no other node.
  with listeners as (
    select coalesce(host(client_addr), '') as address from pg_stat_activity
     where query = 'LISTEN "state"' and query_start > now() - interval '0.3 s'),
  moments as (
    select node, statechangetime as at, reporttime <= statechangetime and reporttime > now() - interval '2 s' and exists (
             select from listeners where address = nodehost or address not in (select nodehost from pgautofailover.node)) as is_due
      from pgautofailover.node node where goalstate <> reportedstate
    union all
    select node, at, now() - at between interval '0' and interval '0.15 s' from (
      select node, reporttime + silence from pgautofailover.node node where goalstate = 'primary' and health = 0
      union all
      select node, ends_at from pgautofailover.node node join pgaf.lease using (nodeid) where goalstate = 'demote_timeout') timeouts (node, at)),
  due as materialized (
    select pg_notify('state', json_build_object('type', 'state', 'formation', (node).formationid, 'groupId', -1, 'nodeId', (node).nodeid,
             'name', (node).nodename, 'host', (node).nodehost, 'port', (node).nodeport, 'reportedState', (node).reportedstate,
             'goalState', (node).goalstate, 'health', case (node).health when 1 then 'good' when 0 then 'bad' else 'unknown' end)::text)
      from (select node from moments where is_due limit 1) latest)
  select (select count(*) from due) > 0 or exists (select from moments where now() - at between interval '-1 s' and interval '3 s') into is_busy;
  commit;
  perform pg_sleep(case when is_busy then 0.05 else 0.5 end);
end $$;
