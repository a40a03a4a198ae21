import type {SequenceUsage} from '../../cluster/readings/postgres/sequence.ts';
import {latest, type Sample} from '../../cluster/sample.ts';
import type {SetupReading} from '../../cluster/setup/setup-reading.ts';
import {number, parseJsonObject, text} from '../../text/json.ts';

/**
 * The columns that sequences fill: the column that owns one, and each column whose default is nothing but its next value. `pg_get_expr` gets no table,
 * because it would lock it. So it must not get the expression of a generated column, which refers to other columns.
 */
const filled = `
select objid, refobjid, refobjsubid from pg_depend where classid = 1259 and refclassid = 1259 and deptype in ('a', 'i')
union all
select d.refobjid, f.adrelid, f.adnum from pg_depend d join pg_attrdef f on d.classid = 2604 and f.oid = d.objid and d.refclassid = 1259
 where d.deptype = 'n' and pg_get_expr(case when strpos(f.adbin, '{VAR ') = 0 then f.adbin end, 0) ~ $p$^[(]*nextval[(]'([^']|'')*'::regclass[)]([)]::[^()]*)*($)$p$`;

/** For each sequence, the narrowest column of the type smallint or integer that it fills, or of a domain over one. A parent comes before its partitions. */
const narrowest = `
select distinct on (f.id) f.id, a.attrelid, a.attnum, t.most
  from (${filled}) f(id, owner, place)
  join pg_attribute a on a.attrelid = f.owner and a.attnum = f.place join pg_type y on y.oid = a.atttypid
  join (values (21, 32767), (23, 2147483647)) t(type, most) on t.type = coalesce(nullif(y.typbasetype, 0), y.oid)::int
 order by f.id, t.most, a.attinhcount, a.attrelid`;

/** Selects the sequences that can run out, because of their own limit or the type of a column. */
const narrow = `
select s.seqrelid, s.seqstart, t.attrelid, t.attnum, row_number() over () / 25 as batch,
       case when s.seqincrement > 0 then least(s.seqmax, t.most) else greatest(s.seqmin, -t.most - 1) end as last
  from pg_sequence s join pg_class c on c.oid = s.seqrelid and c.relpersistence = 'p'
  left join (${narrowest}) t on t.id = s.seqrelid
 where not s.seqcycle and least(s.seqmax::numeric - s.seqmin, t.most) < 1e15`;

/**
 * Reads a sequence's value as of the last checkpoint from its file. The file is one page with one row, whose first eight bytes are the value in
 * little-endian order. A page that was never written has only zeros.
 */
const inFile = `
select nullif(($$x$$ || string_agg(substr(bytes, at, 2), $$$$ order by at desc))::bit(64)::bigint, 0)
  from encode(pg_read_binary_file(pg_relation_filepath(id), current_setting($$block_size$$)::int - 32, 8, true), $$hex$$) bytes,
       generate_series(1, 15, 2) at where length(bytes) = 16`;

const ofBatch = `
select $$sequence $$ || jsonb_build_object($$database$$, current_database(), $$name$$, id::regclass, $$first$$, first, $$last$$, last,
    $$value$$, value, $$table$$, owner::regclass, $$column$$, (select quote_ident(attname) from pg_attribute
      where attrelid = owner and attnum = place))::text
  from unnest(%L::oid[], %L::numeric[], %L::numeric[], %L::oid[], %L::int[]) s(id, first, last, owner, place),
       lateral (select case when pg_is_in_recovery() then pg_sequence_last_value(id) else (${inFile}) end offset 0) v(value)
 where abs(value - first) * 2 >= abs(last - first)`;

/**
 * psql's input that lists a database's sequences that are half used up. Querying a sequence takes a lock that `ALTER SEQUENCE` would wait for, so a
 * primary reads the file instead. A standby queries a few in each transaction, because thousands at once would fill the lock table.
 */
export const sequencesStatement =
  `select format('${ofBatch}', array_agg(seqrelid), array_agg(seqstart), array_agg(last),
  array_agg(attrelid), array_agg(attnum)) from (${narrow}) n group by batch \\gexec`.replaceAll(/\s+/g, ' ');

const mostKept = 5;

/** Parses the output of `sequencesStatement`, and keeps the sequences that are closest to running out. */
export function parseSequences(lines: readonly string[]): readonly SequenceUsage[] {
  const all = lines.flatMap((line): readonly SequenceUsage[] => {
    const row = parseJsonObject(line) ?? {};
    const [first, last, value] = [row.first, row.last, row.value].map(number);
    const [table, column] = [text(row.table), text(row.column)];
    if (first === undefined || last === undefined || value === undefined) return [];
    const total = Math.abs(last - first) + 1;
    const left = Math.max(0, total - 1 - Math.abs(value - first));
    const names = {database: text(row.database) ?? '', name: text(row.name) ?? ''};
    return [{...names, total, left, ...(table === undefined || column === undefined ? {} : {narrow: {table, column}})}];
  });
  return all.toSorted((one, other) => one.left / one.total - other.left / other.total).slice(0, mostKept);
}

/** Adds to each sequence pgaf's first reading of it, which shows how fast its numbers are used. */
export function withFirstValues(
  before: Sample<SetupReading> | undefined,
  after: SetupReading,
  at: number,
): SetupReading {
  const sequences = after.sequences?.map(sequence => {
    const same = latest(before)?.value.sequences?.find(
      ({database, name, left}) => database === sequence.database && name === sequence.name && left >= sequence.left,
    );
    return {...sequence, first: same?.first ?? {at, left: sequence.left}};
  });
  return sequences === undefined ? after : {...after, sequences};
}
