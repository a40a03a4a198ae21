import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {parse, stringify} from 'yaml';
import {killed} from '../bootstrap/bare-lab.ts';
import {ended, type PgafResult, spawnPgaf} from '../commands/run-pgaf.ts';
import type {LoadProgress} from '../lab/clients/load.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {type Lab, raiseLab} from '../lab/lab.ts';
import {removeLab} from '../lab/machines/remove.ts';
import {waitUntil} from '../lab/wait.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {openConsole} from '../robot/driver/console-program.ts';
import {mountSharedFolder} from './shared-folder.ts';

// This file has its own lab, because it deletes and recreates the cluster. Each test continues where the one before it has ended.
const name = `backup-${process.pid}`;
const minutes = 60_000;
let lab: Lab;
const home = mkdtempSync(join(tmpdir(), 'pgaf-backup-'));
const configFile = join(home, 'pgaf.yaml');
const pgaf = (...argv: readonly string[]) => ended(spawnPgaf(home, '--config', configFile, ...argv));

closeRobotsAfterEach();
beforeAll(async () => {
  lab = await raiseLab({name, owner: process.pid});
  configure({});
});
afterAll(async () => {
  rmSync(home, {recursive: true, force: true});
  await removeLab(name);
});

function configure(keys: object): void {
  const {clusters} = parse(readFileSync(lab.configFile, 'utf8'));
  writeFileSync(configFile, stringify({clusters: [{...clusters[0], ...keys}]}));
}

async function done(...argv: readonly string[]): Promise<string> {
  const {exitCode, stdout, stderr} = await pgaf(...argv);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** Runs statements on the primary, as a superuser. */
async function sql(database: string, ...statements: readonly string[]): Promise<string> {
  const {host, container} = await primaryOf(lab);
  const psql = ['psql', '-XqAt', '-v', 'ON_ERROR_STOP=1', '-d', database, ...statements.flatMap(each => ['-c', each])];
  const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, psql);
  if (exitCode !== 0) throw new Error(stderr);
  return stdout.trim();
}

const switchWal = () => sql('postgres', 'select pg_walfile_name(pg_switch_wal())');

/** Ends the present WAL file, and returns its name once it is archived. */
async function archiveWal(): Promise<string> {
  const file = await switchWal();
  const isArchived = async () => (await sql('postgres', 'select last_archived_wal from pg_stat_archiver')) >= file;
  await waitUntil('all WAL is archived', 5 * minutes, isArchived);
  return file;
}

/** What a node prints for a query. */
async function ask(host: string, container: string, query: string): Promise<string> {
  const {user, database} = lab.application;
  const psql = ['psql', '-XqAt', '-U', user, '-d', database, '-c', query];
  const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, psql);
  if (exitCode !== 0) throw new Error(stderr);
  return stdout.trim();
}

/** Runs pgaf, and records which of the application's rows were acknowledged at which time. */
async function whileWriting(
  run: () => Promise<PgafResult>,
): Promise<{result: PgafResult; rows: readonly [Date, LoadProgress][]}> {
  const rows: [Date, LoadProgress][] = [];
  let ended: PgafResult | undefined;
  const note = () => {
    const progress = lab.loadProgress();
    if (progress !== undefined) rows.push([new Date(), progress]);
    return ended;
  };
  const running = run().then(result => {
    ended = result;
  });
  const [result] = await Promise.all([waitUntil('pgaf has ended', 4 * minutes, note, 100), running]);
  return {result, rows};
}

/** Lists what backups have left on the nodes: slots, and programs that are still reading. */
async function remains(): Promise<readonly string[]> {
  const slots = "select slot_name from pg_replication_slots where slot_name like 'pg_basebackup%'";
  const readers = "select application_name from pg_stat_activity where application_name like 'pgaf backup%'";
  const found = lab.nodes.map(({host, container}) => ask(host, container, `${slots} union all ${readers}`));
  return (await Promise.all(found)).filter(each => each !== '');
}

