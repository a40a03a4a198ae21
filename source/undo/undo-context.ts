import type {StepTools} from '../actions/action.ts';
import type {ClusterConfiguration} from '../config/configuration.ts';
import {inDatabase, startProgram} from '../exec/in-database.ts';
import type {NodeContainer} from '../exec/node-session.ts';
import {readLines} from '../exec/program.ts';
import {good, type Outcome} from '../outcome/outcome.ts';
import type {Collector} from '../watch/collector.ts';

/** What every part of an undo needs. `folder` has the backups. */
export type UndoContext = StepTools & {cluster: ClusterConfiguration; collector: Collector; folder: string};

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
