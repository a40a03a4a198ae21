import {randomBytes} from 'node:crypto';
import type {StepTools} from '../actions/action.ts';
import {type BackupSource, chooseSource} from '../backup/choose-source.ts';
import {assess} from '../cluster/assess.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import type {ServingNode} from '../exec/node-session.ts';
import {type NodeContainer, nodePlaceOf, openConnected} from '../exec/node-session.ts';
import {type ContainerProcess, programOf, readLines} from '../exec/program.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import type {Collector} from '../watch/collector.ts';

/** What every part of an undo needs. `folder` has the backups. */
export type UndoContext = StepTools & {cluster: ClusterConfiguration; collector: Collector; folder: string};

export function newMark(): string {
  return randomBytes(6).toString('hex');
}

export function nodesOf({collector}: UndoContext): Outcome<BackupSource> {
  const snapshot = collector.snapshot();
  return chooseSource(snapshot, assess(snapshot, Date.now()));
}

export function nodeContainerOf({cluster, collector}: UndoContext, node: ServingNode): Promise<Outcome<NodeContainer>> {
  const docker = (host: string) => cluster.hosts.find(({name}) => name === host)?.docker ?? ['docker'];
  return nodePlaceOf(node, {host: collector.host, docker});
}

export async function primaryContainer(work: UndoContext): Promise<Outcome<NodeContainer>> {
  const nodes = nodesOf(work);
  if (!nodes.ok) return nodes;
  const {primary} = nodes.value;
  if (primary !== undefined) return nodeContainerOf(work, primary);
  return bad('postgres-down', 'no node accepts writes', {remedy: '`pgaf status` shows what is wrong'});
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

/** Runs statements in a database, and returns the lines of their results. */
export async function ask(
  place: NodeContainer,
  database: string,
  statements: string,
  signal: AbortSignal,
): Promise<Outcome<readonly string[]>> {
  const psql = await startProgram(place, inDatabase(database), signal);
  if (!psql.ok) return psql;
  psql.value.stdin.end(`${statements}\n`);
  const lines: string[] = [];
  const ended = await readLines(psql.value, line => lines.push(line));
  return ended.ok ? good(lines) : ended;
}
