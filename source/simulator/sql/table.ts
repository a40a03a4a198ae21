import {monitorStatements} from '../../monitor/statements.ts';
import type {DatabaseError, ServerNotice} from '../monitor-functions/answer.ts';

export type SqlValue = string | number | boolean;

export type SqlType = 'text' | 'bool' | 'float8' | 'json';

export type SqlTable = {columns: Readonly<Record<string, SqlType>>; rows: readonly (readonly SqlValue[])[]};

/** The result of one statement. `tag` is the command tag, such as `SELECT 3`. `table` is absent when the command returns no rows. */
export type StatementResult = {ok: true; tag: string; table?: SqlTable; notices: readonly ServerNotice[]} | SqlFailure;

export type SqlFailure = {ok: false; error: DatabaseError; notices: readonly ServerNotice[]};

/** A value as PostgreSQL prints it. */
export function printed(value: SqlValue): string {
  if (typeof value === 'boolean') return value ? 't' : 'f';
  return String(value);
}

export function done(tag: string): StatementResult {
  return {ok: true, tag, notices: []};
}

export function selected(columns: SqlTable['columns'], rows: SqlTable['rows']): StatementResult {
  return {ok: true, tag: `SELECT ${rows.length}`, table: {columns, rows}, notices: []};
}

/** A query result with one column, and a row for each value. */
export function oneValue(...values: readonly SqlValue[]): StatementResult {
  return selected(
    {'?column?': 'text'},
    values.map(value => [value]),
  );
}

/** Answers the statements that change nothing in a simulated server; undefined for any other. */
export function commonAnswer(text: string): StatementResult | undefined {
  if (text === monitorStatements.healthCheck) return oneValue(1);
  if (text === 'select pg_reload_conf()') return oneValue(true);
  const literal = /^select '(\w+)'$/.exec(text)?.[1];
  if (literal !== undefined) return oneValue(literal);
  const command = /^(?:set|prepare|checkpoint|begin|commit|lock table)\b/i.exec(text)?.[0];
  return command === undefined ? undefined : done(command.toUpperCase());
}

/** The error for SQL that the simulator does not support (feature_not_supported). */
export function notKnown(): SqlFailure {
  return failure('0A000', 'the simulated cluster does not know this statement');
}

/** Builds the result of a failed statement. */
export function failure(code: string, message: string): SqlFailure {
  return {ok: false, error: {code, message}, notices: []};
}
