-- The 30 largest tables of a database. Measuring a table takes a brief share lock, so one that is locked exclusively gets the planner's estimate.
-- Only a vacuum updates the estimate of TOAST, so the size of its first file, which needs no lock, stands in for that.
with candidates as (
  select c.oid, n.nspname, c.relname, c.relpages, toast, greatest(s.last_vacuum, s.last_autovacuum) as vacuumed
  from pg_class c
  join pg_namespace n on n.oid = c.relnamespace
  left join pg_stat_all_tables s on s.relid = c.oid
  cross join lateral coalesce((pg_stat_file(pg_relation_filepath(c.reltoastrelid), true)).size, 0) toast
  where c.relkind in ('r', 'm') and c.relpersistence <> 't' and (c.oid >= 16384 or c.relname = 'pg_largeobject' and c.relpages > 0)
  order by greatest(c.relpages * 100::bigint, s.n_live_tup + s.n_dead_tup) + toast * 100 / 8192 desc
  limit 2000
), locked as (
  select coalesce(i.indrelid, l.relation) as oid
  from pg_locks l left join pg_index i on i.indexrelid = l.relation
  where l.mode = 'AccessExclusiveLock' and l.relation is not null
), measured as (
  select *, case when oid in (select oid from locked) then relpages * 8192::bigint + toast else pg_total_relation_size(oid) end as bytes
  from candidates
)
select jsonb_build_object(
  'name', concat_ws('.', current_database(), nullif(nspname, 'public'), relname),
  'bytes', bytes,
  'vacuumed', round(extract(epoch from now() - vacuumed)),
  'vacuum', (
    select max(100 * heap_blks_scanned / greatest(heap_blks_total, 1))
    from pg_stat_progress_vacuum where relid = measured.oid and datname = current_database()))
from measured where bytes is not null order by bytes desc limit 30
