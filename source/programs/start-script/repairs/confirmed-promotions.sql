-- A row only if the guard has confirmed every promotion since this node was the primary, and the first of them is the one that left its timeline.
with me as (select nodeid, formationid, groupid from pgautofailover.node where formationid = :'formation' and nodename = :'me'),
events as (
  select event.*, reportedstate::text = any (leading_states) and goalstate::text = any (leading_states) as is_leading
    from pgautofailover.event join me using (formationid, groupid),
         (select '{prepare_promotion,stop_replication,wait_primary,primary,single,join_primary,apply_settings}'::text[]) states (leading_states)
   where eventid > (select max(eventid) from pgautofailover.event join me using (nodeid) where goalstate in ('primary', 'apply_settings'))),
marked as (select *, is_leading and not lag(is_leading, 1, false) over (partition by nodeid order by eventid) as is_promotion from events),
turns as (
  select eventid, is_promotion, lag(reportedtli) over earlier as timeline, lag(reportedlsn) over earlier as lsn,
         lag(nodeid) over earlier = nodeid and lag(description) over earlier like 'pgaf guard confirms: %' as is_confirmed
    from marked
   where is_promotion or description like 'pgaf guard confirms: %' or description like 'pgaf guard is overruled: %'
  window earlier as (order by eventid))
select 'the guard has confirmed the promotion in event ' || eventid
  from (select * from turns where is_promotion order by eventid limit 1) first
 where timeline = :'timeline' and lsn <= :'fork' and not exists (select from turns where is_promotion and is_confirmed is not true)
