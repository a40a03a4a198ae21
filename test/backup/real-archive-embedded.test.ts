import {spawnSync} from 'node:child_process';
import {renameSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {exactRecovery} from '../../source/backup/archive/last-commit.ts';
import {targetLines} from '../../source/backup/archive/recovery.ts';
import {type Recovery, readStanzas, readWindow, recoveryTo} from '../../source/backup/archive/stanza.ts';
import {askDatabasesFunction, invalidStatus} from '../../source/backup/check/closed-server.ts';
import {unansweredProblem} from '../../source/bootstrap/apply/restore-backup.ts';
import {archiveRestoreScript} from '../../source/bootstrap/plan/restore-script.ts';
import {sharedFolderTestScript} from '../../source/bootstrap/plan/steps/archive-steps.ts';
import {good, type Outcome} from '../../source/outcome/outcome.ts';
import {askForBackups} from '../../source/postgres/archive-backups.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {localArchive} from './local-archive.ts';

const programs = serverPrograms();
const hasPgBackRest = spawnSync('pgbackrest', ['version']).status === 0;

function must<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new Error(outcome.problem.message);
  return outcome.value;
}

const after = (time: number) => vi.waitUntil(() => Date.now() > time, {timeout: 60_000, interval: 5});

// Each test continues where the one before it has ended.
describe.skipIf(programs === undefined || !hasPgBackRest)('an archive of a real PostgreSQL and pgBackRest', () => {
  let archive: ReturnType<typeof localArchive>;
  let primary: Awaited<ReturnType<typeof archive.primary>>;
  let copies = 0;

  /** The next millisecond, once it has passed. */
  async function moment(): Promise<number> {
    const time = Date.now() + 1;
    await after(time);
    return time;
  }
  const sell = (id: number) => primary.sqlIn('shop', `insert into sold values (${id})`);
  const windowNow = async () => {
    const [stanza] = must(await readStanzas(archive.ask));
    if (stanza === undefined) throw new Error('the archive has no backup');
    return must(await readWindow(archive.ask, stanza));
  };
  async function backUp(): Promise<void> {
    await primary.backUp();
    await after((await windowNow()).backups.at(-1)?.at ?? 0);
  }
  async function recoveryAt(time?: number) {
    const window = await windowNow();
    const recovery = recoveryTo(window, time);
    if (recovery === undefined) throw new Error('the archive does not have that time');
    return {recovery, exact: await exactRecovery(archive.ask, window, recovery)};
  }
  async function restore(recovery: Recovery) {
    const name = `copy-${++copies}`;
    const words = ['id', `${(await windowNow()).major}`, '0', 'orders', recovery.backup.label, targetLines(recovery)];
    const argv = ['sh', '-c', archive.here(archiveRestoreScript), 'restore', ...words];
    return {name, ...(await archive.run(argv, {PGDATA: join(archive.folder, name)}))};
  }
  async function soldAt(time?: number): Promise<string> {
    const {name, exitCode, stderr} = await restore(must((await recoveryAt(time)).exact));
    expect(exitCode, stderr).toBe(0);
    const copy = await archive.start(name);
    return copy.sqlIn('shop', "select string_agg(id::text, ' ' order by id) from sold").finally(copy.stop);
  }
  const walReading = async () =>
    must(await askForBackups(async (...argv) => good(await archive.run(argv, primary.variables)), 'pg', Date.now)).wal;

  beforeAll(async () => {
    archive = localArchive(programs ?? '');
    primary = await archive.primary();
    await primary.sql('create database shop');
    await primary.sqlIn('shop', 'create table sold (id int); insert into sold values (1)');
    await primary.archive();
    await backUp();
  });
  afterAll(() => archive.close());

  test('an archive that can be written and read, but not listed, fails the access test of a host', async () => {
    const closed = join(archive.folder, 'closed');
    const tried = (turn: string) =>
      archive.run(
        ['sh', '-c', sharedFolderTestScript.replaceAll('/tmp/', `${archive.folder}/try-`), 'try', 'pgaf-try', turn],
        {},
        archive.settings.replace(archive.repository, closed),
      );
    await archive.run(['mkdir', '-m', '700', closed]);
    expect(await tried('first')).toMatchObject({exitCode: 0});
    // pgBackRest opens the folder after it has written a file, so the right goes only then.
    await archive.run(['chmod', '300', closed]);
    expect(await tried('other')).toMatchObject({exitCode: 1, stderr: expect.stringContaining('list its files')});
    await archive.run(['chmod', '700', closed]);
  });

  test('a time after the last commit is restored, although no commit follows it', async () => {
    const time = await moment();
    await backUp();
    expect(await soldAt(time)).toBe('1');
  });

  test('a missing newest WAL file is noticed at once, even on an idle primary', async () => {
    await primary.sql('select txid_current()');
    const lost = await primary.archive();
    const path = archive.stored(lost);
    renameSync(path, `${path}.pgbackrest.tmp`);
    const reading = await walReading();
    renameSync(`${path}.pgbackrest.tmp`, path);
    expect(reading).toMatchObject({hole: {first: lost, files: 1}});
  });

  test('a new primary archives a file of which the old one has left half a copy', async () => {
    const standby = await primary.standby('second');
    const folder = dirname(archive.stored(await primary.archive()));
    await primary.sql(
      "alter system set archive_command = 'false pgbackrest --stanza=orders archive-push'",
      'select pg_reload_conf()',
    );
    await primary.until("select current_setting('archive_command') like 'false%'");
    await sell(2);
    const left = await primary.switchWal();
    await sell(3);
    writeFileSync(join(folder, `${left}-${'a'.repeat(40)}.gz.pgbackrest.tmp`), 'half');
    // A file that still waits on the primary is no hole.
    expect(await walReading()).toMatchObject({hole: null});
    await standby.until(`select pg_last_wal_replay_lsn() >= '${await primary.sql('select pg_current_wal_lsn()')}'`);
    await primary.stop();
    await standby.promote();
    primary = standby;
    await sell(4);
    await primary.archive();
    expect(await walReading()).toEqual({hole: null, waitingSeconds: 0});
    expect(await soldAt()).toBe('1 2 3 4');
  });

  test('the last commit before a time is found among many files, also behind files without a commit', async () => {
    const times: number[] = [];
    for (const rows of [1, 50_000, 1, 1, 70_000, 1]) {
      await primary.sql(`create table filler_${times.length} as select generate_series(1, ${rows})`);
      times.push(await moment());
      if (rows === 1) await primary.switchWal();
    }
    await sell(5);
    await primary.archive();
    for (const [index, time] of times.entries()) {
      const lsn = /lsn = '(.*)'/.exec(targetLines(must((await recoveryAt(time)).exact)))?.[1];
      const commit = await archive.run(['pg_waldump', '-p', 'second', '-t', '2', '-n', '1', '-s', `${lsn}`]);
      const xid = await primary.sql(`select xmin from pg_class where relname = 'filler_${index}'`);
      expect(commit.stdout).toMatch(new RegExp(`tx: +${xid}, .*desc: COMMIT`));
    }
  });

  test('a WAL file that is missing is a hole, and a restore past it is refused with a time that works', async () => {
    await sell(6);
    await primary.archive();
    await after((await windowNow()).until + 1000);
    await sell(7);
    const lost = await primary.archive();
    await sell(8);
    const late = await moment();
    await sell(9);
    await primary.archive();
    const path = archive.stored(lost);
    renameSync(path, `${path}.pgbackrest.tmp`);
    expect(await walReading()).toMatchObject({hole: {first: lost, files: 1}});
    const refusals = [(await recoveryAt()).exact, (await recoveryAt(late)).exact];
    const problem = {message: expect.stringContaining(`lacks the WAL file ${lost}`)};
    expect(refusals).toMatchObject([{problem}, {problem}]);
    const fix = refusals[0]?.ok === false ? refusals[0].problem.remedy : '';
    expect(await soldAt(Date.parse(/"(.*)"/.exec(fix ?? '')?.[1] ?? ''))).toBe('1 2 3 4 5 6');
    await backUp();
    expect(await walReading()).toMatchObject({hole: null});
  });

  test('a time before DROP DATABASE gives the whole database, and a restore that ends inside the DROP says so', async () => {
    await sell(10);
    const time = await moment();
    await primary.sql('drop database shop');
    await primary.archive();
    expect(await soldAt(time)).toBe('1 2 3 4 5 6 7 8 9 10');

    // PostgreSQL's own way to a time replays all that comes before the next commit.
    const {name, exitCode, stderr} = await restore((await recoveryAt(time)).recovery);
    expect([exitCode, unansweredProblem(stderr)]).toMatchObject([
      1,
      {problem: {message: expect.stringContaining('the data is restored, but the database shop is invalid')}},
    ]);
    const copy = await archive.start(name);
    const testRestore = () =>
      archive.run(['sh', '-c', archive.here(`${askDatabasesFunction}\nask_databases`)], copy.variables);
    expect(await testRestore()).toMatchObject({exitCode: invalidStatus, stdout: ''});
    await copy.sql('drop database shop', 'create database "a b\'s {}"');
    expect(await testRestore()).toMatchObject({exitCode: 0, stdout: 'answered 2 6\n'});
    // A template whose folder is gone does not answer.
    renameSync(join(archive.folder, name, 'base', '1'), join(archive.folder, name, 'gone'));
    expect(await testRestore()).toMatchObject({exitCode: 1, stderr: expect.stringContaining('template1')});
  });
});