test(
  'a backup passes its test restore, and a cluster that is created from it has every row that was acknowledged before its end',
  async () => {
    const folder = join(home, 'backups');
    await lab.fault('load', 50);
    await waitUntil('the application writes', minutes, () => (lab.loadProgress()?.acknowledged ?? 0) > 100);

    const slow = spawnPgaf(home, '--config', configFile, 'backup', folder, '--rate', '1M');
    await waitUntil('a backup is being copied', minutes, async () => (await remains()).length > 0);
    await killed(slow);
    await waitUntil('nothing of it is left on the nodes', minutes, async () => (await remains()).length === 0);

    const {result, rows} = await whileWriting(() => pgaf('backup', folder));
    expect([result.exitCode, result.stderr]).toEqual([0, expect.stringContaining('pg_verifybackup found no fault')]);
    expect(result.stderr).toContain('left by an interrupted backup, was removed');
    const [backup] = JSON.parse((await pgaf('backup', 'list', folder, '--json')).stdout);
    expect(backup).toMatchObject({cluster: name, takenFrom: {role: 'standby'}, folder: result.stdout.trim()});
    expect(await remains()).toEqual([]);
    const tried = await pgaf('backup', 'try', backup.folder);
    expect([tried.exitCode, tried.stderr]).toEqual([0, expect.stringContaining('has passed its test restore')]);
    await lab.fault('load', 0);

    expect(await pgaf('teardown', name, '--yes')).toMatchObject({exitCode: 0});
    // The new cluster has an archive from its start, so the next tests need not recreate its containers.
    await mountSharedFolder(lab);
    configure({backup: {archive: {folder: '/mnt/archive'}}});
    const restored = await pgaf('restore', backup.folder, '--yes');
    expect([restored.exitCode, restored.stderr]).toEqual([
      0,
      expect.stringContaining('3 nodes and their monitor are up'),
    ]);

    const [, last] = rows.findLast(([at]) => at.toISOString() <= backup.completeUntil) ?? [];
    if (last === undefined) throw new Error('nothing was written before the end of the backup');
    const {host, container} = await primaryOf(lab);
    const found = await ask(
      host,
      container,
      `select count(*) from lab_load where id > ${last.first} and id <= ${last.highest}`,
    );
    expect(last.acknowledged).toBeGreaterThan(100);
    expect(Number(found)).toBe(last.acknowledged);
  },
  20 * minutes,
);

test(
  'a new primary archives what the old one has left half copied, and a restore stops before a DROP DATABASE',
  async () => {
    await sql('postgres', 'create database shop');
    await sql('shop', 'create table sold as select generate_series(1, 500) as id');
    const {stanza} = JSON.parse(await done('archive', 'list', '--json'));
    await sql(
      'postgres',
      `alter system set archive_command = 'false pgbackrest --stanza=${stanza} archive-push'`,
      'select pg_reload_conf()',
    );
    await waitUntil('the primary archives nothing', 5 * minutes, async () => {
      await sql('postgres', 'select txid_current()', 'select pg_switch_wal()');
      return (await sql('postgres', 'select last_failed_time > last_archived_time from pg_stat_archiver')) === 't';
    });
    await sql('shop', 'insert into sold values (501)');
    const left = await switchWal();
    const stanzaFolder = join(lab.directory, 'archive', 'archive', stanza);
    const version = readdirSync(stanzaFolder).find(each => /^\d/.test(each)) ?? '';
    writeFileSync(
      join(stanzaFolder, version, left.slice(0, 16), `${left}-${'a'.repeat(40)}.gz.pgbackrest.tmp`),
      'half',
    );
    await movePrimary(lab, 'pg_node2');

    await sql('shop', 'insert into sold values (502)');
    const time = await sql(
      'postgres',
      `select to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.MS "UTC"')`,
    );
    await sql('postgres', 'drop database shop');
    await archiveWal();
    expect(JSON.parse(await done('archive', 'list', '--json')).missingWal).toEqual([]);

    await done('teardown', name, '--yes');
    await done('restore', 'latest', '--at', time, '--yes');
    expect(await sql('shop', 'select count(*) from sold')).toBe('502');
  },
  20 * minutes,
);

test(
  'the console finds a WAL file that is gone from the archive',
  async () => {
    const {stanza} = JSON.parse(await done('archive', 'list', '--json'));
    await sql('shop', 'insert into sold values (503)');
    const lost = await archiveWal();
    for (const file of readdirSync(join(lab.directory, 'archive', 'archive', stanza), {
      recursive: true,
      withFileTypes: true,
    }))
      if (file.name.startsWith(lost)) rmSync(join(file.parentPath, file.name));
    const robot = openConsole({configuration: configFile, home, columns: 200, rows: 50});
    await robot.waitFor(/the archive has a hole[\s\S]*pgaf archive backup/, 5 * minutes);
    await robot.close();
  },
  20 * minutes,
);
