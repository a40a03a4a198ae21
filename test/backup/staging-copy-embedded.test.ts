import {spawnSync} from 'node:child_process';
import {existsSync, readFileSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {targetLines} from '../../source/backup/archive/recovery.ts';
import {readStanzas, readWindow, recoveryTo} from '../../source/backup/archive/stanza.ts';
import {
  archiveRestoreScript,
  copyVariable,
  disabledFile,
  restoreScript,
} from '../../source/bootstrap/plan/restore-script.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {localArchive} from './local-archive.ts';

const programs = serverPrograms();
const hasPrograms = existsSync(`${programs}/../lib/pg_cron.so`) && spawnSync('pgbackrest', ['version']).status === 0;

describe.skipIf(!hasPrograms)('`restore` of a cluster with a subscription, jobs of pg_cron and foreign servers', () => {
  let archive: ReturnType<typeof localArchive>;
  let production: Awaited<ReturnType<typeof archive.primary>>;
  let major = '';

  beforeAll(async () => {
    archive = localArchive(programs ?? '');
    const first = await archive.primary();
    await first.sql(
      'alter system set wal_level = logical',
      'alter system set shared_preload_libraries = pg_cron',
      'checkpoint',
    );
    await archive.run([
      'sh',
      '-c',
      `printf '%s\\n' "cron.database_name = 'shop'" 'cron.use_background_workers = on' >>first/postgresql.conf`,
    ]);
    await first.sql('create database shop', 'create database source');
    await first.stop();
    production = await archive.start('first');
    await production.sqlIn(
      'source',
      'create table mails (id int)',
      'create publication feed',
      "select pg_create_logical_replication_slot('feed', 'pgoutput')",
    );
    await production.sqlIn(
      'shop',
      'create extension pg_cron',
      'create table runs (id serial)',
      "select cron.schedule('@reboot', 'insert into runs default values'), cron.schedule('0 0 30 2 *', 'select')",
      'update cron.job set active = false where jobid = 2',
      `create subscription feed connection 'host=${archive.folder} port=${production.variables.PGPORT} dbname=source' publication feed with (create_slot = false)`,
      'create extension postgres_fdw; create extension dblink; create extension file_fdw',
      `create server "o'ther" foreign data wrapper postgres_fdw options (host '${archive.folder}', port '${production.variables.PGPORT}', dbname 'source')`,
      `create user mapping for public server "o'ther"; create foreign table mails (id int) server "o'ther"`,
      "create server named foreign data wrapper dblink_fdw options (service 'billing')",
      'create foreign data wrapper unknown handler postgres_fdw_handler',
      'create server far foreign data wrapper unknown; create foreign table far () server far',
      "create server files foreign data wrapper file_fdw; create foreign table empty () server files options (filename '/dev/null')",
      'alter database postgres set default_transaction_read_only = on',
    );
    await archive.run(['pg_basebackup', '-D', 'stored', '-Ft', '-c', 'fast', '--no-sync'], production.variables);
    await archive.run(['tar', '-rf', 'stored/base.tar', '-C', 'stored', 'backup_manifest']);
    await production.archive();
    await production.backUp();
    await production.archive();
    major = readFileSync(join(archive.folder, 'first', 'PG_VERSION'), 'utf8').trim();
  }, 300_000);
  afterAll(() => archive.close());

  async function restored(source: 'backup' | 'archive', name: string, variables: object) {
    const [stanza] = valueOrThrow(await readStanzas(archive.ask));
    const window = valueOrThrow(await readWindow(archive.ask, stanza ?? expect.unreachable()));
    const recovery = recoveryTo(window) ?? expect.unreachable();
    const bytes = statSync(join(archive.folder, 'stored/base.tar')).size;
    const argv =
      source === 'archive'
        ? [
            'sh',
            '-c',
            archive.here(archiveRestoreScript),
            'restore',
            'id',
            major,
            '0',
            'orders',
            recovery.backup.label,
            targetLines(recovery),
          ]
        : [
            'sh',
            '-c',
            'cat stored/base.tar stored/pg_wal.tar | gzip -1 | sh -c "$@"',
            'send',
            archive.here(restoreScript),
            'restore',
            'id',
            major,
            '0',
            `${bytes}`,
          ];
    const {exitCode, stderr} = await archive.run(argv, {PGDATA: join(archive.folder, name), ...variables});
    expect(exitCode, stderr).toBe(0);
    return archive.start(name);
  }

  const logOf = (name: string) => readFileSync(join(archive.folder, `${name}.log`), 'utf8');
  const state =
    'select subenabled, subslotname, array(select active from cron.job order by jobid) from pg_subscription';
  const servers =
    'select srvname, srvoptions, fdwhandler from pg_foreign_server join pg_foreign_data_wrapper w on w.oid = srvfdw order by 1';
  const launchers =
    "select count(*) = 2 from pg_stat_activity where backend_type ~ '^(pg_cron|logical replication) launcher'";

  test.each(['backup', 'archive'] as const)(
    'from the %s under another name, nothing starts or reaches another server until it is enabled, also after a failover',
    async source => {
      const copy = await restored(source, source, {[copyVariable]: 'yes'});
      await copy.until(launchers);
      const standby = await copy.standby(`${source}-standby`);
      await copy.stop();
      await standby.promote();
      await standby.until(launchers);
      expect(await standby.sqlIn('shop', state, 'select count(*) from runs')).toBe('f||{f,f}\n0');
      expect(logOf(source) + logOf(`${source}-standby`)).not.toMatch(/apply worker|cron job \d+ starting/);
      for (const write of ['insert into mails values (1)', "select dblink_exec('o''ther', 'truncate mails')"])
        await expect(standby.sqlIn('shop', write)).rejects.toThrow('service "disabled_by_pgaf" not found');
      await expect(standby.sqlIn('shop', 'table far')).rejects.toThrow('has no handler');
      expect(await standby.sqlIn('shop', 'select count(*) from empty')).toBe('0');

      await standby.sqlIn('shop', readFileSync(join(archive.folder, disabledFile), 'utf8'));
      expect(await standby.sqlIn('shop', state)).toBe('t|feed|{t,f}');
      expect(await standby.sqlIn('shop', servers)).toBe(await production.sqlIn('shop', servers));
      await standby.sqlIn('shop', 'insert into mails values (1)');
      await standby.stop();
    },
  );

  test('under the same name, all of them stay as they are', async () => {
    const copy = await restored('backup', 'same', {});
    await expect
      .poll(() => copy.sqlIn('shop', state, 'select count(*) from runs'), {timeout: 60_000})
      .toBe('t|feed|{t,f}\n1');
    await expect.poll(() => logOf('same'), {timeout: 60_000}).toContain('apply worker');
    expect(await copy.sqlIn('shop', servers)).toBe(await production.sqlIn('shop', servers));
  });
});
