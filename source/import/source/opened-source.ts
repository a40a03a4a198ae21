import type {SqlSession} from '../../exec/psql-session.ts';
import {literal} from '../../text/quoting.ts';
import type {SourceRole} from '../rehearsal/roles.ts';
import type {DumpedTable, TableName} from '../tables.ts';
import type {ProgramPlace} from '../workplace.ts';

/** The file in the import's directory with the SQL that the rehearsal runs. */
export const scriptFile = 'script.sql';

/** The settings that change what a query answers, and that an application seldom sets itself, as a list for SQL. */
export const answerSettings = [
  'TimeZone',
  'DateStyle',
  'IntervalStyle',
  'search_path',
  'default_text_search_config',
  'default_transaction_isolation',
  'lc_monetary',
  'lc_numeric',
  'lc_time',
  'bytea_output',
  'extra_float_digits',
  'standard_conforming_strings',
  'transform_null_equals',
  'array_nulls',
  'xmloption',
]
  .map(literal)
  .join(', ');

/** A source whose schema is in `scriptFile`. */
export type OpenedSource = {
  /** Absent if the script has the rows too. */
  rows?: SourceRows;
  /** What only a running server can tell. */
  server?: SourceServer;
};

/** The rows that go straight to the primary. */
export type SourceRows = {
  bytes: number;
  /** `size` is in any unit. */
  tables: readonly (TableName & {size: number})[];
  /** Gives `load` the rows of all other tables than `leftOut`. */
  read<Value>(leftOut: readonly TableName[], load: (rows: RowStream) => Promise<Value>): Promise<Value>;
};

export type RowStream = {
  /** Prints SQL. */
  argv: readonly string[];
  /** Absent if it can run in the primary's container. */
  place: ProgramPlace | undefined;
  input: string;
  /** Says what the new database must answer. It is called once the rows are copied. */
  expect(tables: readonly DumpedTable[]): Promise<readonly Expectation[]>;
};

/** A query with one value, which begins with a number of rows. `name` is what the user knows it by. */
export type Expectation = {name: string; query: string; answer(): Promise<string | undefined>};

export type SourceServer = {
  login: string;
  roles: readonly SourceRole[];
  /** Each is `name=value`. */
  settings: readonly string[];
  /** The answer to `sortingQuery`. */
  sorting: string;
  /** Whether rows have changed since the source was opened. */
  isWritten(): Promise<boolean>;
};

/** Words that every collation and C library puts into another order. */
export function sortingQuery(collation = ''): string {
  const words = '\'{b,B,a,A,Z,z,aa,ab,"a c",a-d,_x,10,9,ch,cz,d,h,w,y}\'::text[]';
  return `select string_agg(word, '|' order by word ${collation}) from unnest(${words}) as word`;
}

export function askedOf(psql: SqlSession, name: string, query: string): Expectation {
  return {name, query, answer: async () => (await psql.run(query))[0]};
}
