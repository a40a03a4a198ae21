-- The monitor wants something else of this node, or has a primary. One that was lost can keep its states during an election, but not its reports.
select not exists (
  select from pgautofailover.node me
   where formationid = :'formation' and nodename = :'me' and goalstate = 'report_lsn'
     and not exists (select from pgautofailover.node
                      where formationid = me.formationid and groupid = me.groupid and goalstate in ('primary', 'wait_primary')
                        and reportedstate = goalstate and reportedpgisrunning and health = 1 and reporttime > now() - interval '3 seconds'))
