-- Appends the rows that a turn of other transactions touches to the file `others`, as they are now. It runs on a standby, so it can create nothing.
do $$
declare
  turn jsonb = current_setting('pgaf.turn');
  folder text = current_setting('pgaf.folder');
  part record;
begin
  for part in
    with touched (file, places) as (
      select words[1]::oid, array_agg(format('(%s,%s)', words[2], item)::tid)
        from string_to_table(pg_read_file(folder || '/places/' || (turn ->> 'root'), (turn ->> 'start')::bigint, (turn ->> 'bytes')::bigint, true), E'\n') as line,
          string_to_array(line, ' ') as words,
          -- The item 0 stands for all that a page can hold.
          generate_series(greatest(words[3]::int, 1), case words[3] when '0' then 291 else words[3]::int end) as item
        group by 1
      union all
      select file::oid, null from jsonb_array_elements_text(turn -> 'wholeFiles') as file)
    select leaf.oid::regclass as leaf, places, root.oid as root, array[nspname, root.relname] as name, columns.*
      from touched
      join pg_class leaf on leaf.relfilenode = file and leaf.relkind = 'r' and leaf.relpersistence = 'p'
      join pg_class root on root.oid = coalesce(pg_partition_root(leaf.oid), leaf.oid)
      join pg_namespace on pg_namespace.oid = root.relnamespace,
      lateral (select array_agg(attnum) as numbers, array_agg(attname) as names, string_agg(format('t.%I::text collate "C"', attname), ', ') as texts
        from pg_attribute where attrelid = root.oid and attnum > 0 and not attisdropped) as columns
  loop
    execute format('copy (select %L, %L, %L, %L, %L, %L, array[%s]::text[] from only %s t where %s) to program %L',
      turn ->> 'position', turn ->> 'isAfter', part.root, part.name, part.numbers, part.names, part.texts, part.leaf,
      case when part.places is null then 'true' else format('ctid = any (%L::tid[])', part.places) end, format('cat >>%s/others', folder));
  end loop;
end $$
