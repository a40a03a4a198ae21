import {good, type Outcome} from '../outcome/outcome.ts';
import {ofExtension} from './load/counters-query.ts';

/** Gives statements to psql in a database, and returns what it prints. Without a role, psql is the superuser. */
export type PsqlRunner = (sql: string, database: string, role?: string) => Promise<Outcome<string>>;

/** The whole text of a session's statement, or else the ID under which pg_stat_statements has it. */
export type SlowStatement = {database: string; role: string} & ({text: string} | {queryId: string});

export const explainOptions =
  '-c default_transaction_read_only=on -c statement_timeout=3s -c lock_timeout=500ms -c plan_cache_mode=force_generic_plan';

/**
 * The plan of a statement, which is not run. The planner may call functions of the application, so psql logs in as the statement's role, with that
 * role's search_path. Empty for a statement that has no plan.
 */
export async function explainStatement(statement: SlowStatement, psql: PsqlRunner): Promise<readonly string[]> {
  const found = 'text' in statement ? good(statement.text) : await textOf(statement, psql);
  if (!found.ok) return [`No plan: ${found.problem.message}`];
  if (found.value === '') return ['No plan: pg_stat_statements does not have this statement.'];
  // pg_stat_statements writes `interval $1`, which is no SQL.
  const text = found.value
    .replace(/[\s;]+$/, '')
    .replaceAll(/\b(interval|date|timestamptz|timestamp) (\$\d+)/gi, '$2::$1');
  const start = text.replaceAll(/\/\*.*?\*\/|--.*/g, '');
  if (!/^[\s(]*(?:select|insert|update|delete|merge|with|values|table)\b/i.test(start)) return [];
  if (text.includes(';')) return ['No plan: the text has a semicolon, so it may be several statements.'];
  const sql = [
    'begin read only;',
    `select 'prepare pgaf_plan as ' || convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8') \\gexec`,
    "select 'explain execute pgaf_plan' || coalesce('(' || nullif(array_to_string(array_fill('null'::text, array[cardinality(parameter_types)]), ','), '') || ')', '') from pg_prepared_statements \\gexec",
    'rollback;',
  ];
  const plan = await psql(sql.join('\n'), statement.database, statement.role);
  if (!plan.ok) return [`No plan: ${plan.problem.message}`];
  const values = /\$\d/.test(text) ? ', for any values' : '';
  return [`Plan${values} (EXPLAIN; the statement was not run):`, ...plan.value.trimEnd().split('\n')];
}

async function textOf(
  {database, queryId}: SlowStatement & {queryId: string},
  psql: PsqlRunner,
): Promise<Outcome<string>> {
  if (!/^-?\d+$/.test(queryId)) return good('');
  const sql = `set search_path = pg_catalog;\n${ofExtension(`select query from %s.pg_stat_statements(true) where queryid = '${queryId}' limit 1`)}`;
  const found = await psql(sql, 'postgres');
  return found.ok && found.value === '' ? psql(sql, database) : found;
}
