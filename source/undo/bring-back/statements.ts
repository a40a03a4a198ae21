import {identifier, literal} from '../../text/quoting.ts';
import {type Member, memberName, type Present, rowsOf, tableName} from '../copy/look.ts';
import type {ReturnPlan, TableReturn} from './return-plan.ts';

/** A part of the input of psql on the primary: a text, or what a program prints in the copy. */
export type Part = {text: string} | {argv: readonly string[]};

/** Renames and cuts in the copy, so that pg_dump writes the tables as they are to be. Nobody has to edit its output. */
export function statementsForCopy(plan: ReturnPlan, present: Present): string {
  const renames = plan.tables.flatMap(each =>
    each.table.members.flatMap(member => {
      const name = nameInDump(member, each, present);
      return name === member.name
        ? []
        : `alter ${member.kind} ${memberName(member, member.name)} rename to ${identifier(name)}`;
    }),
  );
  const schemas = plan.schemas.flatMap(({schema, name}) =>
    name === schema.name ? [] : `alter schema ${identifier(schema.name)} rename to ${identifier(name)}`,
  );
  const all = [...plan.cut.flatMap(({cut}) => cut ?? []), ...renames, ...schemas];
  return ['begin', ...all, 'commit'].map(statement => `${statement};\n`).join('');
}

function nameInDump(member: Member, {way}: TableReturn, {taken}: Present): string {
  const isTaken = way === 'own name' && taken.includes(memberName(member, member.name));
  return way === 'new name' || isTaken ? member.newName : member.name;
}

/** One transaction on the primary, without its `commit`. It only creates and inserts. */
export function partsForPrimary(plan: ReturnPlan, present: Present): readonly Part[] {
  const whole = plan.tables.filter(({way}) => way === 'own name' || way === 'new name');
  const missing = new Set(whole.map(({table}) => table.schema).filter(name => !Object.hasOwn(present.schemas, name)));
  const tables = whole.flatMap(each =>
    each.table.members
      .filter(({kind}) => kind === 'table')
      .map(member => `--table=${memberName(member, nameInDump(member, each, present))}`),
  );
  const schemas = plan.schemas.flatMap(({name, schema}) => [
    `--schema=${identifier(name)}`,
    ...schema.extensions.map(extension => `--extension=${identifier(extension)}`),
  ]);
  const dump = (options: readonly string[]) =>
    options.length === 0
      ? []
      : [{argv: ['pg_dump', '--strict-names', '--no-tablespaces', '--no-blobs', '--no-publications', ...options]}];
  return [
    {text: 'begin;\n'},
    ...plan.schemas.flatMap(({name, replacesEmpty}) =>
      replacesEmpty ? {text: `drop schema ${identifier(name)} restrict;\n`} : [],
    ),
    ...[...missing].map(name => ({text: `create schema ${identifier(name)};\n`})),
    ...dump(schemas),
    ...dump(tables),
    ...missingRows(plan.tables),
  ];
}

/**
 * Inserts the rows whose key is missing. No trigger fires, so the rows stay as they were, and their order does not matter. The foreign keys are checked
 * at the end. psql prints `rows OID INSERTED MISSING` for each table.
 */
function missingRows(tables: readonly TableReturn[]): readonly Part[] {
  const targets = tables.flatMap(each => (each.way === 'missing rows' ? each : []));
  if (targets.length === 0) return [];
  const inserts = targets.flatMap(({table, into}): readonly Part[] => {
    const [staged, columns] = [`pg_temp.pgaf_undo_${table.oid}`, table.columns.map(identifier).join(', ')];
    const keyOf = (alias: string) => into.key.map(name => `${alias}.${identifier(name)}`).join(', ');
    return [
      {
        text: `create temporary table ${staged} on commit drop as select ${columns} from ${into.name} limit 0;\ncopy ${staged} from stdin;\n`,
      },
      {argv: ['psql', '-Xq', '-c', `copy (select ${columns} from ${rowsOf(tableName(table), table)}) to stdout`]},
      {
        text: `\\.
analyze ${staged};
delete from ${staged} s using ${rowsOf(into.name, into)} t where (${keyOf('s')}) = (${keyOf('t')});
select count(*) as missing from ${staged} \\gset
insert into ${into.name} (${columns}) overriding system value select ${columns} from ${staged} on conflict do nothing;
\\echo rows ${table.oid} :ROW_COUNT :missing
`,
      },
    ];
  });
  const afterwards = (write: typeof checkForeignKeys) =>
    targets.map(({table, into}) => ({text: write(`pg_temp.pgaf_undo_${table.oid}`, into)}));
  const begin =
    "set local session_replication_role = replica; set local lock_timeout = '5s'; set local row_security = off;\n";
  return [{text: begin}, ...inserts, ...afterwards(checkForeignKeys), ...afterwards(advanceSequences)];
}

type Target = Present['tables'][string];

function checkForeignKeys(staged: string, {name, key}: Target): string {
  const columns = (alias: string, table: string, numbers: string) =>
    `(select string_agg(format('${alias}.%I', attname), ', ' order by place) from unnest(${numbers}) with ordinality as k (number, place)
       join pg_attribute on attrelid = ${table} and attnum = number)`;
  return `select format('do %L', format('begin if exists (select from %s t join ${staged} using (%s) where (%3$s) is not null
    and not exists (select from %4$s r where (%5$s) = (%3$s) for key share)) then raise exception using message = %6$L; end if; end',
  conrelid::regclass, ${literal(key.map(identifier).join(', '))}, ${columns('t', 'conrelid', 'conkey')},
  confrelid::regclass, ${columns('r', 'confrelid', 'confkey')},
  format('rows of %s refer to rows that %s no longer has', conrelid::regclass, confrelid::regclass)))
from pg_constraint where contype = 'f' and conparentid = 0
  and conrelid in (select ${literal(name)}::regclass union select relid from pg_partition_tree(${literal(name)})) \\gexec
`;
}

/** After `TRUNCATE … RESTART IDENTITY`, a sequence would give the keys of the old rows again. It only ever moves forward. */
function advanceSequences(staged: string, {name}: Target): string {
  return `select format('select setval(%L, max(%2$I)) from ${staged} having max(%2$I) >= (select last_value from %1$s)', seqrelid::regclass, attname)
from pg_attribute join pg_sequence on seqrelid = case when attnum > 0 then pg_get_serial_sequence(${literal(name)}, attname)::regclass end and seqincrement > 0
where attrelid = '${staged}'::regclass and attnum > 0 and atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) \\gexec
`;
}
