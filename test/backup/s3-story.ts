import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {parse, stringify} from 'yaml';
import {killed, settledStates} from '../bootstrap/bare-lab.ts';
import {ended, spawnPgaf} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {type Lab, raiseLab} from '../lab/lab.ts';
import {removeLab} from '../lab/machines/remove.ts';
import type {SuiteName} from '../lab/plan.ts';
import {waitUntil} from '../lab/wait.ts';
import {startS3, weed} from './s3-server.ts';

const patience = 1_200_000;

/** The life of a cluster with an archive in a real S3 server. Each test continues where the one before it has ended. */
export function archivesInS3(suite: SuiteName): void {
  if (weed === undefined) process.stderr.write('The tests with S3 need `weed` of SeaweedFS in the PATH.\n');
  describe.skipIf(weed === undefined)('an archive in S3', () => {
    const name = `s3-${process.pid}`;
    let [home, said] = ['', ''];
    let lab: Lab;
    let s3: Awaited<ReturnType<typeof startS3>>;
    const it = (title: string, run: () => Promise<void>) => test(title, run, patience);

    function configure(bucket: object = {}, backup: object = {}): void {
      const {clusters} = parse(readFileSync(lab.configFile, 'utf8'));
      const archive = {s3: {...s3.settings, ...bucket}};
      writeFileSync(
        join(home, 'pgaf.yaml'),
        stringify({clusters: [{...clusters[0], backup: {archive, keep: 2, ...backup}}]}),
      );
    }
    const start = (...argv: string[]) => spawnPgaf(home, '--log-file', join(home, 'pgaf.log'), ...argv);
    async function pgaf(...argv: string[]) {
      const {exitCode, stdout, stderr} = await ended(start(...argv));
      said += stdout + stderr;
      return {exitCode, stdout, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ')};
    }
    async function done(...argv: string[]) {
      const result = await pgaf(...argv);
      expect(result.exitCode, result.text).toBe(0);
      return result;
    }
    const listed = async () => JSON.parse((await done('archive', 'list', '--json')).stdout);
    async function sql(...statements: string[]): Promise<string> {
      const {host, container} = await primaryOf(lab);
      const psql = [
        'psql',
        '-XqAt',
        '-v',
        'ON_ERROR_STOP=1',
        '-d',
        'postgres',
        ...statements.flatMap(each => ['-c', each]),
      ];
      const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, psql, {timeout: patience});
      if (exitCode !== 0) throw new Error(stderr);
      return stdout.trim();
    }
    const now = () => sql(`select to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.MS')`);
    const sell = (what: string) => sql(`insert into sold values ('${what}')`, 'select pg_switch_wal()');
    const sold = (table = 'sold') => sql(`select string_agg(what, ' ' order by at) from ${table}`);
    const untilArchived = () =>
      waitUntil(
        'all WAL is archived',
        patience,
        async () => (await sql(`select count(*) from pg_ls_archive_statusdir() where name like '%.ready'`)) === '0',
      );

    beforeAll(async () => {
      home = mkdtempSync(join(tmpdir(), 'pgaf-s3-'));
      lab = await raiseLab({name, suite, fast: true, owner: process.pid});
      s3 = await startS3(lab);
      await s3.trust();
      await sql('create table sold (what text primary key, at timestamptz default clock_timestamp())');
      await lab.fault('load', 20);
    }, patience);
    afterAll(async () => {
      s3?.stop();
      rmSync(home, {recursive: true, force: true});
      await removeLab(name);
    });

    it('a wrong key or one that may not list changes nothing, and the right one gives an archive with a backup', async () => {
      configure({secret: s3.settings.key});
      expect(await pgaf('apply', '--rolling', '--yes')).toMatchObject({
        exitCode: 1,
        text: expect.stringContaining('cannot write to the archive'),
      });
      expect(await sql('show archive_command')).toBe('(disabled)');
      configure(s3.withoutList);
      expect(await pgaf('apply', '--rolling', '--yes')).toMatchObject({
        exitCode: 1,
        text: expect.stringContaining('s3:ListBucket'),
      });
      expect(await sql('show archive_command')).toBe('(disabled)');
      configure();
      await done('apply', '--rolling', '--yes', '--details');
      expect((await listed()).backups).toHaveLength(1);
      // A colleague does not have the keys.
      configure({secret: {environment: 'NOT_SET'}});
      expect((await done('apply', '--plan')).text).toContain('is as the configuration describes it');
      configure();
      const kept = readdirSync(home, {recursive: true, withFileTypes: true}).filter(each => each.isFile());
      const onHost = await lab.exec('vm1', [
        'sh',
        '-c',
        'docker inspect pg_node1; docker logs pg_node1 2>&1 | tail -n 2000',
      ]);
      const all = [
        said,
        onHost.stdout,
        (await done('logs')).text,
        ...kept.map(each => readFileSync(join(each.parentPath, each.name), 'utf8')),
      ].join();
      expect(Object.values(s3.keys).filter(key => all.includes(key))).toEqual([]);
    });

    it('undo takes the archive, also for a time whose WAL no node has any more', async () => {
      await sell('old');
      const time = await now();
      await sql('create table gone as select generate_series(1, 500) as id');
      for (const {host, container} of lab.nodes)
        await lab.dockerExec(host, container, [
          'psql',
          '-d',
          'postgres',
          '-c',
          "alter system set wal_keep_size = '128MB'",
          '-c',
          'select pg_reload_conf()',
        ]);
      await waitUntil('the nodes have removed the WAL of the backup', patience, async () => {
        for (let round = 0; round < 4; round++) await sql('select txid_current()', 'select pg_switch_wal()');
        for (const {host, container} of lab.nodes)
          await lab.dockerExec(host, container, ['psql', '-d', 'postgres', '-c', 'checkpoint']);
        return JSON.parse((await done('undo', '--list', '--json')).stdout).doubt?.includes(
          'only the WAL that the nodes keep',
        );
      });
      await sell('new');
      await sql('delete from gone where id > 100', 'drop table gone');
      const {losses} = JSON.parse((await done('undo', '--list', '--json', '--database', 'postgres')).stdout);
      expect(losses.slice(0, 2)).toMatchObject([
        {changes: [{kind: 'DROP', name: 'gone'}]},
        {changes: [{kind: 'DELETE', name: 'gone', rows: 400}]},
      ]);
      for (const {id} of losses.slice(0, 2)) await done('undo', `${id}`, '--yes');
      expect(await sql('select count(*) from gone')).toBe('500');
      const {text} = await done(
        'undo',
        '--at',
        time,
        '--database',
        'postgres',
        '--table',
        'sold',
        '--new-name',
        '--yes',
      );
      expect(await sold(/(\S+) is back with/.exec(text)?.[1])).toBe('old');
      for (const {host} of lab.nodes)
        expect(
          (await lab.exec(host, ['sh', '-c', 'docker ps -aqf name=pgaf-undo; docker volume ls -qf dangling=true']))
            .stdout,
        ).toBe('');
      for (const {host, container} of lab.nodes)
        await lab.dockerExec(host, container, [
          'psql',
          '-d',
          'postgres',
          '-c',
          'alter system reset wal_keep_size',
          '-c',
          'select pg_reload_conf()',
        ]);
    });

    it('`pgaf serve` takes and tests backups, and retention keeps two', async () => {
      await done('archive', 'backup');
      const [, first] = (await listed()).backups;
      configure({}, {schedule: '* * * * *', try: '* * * * *'});
      const serve = start('serve');
      try {
        await waitUntil(
          'the first backup is deleted, and a trial has passed',
          patience,
          async () => {
            const {exitCode, stdout} = await pgaf('archive', 'list', '--json');
            return exitCode === 0 && !stdout.includes(first.name) && JSON.parse(stdout).trial?.result === 'passed';
          },
          5000,
        );
      } finally {
        await killed(serve);
        configure();
      }
      expect((await listed()).backups).toHaveLength(2);
    });

    it('an archive that hangs is a finding and holds up no switchover, and the next primaries archive what is left', async () => {
      await untilArchived();
      s3.freeze();
      await sell('hanging');
      await waitUntil(
        'the finding',
        patience,
        async () => (await pgaf('status', '--json')).stdout.includes('archiving-fails'),
        5000,
      );
      await done('switchover', '--yes');
      await movePrimary(lab, 'pg_node1');
      await sell('unarchived');
      await lab.fault('poweroff', 'vm1');
      await waitUntil('another primary', patience, async () => (await primaryOf(lab)).host !== 'vm1');
      s3.thaw();
      await sell('failed-over');
      await untilArchived();
      expect((await done('archive', 'try')).text).toContain('has passed its test restore');
    });

    it('all three VMs are wiped, and the cluster comes back at a moment after the failover', async () => {
      const time = await now();
      await sell('too-late');
      await untilArchived();
      const before = await listed();
      await lab.fault('load', 0);
      for (const {name} of lab.hosts()) await lab.fault('wipe', name);
      for (const {name} of lab.hosts()) await lab.fault('poweron', name);
      await s3.trust();
      expect((await done('bootstrap', '--plan')).text).toContain('pgaf restore latest');
      for (const outside of ['2020-01-01 00:00', '2099-01-01 00:00'])
        expect(await pgaf('restore', 'latest', '--at', outside, '--yes')).toMatchObject({
          exitCode: 4,
          text: expect.stringContaining(
            `it has ${before.stanza} from ${before.since.slice(0, 19).replace('T', ' ')} UTC to `,
          ),
        });
      await done('restore', 'latest', '--at', time, '--yes');
      await settledStates(lab);
      expect(await sold()).toBe('old new hanging unarchived failed-over');
      const after = await listed();
      expect([after.stanza === before.stanza, after.backups.length]).toEqual([false, 1]);
      await done('switchover', '--yes');
      await sell('restored');
      await untilArchived();
    });
  });
}
