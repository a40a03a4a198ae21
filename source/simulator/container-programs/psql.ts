import {askAside} from '../../postgres/postgres.ts';
import {spaceText} from '../model/machines/disk-reading.ts';
import {machineText} from '../model/machines/machine-load.ts';
import type {ProgramContainer, SimulatedProcess} from '../model/machines/program.ts';
import type {DatabaseError} from '../monitor-functions/answer.ts';
import {inputLines} from '../shell/input.ts';
import {outputOf} from '../shell/output.ts';
import {waitFor} from '../shell/wait.ts';
import {printed} from '../sql/table.ts';
import {splitStatements, statementsIn} from '../sql/tokens.ts';
import {statementsOf} from './create-by-query.ts';
import {openServer} from './find-server.ts';
import {type PsqlOptions, parsePsqlOptions} from './psql-options.ts';
import {connectionClosed, noAnswer, type SqlServer} from './sql-server.ts';

/** How long TCP keeps trying to connect to a host that does not answer. */
const tcpTriesMs = 130_000;
/** How often psql checks whether a hanging server answers again. */
const pollMs = 200;

type PsqlSession = {process: SimulatedProcess; place: ProgramContainer; options: PsqlOptions; server: SqlServer};

/** Simulates psql with -c or piped statements. It prints bare values, as with -At. Exit status: 1 failed -c, 2 connection error, 3 script error. */
export async function psql(process: SimulatedProcess, place: ProgramContainer): Promise<number> {
  const output = outputOf(process);
  const options = parsePsqlOptions(process.argv, process.environment);
  if ((options.commands[0] ?? '').length > 500) {
    const {serverSurvey} = await import('./bootstrap-scripts.ts');
    const answer = serverSurvey(place, options.commands);
    if (answer !== undefined) {
      await output.out(answer);
      return 0;
    }
  }
  const server = openServer(place, {...options, user: options.user ?? process.user?.name});
  if (server === noAnswer) return waitInVain(process, place, options);
  if (typeof server === 'string') {
    await output.error(`${server}\n`);
    return 2;
  }
  const session = {process, place, options, server};
  return options.commands.length > 0 ? runAll(session, options.commands.flatMap(statementsIn), 1) : runInput(session);
}

async function waitInVain(process: SimulatedProcess, {world}: ProgramContainer, options: PsqlOptions): Promise<number> {
  const limit = Number(process.environment.PGCONNECT_TIMEOUT) * 1000 || tcpTriesMs;
  if (!(await waitFor(world, limit, process.signal))) return 130;
  const why = limit === tcpTriesMs ? 'Connection timed out' : 'timeout expired';
  const server = `"${options.host ?? ''}", port ${options.port ?? 5432}`;
  await outputOf(process).error(`psql: error: connection to server at ${server} failed: ${why}\n`);
  return 2;
}

async function runInput(session: PsqlSession): Promise<number> {
  const {world, host, container} = session.place;
  const failedStatus = session.options.stopOnError ? 3 : 0;
  let pending = '';
  for await (const line of inputLines(session.process)) {
    if (line === '\\q') return 0;
    if (line === askAside) await outputOf(session.process).out(spaceText(world, host) + machineText(world, host));
    // The other commands of psql print nothing, because a simulated server that answers also starts new sessions.
    if (line.startsWith('\\')) continue;
    const query = /^(.*)\\gexec\s*$/s.exec(pending + line)?.[1];
    const {statements, rest} = splitStatements(query === undefined ? `${pending}${line}\n` : '');
    pending = rest;
    const found = query === undefined ? undefined : world.postgres(host, container);
    if (query !== undefined && found?.ok) statements.push(...statementsOf(query, found.value.catalog));
    const status = await runAll(session, statements, failedStatus);
    if (status !== 0) return status;
  }
  return session.process.signal.aborted ? 137 : 0;
}

/** Returns psql's exit status. A failed statement ends the run with `failedStatus`, unless that is 0. */
async function runAll(
  {process, place, options, server}: PsqlSession,
  statements: readonly string[],
  failedStatus: number,
): Promise<number> {
  const output = outputOf(process);
  for (const statement of statements) {
    while (server.hangs?.() === true) if (!(await waitFor(place.world, pollMs, process.signal))) return 2;
    const result = server.isLost() ? undefined : server.run(statement);
    if (result === undefined || server.isLost()) {
      const reason = result === undefined ? 'FATAL:  terminating connection due to administrator command\n' : '';
      await output.error(reason + connectionClosed);
      return 2;
    }
    for (const notice of result.notices) await output.error(formatMessage(notice.severity, notice));
    if (result.ok) {
      const rows = result.table?.rows.map(row => `${row.map(printed).join(options.separator)}\n`) ?? [];
      await output.out(rows.join(''));
    } else {
      await output.error(formatMessage('ERROR', result.error));
      if (failedStatus !== 0) return failedStatus;
    }
  }
  return 0;
}

function formatMessage(severity: string, {message, detail, hint}: Omit<DatabaseError, 'code'>): string {
  const parts = Object.entries({[severity]: message, DETAIL: detail, HINT: hint});
  return parts.map(([label, text]) => (text === undefined ? '' : `${label}:  ${text}\n`)).join('');
}
