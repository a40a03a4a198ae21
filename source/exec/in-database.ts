import {randomBytes} from 'node:crypto';
import {good, type Outcome} from '../outcome/outcome.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import {type NodeContainer, openConnected} from './node-session.ts';
import {type ContainerProcess, programOf} from './program.ts';

export function newMark(): string {
  return randomBytes(6).toString('hex');
}

/** These settings replace those of a database or role. With this search path, no function of an application can stand in for a built-in one. */
export const neutralSettings = {
  search_path: 'pg_catalog',
  statement_timeout: '0',
  lock_timeout: '5s',
  default_transaction_read_only: 'off',
  DateStyle: 'ISO',
  IntervalStyle: 'postgres',
  extra_float_digits: '3',
  client_min_messages: 'warning',
  // A value has to read the same in the copies and on the primary.
  TimeZone: 'UTC',
  bytea_output: 'hex',
  lc_monetary: 'C',
  standard_conforming_strings: 'on',
  xmloption: 'content',
  row_security: 'off',
  check_function_bodies: 'off',
  default_transaction_isolation: 'read\\ committed',
};

/** The argv of a client program in a database. The name is not an argument, where `=` would turn it into a connection string. */
export function inDatabase(database: string, argv: readonly string[] = psqlArgv({})): readonly string[] {
  const options = Object.entries(neutralSettings).map(([name, value]) => `-c ${name}=${value}`);
  const variables = [`PGDATABASE=${database}`, 'PGAPPNAME=pgaf undo', 'PGCLIENTENCODING=UTF8'];
  return ['env', ...variables, `PGOPTIONS=${options.join(' ')}`, ...argv];
}

export async function startProgram(
  place: NodeContainer,
  argv: readonly string[],
  signal: AbortSignal,
): Promise<Outcome<ContainerProcess>> {
  const opened = await openConnected(place, argv, `undo${newMark()}`, signal);
  return opened.ok ? good(programOf(opened.value, place.node, signal)) : opened;
}
