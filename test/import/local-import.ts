import {type ChildProcess, execFileSync, spawn} from 'node:child_process';
import {chmodSync, existsSync, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {text} from 'node:stream/consumers';
import {psqlProgram, valueOrThrow, withPsql} from '../../source/exec/psql-session.ts';
import {type CopyRequest, copyDatabase} from '../../source/import/copy-database.ts';
import {importAction} from '../../source/import/import-action.ts';
import {type ImportRequest, type PreparedImport, prepareImport} from '../../source/import/prepare-import.ts';
import {findDump} from '../../source/import/source/open-dump.ts';
import {clientOf, type ImportWorkplace} from '../../source/import/workplace.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import {situationAt} from '../actions/run/stepwise.ts';
import {type PairServer, startPrimary} from '../connect/postgres-pair.ts';

// PostgreSQL refuses to run as root.
const owner = process.getuid?.() === 0 ? {uid: 65_534, gid: 65_534} : {};

export type LocalServer = Awaited<ReturnType<typeof localServer>>;

/** A real server with the superuser `admin`, whose password has characters that a URL has to escape. */
export async function localServer(programs: string, configuration = '') {
  const password = 'p@ss/w#rd 1';
  const {primary, close} = await startPrimary(programs, {user: 'admin', password, database: 'first'}, configuration);
  const env = {PGHOST: dirname(primary.data), PGPORT: `${primary.port}`, PATH: `${programs}:${process.env.PATH}`};
  const run = (argv: readonly string[], input: string | Buffer = '', user = 'admin') =>
    execFileSync('env', argv, {env: {...env, PGUSER: user}, input, stdio: 'pipe', maxBuffer: 1e9})
      .toString()
      .trim();
  return {
    programs,
    env,
    close,
    run,
    standby: primary.standby,
    login: (database: string) => ({url: `postgresql://admin@127.0.0.1:${primary.port}/${database}`, password}),
    sql: (database: string, statements: string, user?: string) =>
      run(['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', database], statements, user),
  };
}

/** The programs of an import as processes of this machine. `newer` has the client programs for a newer source. */
export function localWorkplace(target: LocalServer, newer = target.programs, standbys: readonly PairServer[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-import-'));
  chmodSync(folder, 0o777);
  const commands: string[] = [];
  const running = new Set<ChildProcess>();
  const inFolder = (programs: string) => (argv: readonly string[]) => [
    ...['env', `--chdir=${folder}`, `PATH=${programs}:${process.env.PATH}`],
    ...argv,
  ];
  const variables = Object.entries({...target.env, PGUSER: 'admin', PGDATABASE: 'postgres'}).map(each =>
    each.join('='),
  );
  const workplace: ImportWorkplace = {
    host: 'vm1',
    async start([program = '', ...words], purpose) {
      commands.push(words.join(' '));
      const child = spawn(program, words, {...owner, cwd: folder, env: {PATH: process.env.PATH}, detached: true});
      if (purpose === undefined) running.add(child);
      child.stdin.on('error', () => undefined);
      const errors = text(child.stderr);
      const ended = new Promise(resolve => child.on('close', resolve)).then(async code => {
        running.delete(child);
        return code === 0 ? good(undefined) : bad('command-failed', await errors);
      });
      return good({stdin: child.stdin, stdout: child.stdout, close: () => void child.kill(), ended});
    },
    temporary: inFolder(target.programs),
    primary: argv => ['env', ...variables, ...argv],
    standbys: () =>
      standbys.map(({port}) => ({
        name: 'the standby',
        client: argv => workplace.start(workplace.primary(['env', `PGPORT=${port}`, ...argv])),
      })),
    newerPrograms: async () => good(inFolder(newer)),
  };
  function interrupt(): void {
    for (const {pid, exitCode} of running) if (pid !== undefined && exitCode === null) process.kill(-pid, 'SIGKILL');
  }

  async function prepare(
    from: ImportRequest['from'] | string,
    request: Partial<ImportRequest> = {},
    note: (line: string) => void = () => undefined,
  ) {
    const tools = {note, transferred: () => undefined, signal: new AbortController().signal};
    const found = typeof from === 'string' ? valueOrThrow(await findDump(from)) : from;
    const database = {name: 'orders', user: 'orders'};
    const whole = {from: found, database, role: undefined, canAdd: () => false, ...request};
    const prepared = await prepareImport(workplace, whole, tools);
    if (!('rehearsal' in prepared)) throw new Error(`needs ${prepared.missingExtensions}`);
    return prepared;
  }

  const copy = (
    prepared: PreparedImport,
    begins: (stage: string) => void = () => undefined,
    grown: CopyRequest['grown'] = () => undefined,
  ) =>
    withPsql(clientOf(workplace, workplace.primary, 'postgres')(psqlProgram), control =>
      copyDatabase(control, {...prepared, workplace, keptAs: 'former', begins, grown}),
    );

  /** The action for its checks and its plan. It has no connection, so its step fails. */
  const action = (prepared: PreparedImport) =>
    importAction(prepared, {
      from: 'the source',
      request: {},
      at: 0,
      workplace: {...workplace, stop: interrupt, close: async () => interrupt(), causeOf: async problem => problem},
      collector: {host: () => undefined},
      situation: situationAt,
    });

  function close(): void {
    interrupt();
    if (existsSync(join(folder, 'server/postmaster.pid')))
      execFileSync(join(target.programs, 'pg_ctl'), ['stop', '-D', 'server', '-m', 'immediate'], {
        ...owner,
        cwd: folder,
      });
    rmSync(folder, {recursive: true, force: true});
  }
  return {prepare, copy, action, commands, interrupt, close};
}
