import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import type {StatementTime, StatementTimes} from '../../cluster/sessions/session.ts';
import {number, text} from '../../text/json.ts';
import {jsonRows} from './sessions-query.ts';

/** Statement times are summed over the last `windowMs`, and the `mostStatements` busiest statements are kept. */
const windowMs = 10_000;
const mostStatements = 50;

/** Reads the counters of pg_stat_statements without the texts, which would need a file read. It also turns off tracking for pgaf's session. */
export function countersStatement(schema: string): string {
  return [
    "set pg_stat_statements.track = 'none';",
    'select json_build_array(queryid::text, pg_get_userbyid(userid), datname, sum(calls), sum(total_exec_time), sum(rows))',
    `from ${schema}.pg_stat_statements(false) join pg_database d on d.oid = dbid group by queryid, userid, datname`,
    "union all select '[]';",
  ].join(' ');
}

export function textsStatement(schema: string, ids: readonly string[]): string {
  return `select json_build_array(queryid::text, left(query, 1024)) from ${schema}.pg_stat_statements(true) where queryid in (${ids.join(', ')});`;
}

type Counters = ReadonlyMap<string, StatementTime>;
type Ask = (statement: string) => Promise<readonly string[]>;

/** Returns a function that reads pg_stat_statements and subtracts the counters of some seconds ago. It never resets the counters. */
export function statementTimes(ask: Ask, now: () => number): (schema: string | undefined) => Promise<StatementTimes> {
  let earlier: readonly {at: number; counters: Counters}[] = [];
  let texts = new Map<string, string>();
  return async schema => {
    if (schema === undefined)
      return {
        kind: 'unknown',
        why: 'pg_stat_statements is not created in the database postgres. On the primary: create extension pg_stat_statements',
      };
    const counters = parseCounters(await ask(countersStatement(schema)));
    if (counters === undefined)
      return {kind: 'unknown', why: 'pg_stat_statements cannot be read: shared_preload_libraries must include it'};
    const at = now();
    earlier = [...earlier.filter(each => at - each.at <= windowMs), {at, counters}];
    const [first] = earlier;
    if (first === undefined || first.counters === counters) return {kind: 'unknown', why: 'measuring for two seconds'};
    const busiest = differences(first.counters, counters).slice(0, mostStatements);
    const missing = busiest.map(({id}) => id).filter(id => !texts.has(id));
    const found = missing.length === 0 ? [] : jsonRows(await ask(textsStatement(schema, missing)));
    const known = new Map([
      ...texts,
      ...found.map(([id, query]) => [text(id) ?? '', maskPasswords(text(query) ?? '')] as const),
    ]);
    const statements = busiest.map(each => ({...each, query: known.get(each.id) ?? '?'}));
    texts = new Map([...known].slice(-10 * mostStatements));
    return {kind: 'known', seconds: (at - first.at) / 1000, statements};
  };
}

function parseCounters(lines: readonly string[]): Counters | undefined {
  const rows = jsonRows(lines);
  if (rows.length === 0) return undefined;
  const statements = rows
    .map(([id, role, database, calls, milliseconds, count]) => ({
      id: text(id) ?? '',
      role: text(role) ?? '',
      database: text(database) ?? '',
      query: '',
      calls: number(calls) ?? 0,
      milliseconds: number(milliseconds) ?? 0,
      rows: number(count) ?? 0,
    }))
    // Accept only numeric IDs, because they are later put into SQL.
    .filter(({id}) => /^-?\d+$/.test(id));
  return new Map(statements.map(each => [`${each.id} ${each.role} ${each.database}`, each]));
}

/** The growth of each statement's counters, the most time first. Counters that are lower than before were reset, and count from zero. */
function differences(before: Counters, after: Counters): readonly StatementTime[] {
  return [...after]
    .map(([key, now]) => {
      const then = before.get(key);
      if (then === undefined || then.calls > now.calls) return now;
      return {
        ...now,
        calls: now.calls - then.calls,
        milliseconds: now.milliseconds - then.milliseconds,
        rows: now.rows - then.rows,
      };
    })
    .filter(({calls}) => calls > 0)
    .sort((one, other) => other.milliseconds - one.milliseconds);
}
