import type {ServerNotice} from '../monitor-functions/answer.ts';
import type {Expression, SelectStatement, SqlArgument, SqlCondition} from './select.ts';
import {
  failure,
  notKnown,
  type SqlColumn,
  type SqlFailure,
  type SqlTable,
  type SqlType,
  type SqlValue,
  type StatementResult,
} from './table.ts';

/** The arguments of a call: by position, or by name. */
export type CallArguments = {positional: readonly SqlValue[]; named: ReadonlyMap<string, SqlValue>};

/** The result of an SQL function: its value, an error, or undefined if there is no such function. */
export type FunctionResult =
  {ok: true; value: SqlValue; type: SqlType; notices?: readonly ServerNotice[]} | SqlFailure | undefined;

/** The objects of a simulated database: its scalar functions, and its tables, views and set-returning functions. */
export type SqlCatalog = {
  call(name: string, given: CallArguments): FunctionResult;
  table(name: string, given: CallArguments | undefined): SqlTable | SqlFailure | undefined;
};

type EvaluationResult =
  {ok: true; value: SqlValue; type: SqlType; name: string; notices: readonly ServerNotice[]} | SqlFailure;

/** Runs a select on a catalog. */
export function evaluateSelect(select: SelectStatement, catalog: SqlCatalog): StatementResult {
  return select.from === undefined ? evaluateList(select, catalog) : evaluateTable(select, select.from, catalog);
}

function evaluateList(select: SelectStatement, catalog: SqlCatalog): StatementResult {
  if (select.where.length > 0) return notKnown();
  const columns: SqlColumn[] = [];
  const row: SqlValue[] = [];
  const notices: ServerNotice[] = [];
  for (const {expression, as} of select.items) {
    if (expression === '*') return failure('42601', 'SELECT * with no tables specified is not valid');
    const result = evaluate(expression, catalog);
    if (!result.ok) return {...result, notices: [...notices, ...result.notices]};
    columns.push({name: as ?? result.name, type: result.type});
    row.push(result.value);
    notices.push(...result.notices);
  }
  return {ok: true, tag: 'SELECT 1', table: {columns, rows: [row]}, notices};
}

function evaluate(expression: Expression, catalog: SqlCatalog): EvaluationResult {
  switch (expression.kind) {
    case 'literal':
      return {ok: true, value: expression.value, type: typeOf(expression.value), name: '?column?', notices: []};
    case 'column': {
      const result = catalog.call(expression.name, {positional: [], named: new Map()});
      // current_user and similar functions are called without parentheses.
      if (result?.ok === true && /^(current_|session_user|user$)/.test(expression.name))
        return {...result, name: expression.name, notices: []};
      return failure('42703', `column "${expression.name}" does not exist`);
    }
    case 'call': {
      const given = givenOf(expression.arguments, catalog);
      if (!('positional' in given)) return given;
      const result = catalog.call(expression.name, given);
      if (result === undefined) return unknownFunction(expression.name, given);
      if (!result.ok) return result;
      const name = expression.name.replace(/^pgautofailover\./, '');
      return {...result, name, notices: result.notices ?? []};
    }
  }
}

function givenOf(list: readonly SqlArgument[], catalog: SqlCatalog): CallArguments | SqlFailure {
  const positional: SqlValue[] = [];
  const named = new Map<string, SqlValue>();
  for (const argument of list) {
    const result = evaluate(argument.value, catalog);
    if (!result.ok) return result;
    if (argument.name === undefined) positional.push(result.value);
    else named.set(argument.name, result.value);
  }
  return {positional, named};
}

function evaluateTable(
  select: SelectStatement,
  from: NonNullable<SelectStatement['from']>,
  catalog: SqlCatalog,
): StatementResult {
  const given = from.arguments === undefined ? undefined : givenOf(from.arguments, catalog);
  if (given !== undefined && !('positional' in given)) return given;
  const table = catalog.table(from.name, given) ?? functionTable(from.name, given, catalog);
  if (table === undefined) {
    return given === undefined
      ? failure('42P01', `relation "${from.name}" does not exist`)
      : unknownFunction(from.name, given);
  }
  if ('ok' in table) return table;
  const chosen = choose(table, select, catalog);
  return 'ok' in chosen ? chosen : project(chosen, select);
}

/** Evaluates a scalar function in a FROM clause, as a table with one value. */
function functionTable(
  name: string,
  given: CallArguments | undefined,
  catalog: SqlCatalog,
): SqlTable | SqlFailure | undefined {
  const result = given === undefined ? undefined : catalog.call(name, given);
  if (result === undefined || !result.ok) return result;
  const column = name.replace(/^pgautofailover\./, '');
  return {columns: [{name: column, type: result.type}], rows: [[result.value]]};
}

