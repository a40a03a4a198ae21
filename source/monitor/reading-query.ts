/** The session in which a primary renews its lease has this application_name, followed by the name of the node. */
export const leaseSessionPrefix = 'pgaf lease ';

const isGuard = `t.tgrelid = 'pgautofailover.node'::regclass and t.tgname = 'pgaf_guard'`;

/** The revision of the election guard, which is the comment of its trigger. It is -1 without the trigger, and 0 without such a comment. */
export const guardRevisionQuery = `coalesce((select coalesce(substring(pg_catalog.obj_description(t.oid, 'pg_trigger') from '^[0-9]{1,6}$')::int, 0)
                                from pg_catalog.pg_trigger t where ${isGuard}), -1)`;

/**
 * Reads the monitor in one statement, which means one snapshot and one round trip. $1 is the formation, and $2 the event id to continue from (below 0:
 * the last 200 events). The result is one JSON column, `reading`. Whole rows become JSON, so that columns are found by name and new columns of a newer
 * extension do no harm. Ages are computed by the monitor's clock. The query reads only tables, because the extension's functions take locks, and one of
 * them can crash the monitor.
 */
export const readingQuery = `
select json_build_object(
  'version', (select extversion from pg_catalog.pg_extension where extname = 'pgautofailover'),
  'server_time', extract(epoch from clock_timestamp()) * 1000,
  'uptime', extract(epoch from clock_timestamp() - pg_postmaster_start_time()),
  'formation', (select to_json(f) from pgautofailover.formation f where f.formationid = $1::text),
  'formations', (select json_agg(f.formationid order by f.formationid) from pgautofailover.formation f),
  'settings', (select json_object_agg(name, current_setting('pgautofailover.' || name, true))
                 from unnest(array['health_check_period', 'health_check_timeout', 'health_check_max_retries',
                                   'health_check_retry_delay', 'node_considered_unhealthy_timeout', 'primary_demote_timeout',
                                   'startup_grace_period', 'enable_sync_wal_log_threshold', 'promote_wal_log_threshold']) as name),
  'nodes', (select coalesce(json_agg(to_jsonb(n) || jsonb_build_object(
                'sysidentifier', n.sysidentifier::text,
                'report_age', extract(epoch from clock_timestamp() - n.reporttime),
                'health_age', extract(epoch from clock_timestamp() - n.healthchecktime),
                'state_age', extract(epoch from clock_timestamp() - n.statechangetime)) order by n.nodeid), '[]'::json)
              from pgautofailover.node n where n.formationid = $1::text),
  'elsewhere', (select json_agg(json_build_object('id', o.nodeid, 'formation', o.formationid))
                  from (select nodeid, formationid from pgautofailover.node where formationid <> $1::text order by nodeid limit 100) o),
  'event_table', (select json_build_object('rows', c.reltuples::bigint, 'bytes', c.relpages::bigint * current_setting('block_size')::int)
                    from pg_catalog.pg_class c where c.oid = 'pgautofailover.event'::regclass),
  'guard_revision', ${guardRevisionQuery},
  'guard_enabled', exists (select from pg_catalog.pg_trigger t where ${isGuard} and t.tgenabled in ('O', 'A')),
  'lease', exists (select from pg_catalog.pg_stat_get_activity(null) a join pgautofailover.node n on a.application_name = '${leaseSessionPrefix}' || n.nodename
                    where n.formationid = $1::text and n.reportedstate = 'primary'),
  'connections', (select count(*) from pg_catalog.pg_stat_get_activity(null) a where a.datid is not null and a.usesysid is not null),
  'most_connections', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
  'last_event', (select max(e.eventid) from pgautofailover.event e),
  'events', (select coalesce(json_agg(to_jsonb(e) || jsonb_build_object(
                'at', extract(epoch from e.eventtime) * 1000) order by e.eventid), '[]'::json)
               from (select * from pgautofailover.event
                      where formationid = $1::text
                        and eventid > case when $2::bigint >= 0 then $2::bigint
                                           else coalesce((select min(r.eventid)
                                                            from (select eventid from pgautofailover.event where formationid = $1::text
                                                                   order by eventid desc limit 200) r) - 1, 0) end
                      order by eventid limit 500) e)
) as reading`;

/** How many events one read returns at most; a full page means that there are more. */
export const eventPage = 500;
