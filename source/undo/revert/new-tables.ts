import {
  type DatabaseClient,
  giveUp,
  psqlProgram,
  type SqlSession,
  valueOrThrow,
  withPsql,
} from '../../exec/psql-session.ts';
import {nameOf, shownName} from '../../postgres/table-names.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {isOfLargeObjects} from '../loss.ts';
import {findBrokenReferences} from '../rows/large-objects.ts';
import {withSuffix} from '../rows/side-tables.ts';
import {fingerprintQuery, readTables, rowsOf, type TableFacts} from '../rows/table-facts.ts';
import type {Accident} from './accident.ts';
import {sessionOnPrimary} from './current-schema.ts';
import {countedRows} from './revert-text.ts';

/** A table as it was, and its place under a new name. */
export type NewTable = {old: TableFacts; schema: string; ownName: string};

/** The tables that an accident has changed, or the one that the user has named. `suffix` is the end of their new names. */
export function newTablesOf({tables, tablesInCopy, table, differences}: Accident, suffix: string): readonly NewTable[] {
  const named = table === undefined ? undefined : tables.get(table);
  const all = named === undefined ? differences.map(({before}) => before) : [named];
  return [...tablesInCopy.values()]
    .filter(old => !isOfLargeObjects(old) && all.some(each => each.oid === old.oid))
    .map(old => ({old, schema: old.schema, ownName: withSuffix(old.ownName, suffix)}));
}

/** What the new tables lack, one sentence for each. Large objects have no new name, so they stay as they are. */
export async function findGapsInNewTables(
  psql: SqlSession,
  {differences}: Accident,
  tables: readonly NewTable[],
): Promise<readonly string[]> {
  const gaps = differences.some(({before, after}) => isOfLargeObjects(before) && after !== undefined)
    ? ['the large objects are as the accident has left them: an undo in place restores them']
    : [];
  const present = await readTables(psql);
  for (const {old, schema, ownName} of tables) {
    if (old.hasUnloggedRows) gaps.push(`no backup has the rows of the unlogged ${shownName(old)}`);
    const created = present.get(nameOf(schema, ownName));
    for (const {column, rows} of created === undefined ? [] : await findBrokenReferences(psql, created))
      gaps.push(`${column} lacks the large objects of ${countedRows(rows)}: \`--new-database\` has those of that time`);
  }
  return gaps;
}

/** Creates the tables in one transaction, with their primary key and their owner. A column whose type is gone becomes text. Returns a sentence for each. */
export function createTables(
  psql: SqlSession,
  copy: DatabaseClient,
  tables: readonly NewTable[],
  sent: (bytes: number) => void,
): Promise<readonly string[]> {
  return withPsql(copy(psqlProgram), async past => {
    const sentences: string[] = [];
    await psql.run(sessionOnPrimary, 'set idle_in_transaction_session_timeout = 0', 'begin');
    for (const table of tables) {
      const {old, schema, ownName} = table;
      const name = nameOf(schema, ownName);
      const columns = old.columns.map(each => each.name);
      const types = await psql.runAll(
        old.columns.map(
          ({type}) => `select case when to_regtype(${literal(type)}) is null then 'text' else ${literal(type)} end`,
        ),
      );
      const owning = `owner to ${identifier(old.owner)}`;
      if ((await psql.run(`select to_regnamespace(${literal(identifier(schema))}) is null`))[0] === 't')
        await psql.run(`create schema ${identifier(schema)}; alter schema ${identifier(schema)} ${owning}`);
      await psql.run(
        `create table ${name} (${columns.map((column, index) => `${identifier(column)} ${types[index]}`).join(', ')})`,
      );
      const values = old.columns
        .map((each, index) => `${identifier(each.name)}${types[index] === each.type ? '' : '::text'}`)
        .join(', ');
      const source = valueOrThrow(
        await copy(['psql', '-Xq', '-c', `copy (select ${values} from ${rowsOf(old)}) to stdout`]),
      );
      await psql.feed(`copy ${name} from stdin;`, source, sent);
      const key = old.keys
        .slice(0, 1)
        .map(each => `alter table ${name} add primary key (${each.map(identifier).join(', ')})`);
      await psql.attempt([...key, `alter table ${name} ${owning}`]);
      const [[then = ''], [now]] = await Promise.all([
        past.run(fingerprintQuery(old, columns)),
        psql.run(fingerprintQuery({...old, name, isPartitioned: false}, columns)),
      ]);
      if (then !== now)
        giveUp(`${shownName(table)} did not get the rows that ${shownName(old)} had; nothing was changed`);
      sentences.push(`${shownName(table)} is back with ${countedRows(Number.parseInt(then, 10))}`);
    }
    await psql.run('commit');
    return sentences;
  });
}