function choose(table: SqlTable, select: SelectStatement, catalog: SqlCatalog): SqlTable | StatementResult {
  let rows = table.rows;
  for (const condition of select.where) {
    const index = indexOf(table, condition.column);
    if (index < 0) return failure('42703', `column "${condition.column}" does not exist`);
    const value = evaluate(condition.value, catalog);
    if (!value.ok) return value;
    const wanted = value.value;
    rows = rows.filter(row => holds(row[index] ?? null, condition.operator, wanted));
  }
  if (select.orderBy !== undefined) {
    const {column, descending} = select.orderBy;
    const index = /^\d+$/.test(column) ? Number(column) - 1 : indexOf(table, column);
    if (index < 0) return failure('42703', `column "${column}" does not exist`);
    rows = [...rows].sort((a, b) => compare(a[index] ?? null, b[index] ?? null) * (descending ? -1 : 1));
  }
  return {columns: table.columns, rows: select.limit === undefined ? rows : rows.slice(0, select.limit)};
}

function project(table: SqlTable, select: SelectStatement): StatementResult {
  const [first] = select.items;
  if (
    select.items.length === 1 &&
    first !== undefined &&
    first.expression !== '*' &&
    first.expression.kind === 'call'
  ) {
    if (first.expression.name !== 'count') return notKnown();
    const counted = {columns: [{name: first.as ?? 'count', type: 'int8' as const}], rows: [[table.rows.length]]};
    return {ok: true, tag: 'SELECT 1', table: counted, notices: []};
  }
  const columns: SqlColumn[] = [];
  const values: ((row: readonly SqlValue[]) => SqlValue)[] = [];
  const at = (index: number) => (row: readonly SqlValue[]) => row[index] ?? null;
  for (const {expression, as} of select.items) {
    if (expression === '*') {
      columns.push(...table.columns);
      values.push(...table.columns.map((_column, index) => at(index)));
      continue;
    }
    if (expression.kind === 'literal') {
      const {value} = expression;
      columns.push({name: as ?? '?column?', type: typeOf(value)});
      values.push(() => value);
      continue;
    }
    if (expression.kind !== 'column') return notKnown();
    const index = indexOf(table, expression.name);
    const column = table.columns[index];
    if (column === undefined) return failure('42703', `column "${expression.name}" does not exist`);
    columns.push({name: as ?? column.name, type: column.type});
    values.push(at(index));
  }
  const rows = table.rows.map(row => values.map(value => value(row)));
  return {ok: true, tag: `SELECT ${rows.length}`, table: {columns, rows}, notices: []};
}

function indexOf(table: SqlTable, name: string): number {
  return table.columns.findIndex(column => column.name === name);
}

function holds(value: SqlValue, operator: SqlCondition['operator'], wanted: SqlValue): boolean {
  if (wanted === null) return operator === '=' ? value === null : value !== null;
  if (value === null) return false;
  if (operator === 'like') return isLike(String(value), String(wanted));
  const order = compare(value, wanted);
  switch (operator) {
    case '=':
      return order === 0;
    case '<':
      return order < 0;
    case '>':
      return order > 0;
    case '<=':
      return order <= 0;
    case '>=':
      return order >= 0;
    default:
      return order !== 0;
  }
}

/** Matches a LIKE pattern in at most text length times pattern length steps. A regular expression for many `%` could take forever. */
function isLike(text: string, pattern: string): boolean {
  let at = 0;
  let from = 0;
  let lastAny = -1;
  for (let index = 0; index < text.length;) {
    const wanted = pattern[at];
    if (wanted === '%') {
      lastAny = at;
      from = index;
      at += 1;
    } else if (wanted === '_' || wanted === text[index]) {
      at += 1;
      index += 1;
    } else {
      if (lastAny < 0) return false;
      // Backtrack: let the last `%` match one more character.
      from += 1;
      index = from;
      at = lastAny + 1;
    }
  }
  return /^%*$/.test(pattern.slice(at));
}

function compare(a: SqlValue, b: SqlValue): number {
  if (a === null || b === null) return a === b ? 0 : a === null ? 1 : -1;
  if (typeof a === 'number' || typeof b === 'number') return Number(a) - Number(b);
  if (typeof a === 'boolean' || typeof b === 'boolean') return Number(truth(a)) - Number(truth(b));
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Parses an SQL boolean, such as `t`, `on` or `0`; undefined for anything else. */
export function truth(value: SqlValue): boolean | undefined {
  if (typeof value === 'boolean') return value;
  const text = String(value).toLowerCase();
  if (['t', 'true', 'on', 'yes', '1'].includes(text)) return true;
  return ['f', 'false', 'off', 'no', '0'].includes(text) ? false : undefined;
}

function typeOf(value: SqlValue): SqlType {
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'number' ? 'int4' : 'text';
}

function unknownFunction(name: string, given: CallArguments): SqlFailure {
  const types = given.positional.map(
    value => ({text: 'unknown', bool: 'boolean', int4: 'integer'})[String(typeOf(value))],
  );
  return failure('42883', `function ${name}(${types.join(', ')}) does not exist`, {
    hint: 'No function matches the given name and argument types. You might need to add explicit type casts.',
  });
}
