import type {DatabaseClient, SqlSession} from '../../exec/psql-session.ts';
import {literal} from '../../text/quoting.ts';
import {savingDropped, sideTable} from '../rows/side-tables.ts';
import {fingerprintQuery, readTables, type TableFacts, type TablesByName} from '../rows/table-facts.ts';
import {guard} from '../schema/change-methods.ts';
import {readSchema, type Schema} from '../schema/objects.ts';
import {
  planSchema,
  type SchemaChange,
  type SchemaPlan,
  type SchemaVersions,
  withoutTable,
} from '../schema/schema-plan.ts';
import type {Accident} from './accident.ts';

/** The schema on the primary, and what of the accident can go back in it. */
export type CurrentSchema = {states: SchemaVersions; tables: TablesByName; plan: SchemaPlan};

/** No trigger of the application sees what an undo does. A session that has lost pgaf must not keep its locks. */
export const sessionOnPrimary =
  "set session_replication_role = replica; set idle_in_transaction_session_timeout = '30s'; set max_parallel_workers_per_gather = 0";

/** Without the state after an accident, only what is missing now counts as lost. */
export function statesOf({schemas: {before, after}}: Accident, now: Schema): SchemaVersions {
  return {before, now, after: after ?? new Map([...before].filter(([key]) => now.has(key)))};
}

/** Reads the primary, and changes nothing. `sideSchema` gets the values of what is dropped. */
export async function readCurrentSchema(
  accident: Accident,
  psql: SqlSession,
  primary: DatabaseClient,
  sideSchema: string,
): Promise<CurrentSchema> {
  const [now, tables] = await Promise.all([readSchema(primary), readTables(psql)]);
  const removals = new Map<string, string>();
  for (const [key, {table, column, columns, condition, fingerprint}] of accident.additions) {
    const facts = tables.get(table);
    if (facts === undefined) continue;
    const query = fingerprintQuery(facts, columns, condition);
    const [answer] = await psql.attempt([query]);
    if (answer?.rows[0] !== fingerprint) continue;
    const side = sideTable(sideSchema, facts, column === undefined ? 'dropped' : `${column}_dropped`);
    const isUsed = guard(`(${query}) <> ${literal(fingerprint)}`, 'it was used since');
    removals.set(key, `LOCK TABLE ${table};\n${isUsed}${savingDropped(side, facts, columns, condition)}`);
  }
  let states = statesOf(accident, now);
  const [drops, left]: [SchemaChange[], Map<string, TableFacts>] = [[], new Map(tables)];
  for (const {name, oid} of accident.replaced) {
    const hasRows = `exists (select from ${name})`;
    const present = tables.get(name);
    if (
      present !== undefined &&
      (present.oid !== oid || (await psql.attempt([`select ${hasRows}`]))[0]?.rows[0] !== 'f')
    )
      continue;
    const freed = withoutTable(states, name, `LOCK TABLE ${name};\n${guard(hasRows, 'it was used since')}`);
    if (freed === undefined) continue;
    states = freed.states;
    drops.push(...freed.removals);
    left.delete(name);
  }
  const {changes, conflicts} = planSchema(states, accident.table, ({key}) => removals.get(key));
  return {states, tables: left, plan: {changes: [...drops, ...changes], conflicts}};
}
