import type {Action} from '../actions/action.ts';
import {primaryContainer} from '../backup/serving-nodes.ts';
import {orProblem, withPsql} from '../exec/psql-session.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {size} from '../text/size.ts';
import {undoAction} from './revert/undo-action.ts';
import {sideSchemaPrefix} from './schema/objects.ts';
import {ask, type UndoContext} from './undo-context.ts';

const schemaPattern = `^${sideSchemaPrefix}[0-9]{8}_[0-9]{6}$`;

/** The schemas in which undos have kept rows, with their bytes. */
export const leftoversQuery = `select nspname, coalesce(sum(pg_total_relation_size(c.oid)), 0) from pg_namespace n
  left join pg_class c on relnamespace = n.oid and relkind = 'r' where nspname ~ '${schemaPattern}' group by 1 order by 1;`;

/** Without CASCADE, so that it fails if anything else depends on a table. */
export function dropLeftovers(schemas: readonly string[]): string {
  return `do $$ declare kept regclass; begin
    for kept in select oid from pg_class where relkind = 'r' and relnamespace::regnamespace::text = any('{${schemas}}') loop
      execute 'drop table ' || kept;
    end loop;
    drop schema ${schemas};
  end $$`;
}

/** The action that drops these schemas in the first database that has some. */
export async function leftoversAction(
  work: Pick<UndoContext, 'cluster' | 'collector' | 'signal'>,
): Promise<Outcome<Action>> {
  const primary = await primaryContainer(work);
  if (!primary.ok) return primary;
  const query =
    'select datname from pg_database where datallowconn and not datistemplate and datconnlimit <> -2 order by 1;';
  const databases = await ask(primary.value, 'postgres', query, work.signal);
  if (!databases.ok) return databases;
  for (const database of databases.value) {
    const found = await ask(primary.value, database, leftoversQuery, work.signal);
    if (!found.ok) return found;
    const rows = found.value.map(line => line.split('|'));
    const schemas = rows.map(([name = '']) => name);
    if (schemas.length === 0) continue;
    return good(
      undoAction({
        title: `Drop the leftovers of undo in ${database}`,
        value: `${database}: drop ${schemas.join(', ')}`,
        database,
        stepTitle: 'drop the schemas',
        meaning: [
          ...rows.map(([name, bytes]) => `drops the schema ${name} (${size(Number(bytes))})`),
          'they have the rows that an undo has overwritten, or could not restore',
        ],
        bytes: 0,
        needsName: true,
        obstacle: undefined,
        work: (_tools, start) =>
          orProblem(() =>
            withPsql(start(work.collector.host), async psql => {
              await psql.run(dropLeftovers(schemas));
              return {isComplete: true, message: `dropped ${schemas.join(', ')} in ${database}`};
            }),
          ),
      }),
    );
  }
  return bad('configuration', 'no database has leftovers of an undo');
}
