import type {DatabaseClient, SqlSession} from '../../exec/psql-session.ts';
import {nameOf, shownName} from '../../postgres/table-names.ts';
import {plainIdentifier} from '../../text/quoting.ts';
import {counted} from '../../text/words.ts';
import {isOfLargeObjects} from '../loss.ts';
import {isWrittenSince} from '../rows/conflicts.ts';
import {findBrokenReferences} from '../rows/large-objects.ts';
import {missingRows} from '../rows/missing.ts';
import {sideTable} from '../rows/side-tables.ts';
import {columnAt, hasKey, nameAt, type StagedDifference} from '../rows/staged.ts';
import {columnOf, rowsOf, type TablesByName} from '../rows/table-facts.ts';
import {unquoted} from '../schema/table-text.ts';
import type {Accident} from './accident.ts';
import type {CurrentSchema} from './current-schema.ts';

/** Something that is not as before the accident. `statements` would change it back, or show it. */
export type Leftover = {label: string; reason: string; statements: string};

/** Counts the rows that were written without a trigger, or into a narrower type. It has to run before the undo writes any. */
export async function findAffectedWrites(
  psql: SqlSession,
  {transactions, differences}: Accident,
  {plan, states, tables}: CurrentSchema,
): Promise<readonly Leftover[]> {
  const leftovers: Leftover[] = [];
  for (const {verb, objects} of plan.changes) {
    const [{kind, label, needs, table}] = objects;
    const name = table?.name ?? needs.map(key => states.before.get(key)?.table?.name).find(Boolean);
    const facts = tables.get(name ?? '');
    const hasCutValues = differences.some(
      ({before, columns, changed}) =>
        before.name === name && changed.includes(columns.indexOf(unquoted(table?.column?.name ?? '')) + 1),
    );
    const isMissed = kind === 'TRIGGER' && verb !== 'remove';
    if (facts === undefined || !(isMissed || (kind === 'COLUMN' && verb === 'change back' && hasCutValues))) continue;
    const written = `from ${rowsOf(facts)} t where ${isWrittenSince(transactions)}`;
    const rows = Number(await psql.run(`select count(*) ${written}`));
    if (rows > 0)
      leftovers.push({
        label: `up to ${rows.toLocaleString('en')} later ${rows === 1 ? 'row' : 'rows'} of ${shownName(facts)}`,
        reason: isMissed ? `written without the ${label}` : `written while the ${label} had another type`,
        statements: `-- This also shows the rows that the undo has written.\nselect * ${written};\n`,
      });
  }
  return leftovers;
}

/**
 * A row that was updated since, and still has a value of the accident, may have got that value again. The WAL does not say which columns an UPDATE has set.
 * This has to run before the undo writes any row.
 */
export async function findRewrittenRows(
  psql: SqlSession,
  {transactions}: Accident,
  table: StagedDifference,
  sideSchema: string,
): Promise<readonly string[]> {
  const {before, after, now, stage, key, changed, common} = table;
  const isThere = (place: number) => columnOf(now, nameAt(table, place)) !== undefined;
  const places = changed.filter(place => common.includes(place) && isThere(place));
  if (now === undefined || now.files !== after?.files || isOfLargeObjects(now)) return [];
  if (places.length === 0 || key.length === 0 || !key.every(isThere)) return [];
  const hasValue = (place: number) =>
    `s.was[${place}] is distinct from s.became[${place}] and ${columnAt(table, place)}::text collate "C" is not distinct from s.became[${place}]`;
  const rows = Number(
    await psql.run(`select count(*) from ${stage} s join ${rowsOf(now)} t on ${hasKey(table, 's.became')}
      where s.was is not null and ${isWrittenSince(transactions)} and (${places.map(hasValue).join(' or ')})`),
  );
  const saved = shownName(sideTable(sideSchema, before, 'replaced'));
  return rows === 0
    ? []
    : [
        `${counted(rows, 'row')} of ${shownName(before)}, updated since, may have got the accident's value on purpose; see ${saved}`,
      ];
}

/** `--at` restores one table. This counts what the tables that refer to it lack, because a DELETE may have cascaded to them. */
export async function findMissingChildren(
  accident: Accident,
  primary: DatabaseClient,
  tables: TablesByName,
): Promise<readonly Leftover[]> {
  const {copy, table, transactions, tablesInCopy} = accident;
  if (accident.counted === undefined && transactions.length > 0) return [];
  const leftovers: Leftover[] = [];
  for (const renamed of accident.tables.values()) {
    const old = tablesInCopy.values().find(({oid}) => oid === renamed.oid);
    if (
      old === undefined ||
      renamed.name === table ||
      !renamed.references.some(({parent}) => nameOf(...parent) === table)
    )
      continue;
    const rows = await missingRows({copy, counted: {old, renamed}}, primary, tables);
    if (rows > 0)
      leftovers.push({
        label: `the rows of ${shownName(renamed)}`,
        reason: `it lacks ${rows.toLocaleString('en')} of that time: repeat the undo with that table`,
        statements: '',
      });
  }
  return leftovers;
}

/** What the primary lacks after an undo, and no copy can give back. */
export async function findLastingDamage(
  psql: SqlSession,
  {droppedRoles}: Accident,
  staged: readonly StagedDifference[],
  tables: TablesByName,
): Promise<readonly Leftover[]> {
  const roles = await psql.run('select rolname from pg_roles');
  const leftovers: Leftover[] = droppedRoles
    .filter(role => !roles.includes(role))
    .map(role => ({
      label: `role ${plainIdentifier(role)}`,
      reason: 'undo restores no role: create it, and repeat the undo',
      statements: `create role ${plainIdentifier(role)};\n`,
    }));
  for (const {before, stage, columns} of staged) {
    const now = tables.get(before.name);
    if (now === undefined) continue;
    const among = (column: string) => {
      const place = columns.indexOf(column) + 1;
      return `select was[${place}] from ${stage} where was[${place}] is distinct from became[${place}]`;
    };
    const old = {...now, columns: now.columns.filter(({name}) => columnOf(before, name) !== undefined)};
    for (const {column, rows, query} of await findBrokenReferences(psql, old, among))
      leftovers.push({
        label: `the large objects of ${column}`,
        reason: `${rows.toLocaleString('en')} are still missing: look for their entry in \`pgaf undo --list\``,
        statements: query,
      });
  }
  return leftovers;
}
