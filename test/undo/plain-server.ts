import {spawn} from 'node:child_process';
import {dirname} from 'node:path';
import {text} from 'node:stream/consumers';
import pg from 'pg';
import {inDatabase} from '../../source/exec/in-database.ts';
import {type DatabaseClient, psqlProgram, withPsql} from '../../source/exec/psql-session.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import {type Accident, findAccident} from '../../source/undo/revert/accident.ts';
import {previewOf} from '../../source/undo/revert/preview.ts';
import {isComplete, revertAccident} from '../../source/undo/revert/revert.ts';
import type {AccidentCommits} from '../../source/undo/rows/difference.ts';
import type {LockTimeouts} from '../../source/undo/schema/change-schema.ts';
import {startPrimary} from '../connect/postgres-pair.ts';

export type PlainServer = Awaited<ReturnType<typeof plainServer>>;

/** A test must not fail because a slow machine needs long for a statement. */
const muchPatience: LockTimeouts = {lockMs: 60_000, statementMs: 60_000};

/** A real PostgreSQL on this machine. Copies of a database stand for the copies that an undo replays. The role `app` owns every database. */
export async function plainServer(programs: string) {
  const {primary, close} = await startPrimary(
    programs,
    {user: 'admin', password: 'secret', database: 'shop'},
    'full_page_writes = off\nwal_keep_size = 256MB\nautovacuum = off',
  );
  const admin = await primary.client();
  const folder = dirname(String((await admin.query('show data_directory')).rows[0].data_directory));
  await admin.query('create role app login; create role reader');
  const env = {PGHOST: folder, PGPORT: `${primary.port}`, PGUSER: 'admin', PATH: `${programs}:${process.env.PATH}`};

  const database =
    (name: string, server = {}): DatabaseClient =>
    async argv => {
      const [program = '', ...words] = inDatabase(name, argv);
      const child = spawn(program, words, {env: {...env, ...server}});
      const errors = text(child.stderr);
      const status = new Promise(resolve => child.on('close', resolve));
      const ended = status.then(async code => (code === 0 ? good(undefined) : bad('command-failed', await errors)));
      return good({stdin: child.stdin, stdout: child.stdout, close: () => void child.kill(), ended});
    };

  /** Runs a program as the application, and returns what it has printed. */
  async function run(
    name: string,
    [program = '', ...words]: readonly string[],
    input = '',
    user = 'app',
  ): Promise<string> {
    const child = spawn(program, words, {env: {...env, PGUSER: user, PGDATABASE: name}});
    child.stdin.on('error', () => undefined).end(input);
    const [output, errors, code] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      new Promise(resolve => child.on('close', resolve)),
    ]);
    if (code !== 0) throw new Error(errors);
    return output.trim();
  }
  const sql = (name: string, statements: string, user?: string) =>
    run(name, ['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1'], statements, user);

  async function client(name: string): Promise<pg.Client> {
    const connection = new pg.Client({host: folder, port: primary.port, user: 'app', database: name});
    await connection.connect();
    return connection;
  }

  async function copy(name: string, template = 'template0'): Promise<void> {
    await admin.query(`drop database if exists ${name} with (force)`);
    await admin.query(`create database ${name} template ${template} owner app strategy file_copy`);
  }
  const transaction = async () => Number((await admin.query('select txid_current() as id')).rows[0].id);

  /** Lets an accident happen in the database `live`, and keeps the copies from before and after it. */
  async function accident(statements: string, user?: string): Promise<AccidentCommits> {
    await copy('before', 'live');
    const first = await transaction();
    await sql('live', statements, user);
    const last = await transaction();
    await copy('after', 'live');
    return {transactions: [[first, last]], tables: []};
  }

  async function compare(span: AccidentCommits | undefined, table?: string) {
    const after = span && {database: database('after'), span};
    return undoOf(await findAccident({before: database('before'), after, folder}, table, () => undefined));
  }

  function undoOf(found: Accident) {
    let [runs, bytes] = [0, 0];
    async function undo(patience = muchPatience) {
      const sent = (more: number) => {
        bytes += more;
      };
      const order = {
        accident: found,
        primary: database('live'),
        sideSchema: `pgaf_undo_${++runs}`,
        patience,
        note: () => undefined,
        sent,
      };
      const returned = await withPsql(database('live')(psqlProgram), psql => revertAccident(psql, order));
      return {...returned, isComplete: isComplete(returned), bytes};
    }
    return {accident: found, preview: () => previewOf(found, database('live')), undo};
  }

  return {
    ...{folder, env, undoOf, client, database, run, sql, copy, transaction, accident, compare},
    async close() {
      await admin.end();
      await close();
    },
  };
}
