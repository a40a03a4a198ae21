import {randomBytes} from 'node:crypto';
import type {StepTools} from '../actions/action.ts';
import {type BackupNode, type BackupSource, chooseSource} from '../backup/choose-source.ts';
import {lastWords, type NodePlace, nodePlaceOf, openConnected} from '../backup/node-session.ts';
import {assess} from '../cluster/assess.ts';
import {maskPasswords} from '../cluster/secrets/mask-passwords.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {LineSplitter} from '../logs/encoding/line-splitter.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {psqlArgv} from '../postgres/psql-command.ts';
import type {SshSession} from '../ssh/host-connection.ts';
import type {Collector} from '../watch/collector.ts';

/** What every part of an undo needs. `folder` has the backups. */
export type UndoWork = StepTools & {cluster: ClusterConfiguration; collector: Collector; folder: string};

export const interrupted = bad('cancelled', 'it was interrupted');

export function newMark(): string {
  return randomBytes(6).toString('hex');
}

export function nodesOf({collector}: UndoWork): Outcome<BackupSource> {
  const snapshot = collector.snapshot();
  return chooseSource(snapshot, assess(snapshot, Date.now()));
}

export function placeOf({cluster, collector}: UndoWork, node: BackupNode): Promise<Outcome<NodePlace>> {
  const docker = (host: string) => cluster.hosts.find(({name}) => name === host)?.docker ?? ['docker'];
  return nodePlaceOf(node, {host: collector.host, docker});
}

export async function primaryPlace(work: UndoWork): Promise<Outcome<NodePlace>> {
  const nodes = nodesOf(work);
  if (!nodes.ok) return nodes;
  const {primary} = nodes.value;
  if (primary !== undefined) return placeOf(work, primary);
  return bad('postgres-down', 'no node accepts writes', {remedy: '`pgaf status` shows what is wrong'});
}

/** These settings replace those of a database or role. With this search path, no function of an application can stand in for a built-in one. */
const settings = {
  search_path: 'pg_catalog',
  statement_timeout: '0',
  lock_timeout: '5s',
  default_transaction_read_only: 'off',
  DateStyle: 'ISO',
  IntervalStyle: 'postgres',
  extra_float_digits: '3',
  client_min_messages: 'warning',
};

/** The argv of a client program in a database. The name is not an argument, where `=` would turn it into a connection string. */
export function inDatabase(database: string, argv: readonly string[] = psqlArgv({})): readonly string[] {
  const options = Object.entries(settings).map(([name, value]) => `-c ${name}=${value}`);
  const variables = [`PGDATABASE=${database}`, 'PGAPPNAME=pgaf undo', 'PGCLIENTENCODING=UTF8'];
  return ['env', ...variables, `PGOPTIONS=${options.join(' ')}`, ...argv];
}

/** A program in a container. `ended` has a problem unless it exits with 0. */
export type Program = Pick<SshSession, 'stdin' | 'stdout' | 'close'> & {ended: Promise<Outcome<void>>};

export async function startProgram(
  place: NodePlace,
  argv: readonly string[],
  signal: AbortSignal,
): Promise<Outcome<Program>> {
  const opened = await openConnected(place, argv, `undo${newMark()}`, signal);
  return opened.ok ? good(programOf(opened.value, place, signal)) : opened;
}

export function programOf(session: SshSession, {node}: NodePlace, signal: AbortSignal): Program {
  const words = lastWords(session.stderr);
  const ended = session.ended.then(({exitCode, problem}): Outcome<void> => {
    if (exitCode === 0) return good(undefined);
    if (signal.aborted) return interrupted;
    if (problem !== undefined) return {ok: false, problem};
    const detail = maskPasswords(words());
    const reason = /(?:ERROR|FATAL|error): +(.*)/.exec(detail)?.[1] ?? detail.split('\n').at(-1);
    return bad('command-failed', `${node.container} on ${node.host}: ${reason || `exit status ${exitCode}`}`, {detail});
  });
  return {stdin: session.stdin, stdout: session.stdout, close: () => session.close(), ended};
}

/** Calls `read` with each line that a program prints, and waits for its end. */
export function readLines({stdout, ended}: Program, read: (line: string) => void): Promise<Outcome<void>> {
  const splitter = new LineSplitter(
    lines => {
      for (const line of lines) read(line);
    },
    {maxLineLength: 64 * 1024 ** 2},
  );
  stdout.on('data', (chunk: Buffer) => splitter.push(chunk));
  return ended;
}

/** Runs statements in a database, and returns the lines of their results. */
export async function ask(
  place: NodePlace,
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
