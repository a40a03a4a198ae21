import {plainIdentifier} from '../../text/quoting.ts';
import {aligned, fewNames} from '../../text/words.ts';
import type {Look} from '../copy/look.ts';
import type {ReturnPlan, TableReturn} from './return-plan.ts';
import type {Inserted} from './send-back.ts';

function shownName(schema: string, name: string): string {
  return (schema === 'public' ? [name] : [schema, name]).map(plainIdentifier).join('.');
}

export function oldName({table}: TableReturn): string {
  return shownName(table.schema, table.name);
}

/** The table that has the rows afterwards. */
export function newName(each: TableReturn): string {
  const {schema, name, newName: renamed} = each.table;
  if (each.way === 'missing rows') return each.into.name.replace(/^public\./, '');
  return shownName(each.way === 'with its schema' ? each.schema : schema, each.way === 'new name' ? renamed : name);
}

function rowsText(rows: number | undefined): string {
  return rows === undefined ? '?' : rows.toLocaleString('en');
}

function wayWords(each: TableReturn): string {
  if (each.table.isUnlogged) return 'no row: it was unlogged';
  if (each.way === 'missing rows') return 'the rows whose key is missing';
  return newName(each) === oldName(each) ? 'under its own name' : `as ${newName(each)}`;
}

/** The table that the user sees before anything changes. */
export function lookLines({rowsThen, rowsNow, present}: Look, {tables}: ReturnPlan): readonly string[] {
  const rows = tables.map(each => {
    const {oid} = each.table;
    const now = present.tables[oid] === undefined ? 'gone' : rowsText(rowsNow.get(oid));
    return [oldName(each), rowsText(rowsThen.get(oid)), now, wayWords(each)];
  });
  return aligned([['TABLE', 'ROWS THEN', 'ROWS NOW', 'COMES BACK'], ...rows], [false, true, true]);
}

/** What the plan does, one sentence in a line. */
export function meaningLines({tables, schemas}: ReturnPlan): readonly string[] {
  const names = (way: TableReturn['way'], name = newName) =>
    fewNames(tables.filter(each => each.way === way).map(name));
  const line = (way: TableReturn['way'], words: (names: string) => string) =>
    names(way) === '' ? [] : [words(names(way))];
  return [
    ...schemas.map(({name}) => `creates the schema ${plainIdentifier(name)} with all that it had`),
    ...line('own name', all => `creates ${all} with rows, indexes, owner, grants and sequences`),
    ...line('new name', all => `creates ${all} with the old rows, without foreign keys and triggers`),
    ...line(
      'missing rows',
      all =>
        `inserts into ${all} the rows whose key is missing, also those that were deleted later on purpose; no trigger fires`,
    ),
    'it overwrites nothing, and the application keeps writing',
  ];
}

export function leftLines({left}: ReturnPlan): readonly string[] {
  const names = left.map(({kind, name}) => `the ${kind === 'parent' ? 'tie to its parent' : kind} ${name}`);
  return names.length === 0 ? [] : [`does not come back: ${fewNames(names)}`];
}

/** The SQL with which a person creates what does not come back. */
export function leftStatements({left}: ReturnPlan): readonly string[] {
  const statements = left.map(({statement}) => `${statement.replaceAll(/\n\s*/g, ' ')};`);
  return left.length === 0 ? [] : ['To create what did not come back, in psql:', ...statements];
}

export function resultText({rowsThen}: Look, {tables}: ReturnPlan, inserted: Inserted): string {
  const parts = tables.flatMap(each => {
    const {oid, isUnlogged} = each.table;
    if (each.way === 'not at all') return [];
    const counts = inserted.get(oid);
    if (counts === undefined)
      return `${newName(each)} is back with ${rowsText(isUnlogged ? 0 : rowsThen.get(oid))} rows`;
    const refused = counts.missing - counts.inserted;
    const rest = refused === 0 ? '' : `, and ${rowsText(refused)} stay out because a unique value of theirs is in use`;
    return `${rowsText(counts.inserted)} rows are back in ${newName(each)}${rest}`;
  });
  return fewNames(parts);
}
