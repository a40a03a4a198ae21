import type {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {inDatabase} from '../exec/in-database.ts';
import {type ContainerProcess, readLines} from '../exec/program.ts';
import {type DatabaseClient, valueOrThrow} from '../exec/psql-session.ts';
import type {Outcome} from '../outcome/outcome.ts';
import {checkedPipe} from '../text/checked-pipe.ts';
import {quoteWord} from '../text/quoting.ts';

type Argv = readonly string[];

/** Turns the argv of a program into the command that runs it in a container. */
export type ProgramPlace = (argv: Argv) => Argv;

/** The primary's host, on which all programs of an import run. Rows never pass through pgaf. */
export type ImportWorkplace = {
  host: string;
  /** An interruption ends the command, unless it cleans up. */
  start(command: Argv, purpose?: 'cleans up'): Promise<Outcome<ContainerProcess>>;
  /** The directory of the import, in a temporary container with the image of the nodes. */
  temporary: ProgramPlace;
  /** The primary's container, with a superuser's connection. */
  primary: ProgramPlace;
  /** The healthy standbys, each with a superuser's connection. */
  standbys(): readonly {name: string; client: DatabaseClient}[];
  /** The directory of the import, with the client programs of a PostgreSQL that is newer than the nodes'. */
  newerPrograms(major: number): Promise<Outcome<ProgramPlace>>;
};

/** Runs a command to its end, and returns the lines that it has printed. */
export async function linesOf(
  {start}: ImportWorkplace,
  command: Argv,
  input: string | Readable = '',
): Promise<readonly string[]> {
  const program = valueOrThrow(await start(command));
  const lines: string[] = [];
  const ended = readLines(program, line => lines.push(line));
  if (typeof input === 'string') program.stdin.end(input);
  else {
    // The end of a truncated input would count as the end of the whole.
    const sent = pipeline(input, program.stdin).catch(() => program.close());
    await Promise.race([sent, ended]);
  }
  valueOrThrow(await ended);
  return lines;
}

export function shell(script: string, ...words: Argv): Argv {
  return ['sh', '-c', script, 'import', ...words];
}

/** The command that feeds the output of one command to another, and fails if either fails. */
export function piped(from: Argv, to: Argv): Argv {
  return shell(checkedPipe(from.map(quoteWord).join(' '), to.map(quoteWord).join(' ')));
}

/** The C locale makes sed fast, and lets it read any encoding. */
export function sed(program: string, ...words: Argv): Argv {
  return ['env', 'LC_ALL=C', 'sed', '-e', program, ...words];
}

/** The argv of a client program in a database, with settings that make the text of every value the same on any server. */
export function connectedTo(database: string, argv: Argv): Argv {
  return inDatabase(database, ['env', 'PGAPPNAME=pgaf import', ...argv]);
}

export function clientOf({start}: ImportWorkplace, place: ProgramPlace, database: string): DatabaseClient {
  return argv => start(place(connectedTo(database, argv)));
}
