import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {
  type KeeperInspection,
  keeperInspectionMark,
  parseKeeperInspection,
} from '../../source/cluster/readings/containers/keeper-inspection.ts';
import {findStallFunction, measureWorkFunction} from '../../source/docker/pg-autoctl/keeper-stall.ts';
import {serverErrorsScript} from '../../source/postgres/server-errors.ts';
import {serverPrograms, startPrimary} from '../connect/postgres-pair.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const programs = serverPrograms() ?? '';

/** Runs a script as in a container that has pg_autoctl, and these processes with their children. */
function lookAt(pid: number, data: string, script = serverErrorsScript): KeeperInspection | undefined {
  const proc = temporaryFolder();
  const children = execFileSync('sh', ['-c', `grep -ls '^PPid:.${pid}$' /proc/[0-9]*/status | cut -d/ -f3`]);
  for (const name of ['uptime', `${pid}`, ...(`${children}`.match(/\d+/g) ?? [])])
    symlinkSync(`/proc/${name}`, join(proc, name));
  mkdirSync(join(proc, '1'));
  writeFileSync(join(proc, '1/stat'), '1 (pg_autoctl) S 0\n');
  const env = {PATH: `${programs}:${process.env.PATH}`, PGDATA: data, HOME: proc};
  return parseKeeperInspection(
    execFileSync('sh', ['-c', script.replaceAll('/proc/', `${proc}/`)], {env, encoding: 'utf8'}),
  );
}

describe.skipIf(programs === '')('the inspection of real processes', () => {
  let pair: Awaited<ReturnType<typeof startPrimary>>;
  beforeAll(async () => {
    pair = await startPrimary(programs, {user: 'admin', password: 'secret', database: 'shop'}, 'wal_keep_size = 1GB');
  }, 180_000);
  afterAll(() => pair.close());

  test('follows a base backup, until it is stopped', {timeout: 180_000}, async () => {
    const target = join(temporaryFolder(), 'node_2');
    const source = `host=127.0.0.1 port=${pair.primary.port} user=admin password=secret`;
    const options = ['-d', source, '--pgdata', target, '--max-rate=128k', '--checkpoint=fast', '--wal-method=stream'];
    const copy = spawn(join(programs, 'pg_basebackup'), options, {stdio: 'ignore', detached: true});
    const [pid, ended] = [copy.pid ?? Number.NaN, once(copy, 'exit')];
    const work = () => lookAt(pid, target)?.work;
    try {
      const first = await waitUntil('the copy has begun', 120_000, () => {
        const seen = work();
        return seen?.phase === 'copy' && seen;
      });
      expect(first.processId).toBe(pid);
      await waitUntil('the copy advances', 60_000, () => (work()?.position ?? 0) > first.position);
      copy.kill('SIGSTOP');
      await waitUntil('a stopped program does no work', 60_000, () => lookAt(pid, target)?.stall === undefined);
    } finally {
      process.kill(-pid, 'SIGKILL');
      await ended;
    }
  });

  test('finds where a replay has begun, where it is, and where the WAL ends', {timeout: 180_000}, async () => {
    const standby = await pair.primary.standby();
    const [writer, reader] = await Promise.all([pair.primary.client(), standby.client()]);
    try {
      await writer.query('create table filler as select generate_series(1, 100000)');
      const {rows} = await reader.query("select current_setting('data_directory') as data");
      const data = String(rows[0].data);
      const pid = Number.parseInt(readFileSync(join(data, 'postmaster.pid'), 'utf8'), 10);
      const script = `data=$PGDATA\n${findStallFunction}\n${measureWorkFunction}
        find_recovery; echo "${keeperInspectionMark} $work 0 - $(measure_work)"`;
      const segment = 1024 ** 2;
      const work = await waitUntil('the standby is in its last WAL file', 120_000, () => {
        const seen = lookAt(pid, data, script)?.work;
        return seen?.to === (seen?.position ?? 0) + segment && seen.position - seen.from >= 5 * segment && seen;
      });
      expect(work.phase).toBe('replay');
      const replayed = await reader.query("select pg_last_wal_replay_lsn() - '0/0' as position");
      expect(Math.abs(Number(replayed.rows[0].position) - work.position)).toBeLessThanOrEqual(2 * segment);
      expect(lookAt(pid, data)?.stall, 'an open standby keeps pg_autoctl from nothing').toBeUndefined();
    } finally {
      await Promise.all([writer.end(), reader.end()]);
    }
  });
});
