import {join} from 'node:path';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {killed} from '../bootstrap/bare-lab.ts';
import {type Ended, ended, spawnPgaf} from '../commands/run-pgaf.ts';
import type {LoadProgress} from '../lab/clients/load.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {type Lab, raiseLab} from '../lab/lab.ts';
import {removeLab} from '../lab/machines/remove.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

// This file has its own lab, because it deletes and recreates the cluster.
const name = `backup-${process.pid}`;
const minutes = 60_000;
let lab: Lab;

beforeAll(async () => {
  lab = await raiseLab({name, owner: process.pid});
});
afterAll(() => removeLab(name));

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
  run: () => Promise<Ended>,
): Promise<{result: Ended; rows: readonly [Date, LoadProgress][]}> {
  const rows: [Date, LoadProgress][] = [];
  let ended: Ended | undefined;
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
  'a backup passes its trial, and a cluster that is created from it has every row that was acknowledged before its end',
  async () => {
    const home = temporaryFolder();
    const folder = join(home, 'backups');
    const pgaf = (...argv: readonly string[]) => ended(spawnPgaf(home, '--config', lab.configFile, ...argv));
    await lab.fault('load', 50);
    await waitUntil('the application writes', minutes, () => (lab.loadProgress()?.acknowledged ?? 0) > 100);

    const slow = spawnPgaf(home, '--config', lab.configFile, 'backup', folder, '--rate', '1M');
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
    expect([tried.exitCode, tried.stderr]).toEqual([0, expect.stringContaining('has passed its trial')]);
    await lab.fault('load', 0);

    expect(await pgaf('bootstrap', '--yes', '--teardown', name)).toMatchObject({exitCode: 0});
    const restored = await pgaf('bootstrap', '--yes', '--restore', backup.folder);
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
