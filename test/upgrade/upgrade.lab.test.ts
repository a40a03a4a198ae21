import {readFileSync} from 'node:fs';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {primaryOf} from '../lab/clients/witness.ts';
import {rowsOf} from './customers.ts';
import {type UpgradeLab, upgradeLab} from './upgrade-lab.ts';

// One story, in order. It prints the time without writes beside the estimate.
const patience = 3_600_000;
let on: UpgradeLab;
let checksum = '';
let oldBackup = '';
let beforeDrop = '';
let lastRowOf15 = 0;

beforeAll(async () => {
  on = await upgradeLab({rows: rowsOf(1), createdBy: '8c8bde06'});
  checksum = await on.checksum();
}, patience);
afterAll(() => on.down());

/** What has to stay as it is. */
async function settings() {
  const monitor =
    await on.lab.monitorQuery(`select nodename, candidatepriority, replicationquorum, number_sync_standbys,
    current_setting('pgautofailover.node_considered_unhealthy_timeout') as silence from pgautofailover.node join pgautofailover.formation using (formationid) order by 1`);
  const primary =
    await on.sql(`select current_setting('work_mem'), current_setting('ssl'), current_setting('wal_sender_timeout'), current_setting('temp_buffers'),
    (select md5(string_agg(rolname || rolpassword, '' order by rolname)) from pg_authid where rolname in ('shop', 'pgaf_router')),
    (select count(*) from pg_hba_file_rules where 'shop' = any (user_name))`);
  return [monitor, primary, (await on.done('connect', '--json', '--show-password')).match(/postgresql:[^"]*/g)];
}

test(
  'an upgrade is refused without a rehearsal and a backup',
  async () => {
    const {exitCode, stderr} = await on.pgaf('upgrade', '--to', '17', '--yes');
    expect([exitCode, stderr]).toEqual([
      4,
      expect.stringMatching(/no rehearsal with pgaf-postgres:17 has passed[\s\S]*no verified backup/),
    ]);
  },
  patience,
);

test(
  'the rehearsal names the blockers',
  async () => {
    await on.sql('create extension adminpack');
    await on.sql('alter system set vacuum_defer_cleanup_age = 1');
    await on.sql(
      "create subscription feed connection 'dbname=none' publication feed with (connect = false, slot_name = none)",
    );
    const {exitCode, stderr} = await on.pgaf('upgrade', '--to', '17', '--rehearse');
    await on.sql('drop extension adminpack; drop subscription feed');
    await on.sql('alter system reset vacuum_defer_cleanup_age');
    expect(exitCode, stderr).toBe(1);
    for (const words of [
      '3 blockers found',
      'extension adminpack of the database shop',
      '"vacuum_defer_cleanup_age"',
      'subscription feed',
    ])
      expect(stderr).toContain(words);
  },
  patience,
);

test(
  'the upgrade keeps every row and every setting',
  async () => {
    await on.done('switchover', '--to', 'pg_node2', '--yes');
    await on.settled();
    await on.done('set', 'pg_node3', 'priority', '20', '--yes');
    await on.sql("alter system set temp_buffers = '16MB'");
    await on.sql('select pg_reload_conf()');
    await on.sql('checkpoint');
    oldBackup = (await on.pgaf('backup')).stdout.trim();
    await on.sql('create table note as select n from generate_series(1, 7) n');
    beforeDrop = await on.sql(`select to_char(now() at time zone 'UTC' + '1 s', 'YYYY-MM-DD HH24:MI:SS')`);
    const hasPassed = () => on.sql(`select now() at time zone 'UTC' > '${beforeDrop}'`);
    await expect.poll(hasPassed, {timeout: patience}).toBe('t');
    await on.sql('drop table note');
    const before = await settings();
    const rehearsed = await on.done('upgrade', '--to', '17', '--rehearse');
    expect(await on.major()).toBe('15');
    on.writer.takeLongest();
    lastRowOf15 = on.writer.acknowledged.at(-1) ?? 0;
    const upgraded = await on.done('upgrade', '--to', '17', '--yes');
    console.log(`${rehearsed}${upgraded}the application saw no commit for ${on.writer.takeLongest()} s`);
    await on.writer.untilItWrites();
    expect([await on.major(), await on.checksum(), await on.lostRows(), await settings()]).toEqual([
      '17',
      checksum,
      [],
      before,
    ]);
    expect(upgraded).toContain('pg_node2 accepts writes, and is alone');
    expect(readFileSync(on.file, 'utf8')).toContain('image: pgaf-postgres:17');
    const tended =
      await on.sql(`select (select count(*) from pg_stats where tablename = 'customer'), (select extversion from pg_extension where extname = 'pg_trgm'),
    (select count(*) from pg_database where datcollversion <> pg_database_collation_actual_version(oid))`);
    expect(tended).toBe('4|1.6|0');
    const {host, container} = await primaryOf(on.lab);
    const amcheck = await on.lab.dockerExec(
      host,
      container,
      ['pg_amcheck', '--install-missing', '--heapallindexed', 'shop'],
      {timeout: patience},
    );
    expect(amcheck).toMatchObject({exitCode: 0, stdout: ''});
  },
  patience,
);

test(
  'a backup of 15 can be tried, and undo finds a table from before the upgrade',
  async () => {
    await on.done('backup', 'try', oldBackup);
    await on.done('undo', '--at', beforeDrop, '--database', 'shop', '--table', 'note', '--yes');
    expect(await on.sql('select sum(n) from note')).toBe('28');
  },
  patience,
);

test(
  'a switchover and a power cut work, and a change of the passwords waits until the old data is deleted',
  async () => {
    await on.done('switchover', '--to', 'pg_node1', '--yes');
    await on.settled();
    await on.lab.fault('poweroff', 'vm1');
    await on.writer.untilItWrites();
    await on.lab.fault('poweron', 'vm1');
    await on.settled();
    expect([await on.major(), await on.lostRows()]).toEqual(['17', []]);
    expect((await on.pgaf('change-passwords', '--yes')).stderr).toContain('would prevent a rollback');
  },
  patience,
);

test(
  'the rollback says which commits it loses, and keeps all earlier ones',
  async () => {
    const returned = await on.done('upgrade', '--back', '--yes');
    console.log(returned);
    expect(returned).toMatch(/loses every commit of PostgreSQL 17: all since \d{4}-/);
    await on.writer.untilItWrites();
    await on.settled();
    const lost = await on.lostRows();
    expect([await on.major(), await on.checksum(), lost.filter(id => id <= lastRowOf15)]).toEqual(['15', checksum, []]);
    expect(readFileSync(on.file, 'utf8')).toContain('image: pgaf-postgres:15');
    await on.done('upgrade', '--delete-old', '--yes');
    for (const {host, container} of [...on.lab.nodes, on.lab.monitor])
      expect((await on.lab.dockerExec(host, container, ['sh', '-c', 'ls ~'])).stdout).not.toContain('upgrade');
  },
  patience,
);
