import {type DatabaseClient, psqlProgram, valueOrThrow, withPsql} from '../../exec/psql-session.ts';
import {columnOf, rowsOf, type TableFacts, type TablesByName, textsOf} from './table-facts.ts';

/** A table in the earlier copy, and the same with the names that the primary has. */
export type CountedTable = {old: TableFacts; renamed: TableFacts};

/** How many rows of the earlier copy the primary lacks, whoever has deleted them. Only a hash of each key leaves the primary. */
export async function missingRows(
  {copy, counted}: {copy: DatabaseClient; counted: CountedTable | undefined},
  primary: DatabaseClient,
  tables: TablesByName,
): Promise<number> {
  if (counted === undefined) return 0;
  const {old, renamed} = counted;
  const now = tables.get(renamed.name);
  const isKept = renamed.columns.map(
    ({name, type}) => columnOf(now, name)?.type === type && (renamed.keys[0]?.includes(name) ?? true),
  );
  const hashes = (facts: TableFacts, source: TableFacts) =>
    `select md5(${textsOf(
      facts,
      facts.columns.flatMap(({name}, index) => (isKept[index] ? name : [])),
    )}::text)::uuid from ${rowsOf(source)} t`;
  return withPsql(copy(psqlProgram), async psql => {
    await psql.run('create temporary table present (hash uuid)');
    if (now !== undefined)
      await psql.feed(
        'copy pg_temp.present from stdin;',
        valueOrThrow(await primary(['psql', '-Xq', '-c', `copy (${hashes(renamed, now)}) to stdout`])),
        () => undefined,
      );
    const numbered = (query: string) => `(select hash, count(*) from (${query}) as hashes (hash) group by 1)`;
    const query = `select coalesce(sum(greatest(0, old.count - coalesce(new.count, 0))), 0)
      from ${numbered(hashes(old, old))} as old left join ${numbered('table pg_temp.present')} as new using (hash)`;
    return Number(await psql.run(query));
  });
}
