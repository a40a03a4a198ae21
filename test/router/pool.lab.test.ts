import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {Socket} from 'node:net';
import {promisify} from 'node:util';
import {afterAll, afterEach, beforeAll, expect, onTestFinished, test} from 'vitest';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {plainEnvironment} from '../lab/command.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {released} from '../lab/program/released.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {besidePool, type Pgaf} from './beside-pool.ts';
import {poolHosts as hosts, poolPort as pool, pooledLab} from './pooled-lab.ts';
import {soon} from './routed-lab.ts';
import {answersOf} from './same-answers.ts';

const lab = await sharedLab();
const routed = pooledLab(lab);
const {login, addressOf, act, inRouter} = routed;
const patience = 1_500_000;

beforeAll(() => routed.add(), patience);
afterEach(() => lab.restore(), patience);
afterAll(() => routed.remove(), patience);

async function load(through = hosts, port = pool) {
  const writers = await routed.load(through, port);
  onTestFinished(writers.stop);
  /** Stops the drivers, and expects each acknowledged row exactly once. */
  async function expectEveryRow() {
    await writers.untilAllWrite();
    await writers.stop();
    const client = await routed.connected(through[0] ?? '', 5000);
    const {rows} = await client.query('select id from writes').finally(() => client.end());
    const stored = new Set(rows.map(({id}) => id));
    expect([writers.committed.filter(id => !stored.has(id)), stored.size]).toEqual([[], rows.length]);
  }
  return {...writers, expectEveryRow};
}

const findings = async () => (await routed.status()).findings.map(({title}: {title: string}) => title).join('\n');

test(
  'the pool lets in the application with its password and TLS, and nobody else',
  async () => {
    for (const host of hosts) expect(await routed.reaches(host, pool)).toBe('primary');
    const refused = /authentication failed|no such user|no authentication method/;
    expect(await routed.reaches('vm1', pool, {...login, password: 'wrong'})).toMatch(refused);
    for (const user of ['docker', 'pgautofailover_monitor', 'pgautofailover_replicator', 'pgbouncer'])
      expect(await routed.reaches('vm3', pool, {user, database: 'postgres', password: 'none'})).toMatch(refused);
    const psql = (host: string, more: string) =>
      inRouter(
        'vm1',
        `PGPASSWORD=${login.password} psql "host=${host} port=${pool} user=${login.user} dbname=shop ${more}" -c ''`,
      );
    expect((await psql(addressOf('vm1'), 'sslmode=disable')).stderr).toContain('SSL required');
    const verifiers = "select count(*) from pg_roles, pgaf_pool.login(rolname) where rolname <> 'pgaf_router'";
    expect(await routed.asSuperuser(verifiers)).toBe('1');
  },
  patience,
);

test(
  '20 switchovers cause no error, also not for a client that connects to the plain port for each request',
  async () => {
    const writers = await load();
    const answers = new Set<string>();
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const asking = (async () => {
      while (!stop.signal.aborted) answers.add(await routed.reaches('vm1'));
    })();
    for (let round = 0; round < 20; round++) {
      expect(await act('switchover')).toMatch(/clients of a pool wait.*no writes for \d/s);
      await writers.untilAllWrite();
      expect([writers.errors, answers]).toEqual([[], new Set(['primary'])]);
    }
    stop.abort();
    await asking;
    await writers.expectEveryRow();
  },
  patience,
);

test(
  'a rolling restart and maintenance of the primary cause no error',
  async () => {
    const writers = await load();
    await act('rolling-restart');
    const {container: primary} = await primaryOf(lab);
    await act('maintenance', 'on', primary, '--allow-failover');
    await act('maintenance', 'off', primary);
    await writers.expectEveryRow();
    expect(writers.errors).toEqual([]);
  },
  patience,
);

test(
  'an open transaction stops the switchover and is named, unless --anyway gives it up',
  async () => {
    const writers = await load();
    const holder = await routed.connected('vm2', pool);
    onTestFinished(() => holder.end());
    await holder.query('begin');
    const [{pid}] = (await holder.query('select pg_backend_pid() as pid')).rows;
    const before = await primaryOf(lab);
    const stopped = await routed.pgaf('switchover', '--yes');
    expect(stopped).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`within 2 s: session ${pid} of shopper`),
    });
    await writers.untilAllWrite();
    expect(await primaryOf(lab)).toEqual(before);
    await holder.query('select 1');
    await act('switchover', '--anyway');
    await expect(holder.query('commit')).rejects.toThrow();
    await writers.expectEveryRow();
    expect(writers.errors).toEqual([]);
  },
  patience,
);

test(
  'the pools continue when pgaf is killed in the pause',
  async () => {
    const writers = await load();
    const program = startPgafAt(lab.directory, '--config', routed.file, 'switchover', '--yes');
    program.stderr?.on('data', text => String(text).includes('let the routers hold') && void inPause());
    async function inPause() {
      await inRouter('vm1', 'until [ -s /tmp/change ]; do sleep 0.02; done');
      program.kill('SIGKILL');
    }
    expect((await ended(program)).exitCode).toBe(null);
    await writers.expectEveryRow();
    expect(writers.errors).toEqual([]);
  },
  patience,
);

test(
  'a pool that somebody pauses continues, and one that is full or hangs is a finding',
  async () => {
    await inRouter('vm1', `PGOPTIONS= psql -h /tmp -p ${pool} -U pgbouncer -d pgbouncer -c pause`);
    expect(await routed.reaches('vm1', pool)).toBe('primary');

    const clients = await Promise.all(Array.from({length: 11}, () => routed.connected('vm1', pool)));
    for (const client of clients) client.query('begin').catch(() => undefined);
    await soon(findings).toContain('the pool on vm1 is full');
    await Promise.all(clients.map(client => client.end()));

    const signal = (name: string) =>
      inRouter(
        'vm1',
        `for each in /proc/[0-9]*; do ! grep -qx pgbouncer $each/comm || kill -${name} \${each#/proc/}; done`,
      );
    await signal('STOP');
    await soon(findings).toContain('the pool on vm1 is down');
    await signal('KILL');
    await soon(findings).not.toContain('the pool');
    expect(await routed.reaches('vm1', pool)).toBe('primary');
  },
  patience,
);

test(
  'a program that leaks its connections to the pool is named',
  async () => {
    // A connection that has not logged in counts too, and needs no password.
    const leaked = Array.from({length: 4000}, () => new Socket().on('error', () => undefined));
    onTestFinished(() => {
      for (const socket of leaked) socket.destroy();
    });
    for (const socket of leaked) await once(socket.connect(pool, addressOf('vm1')), 'connect');
    expect(await routed.reaches('vm1', pool)).toContain('no more connections allowed');
    expect((await routed.status()).findings[0]).toMatchObject({
      title: 'the pool on vm1 has all of its 4000 clients: it admits no new one',
      evidence: [expect.stringContaining(`come from ${leaked[0]?.localAddress}`)],
    });
  },
  patience,
);

const beside = besidePool(lab, routed.file);
const besideInsert = "insert into writes values ('beside-' || gen_random_uuid());";
const writtenBeside = async () =>
  Number(await routed.asSuperuser("select count(*) from writes where id like 'beside-%'", login.database));

test(
  'a router beside the application pauses too',
  async () => {
    await beside.start();
    const session = beside.inside('until [ -e /tmp/stop ]; do echo "$1"; sleep 0.05; done | ask', besideInsert);
    await soon(writtenBeside).toBeGreaterThan(await writtenBeside());
    await act('switchover');
    await soon(writtenBeside).toBeGreaterThan(await writtenBeside());
    await beside.inside('touch /tmp/stop');
    expect(await session).toMatchObject({exitCode: 0, stderr: ''});
  },
  patience,
);

test(
  'after a power cut of the primary, the clients of both kinds of pool wait, and write again',
  async () => {
    if ((await primaryOf(lab)).host !== 'vm1') await movePrimary(lab, 'pg_node1');
    await routed.untilRoutersKnow('pg_node1');
    await beside.start();
    const pooled = await load(['vm2', 'vm3']);
    const stopCrowd = beside.crowd(besideInsert);
    await soon(writtenBeside).toBeGreaterThan(await writtenBeside());
    await lab.fault('poweroff', 'vm1');
    // A commit that was acknowledged before the cut may be reported a moment after it.
    await waitUntil('a write fails', 180_000, () => pooled.errors.length > 0);
    await pooled.untilAllWrite();
    await soon(writtenBeside).toBeGreaterThan(await writtenBeside());
    const ofCrowd = await stopCrowd();
    await lab.restore();
    await pooled.expectEveryRow();
    console.log('errors of the power cut:', pooled.errors.length, 'and', ofCrowd.length);
    expect([...pooled.errors, ...ofCrowd].filter(error => /server login/.test(error))).toEqual([]);
  },
  patience,
);

test(
  'the pools of an older pgaf are findings, and their fixes end the sharing of sessions',
  async () => {
    const [node, program] = await released('1c4da363');
    const olderPgaf: Pgaf = (home, ...argv) =>
      promisify(execFile)(node, [program, ...argv], {cwd: home, env: {...plainEnvironment, HOME: home}});
    await olderPgaf(temporaryFolder(), '--config', routed.file, 'apply', '--rolling', '--yes');
    await beside.start(olderPgaf);
    const [set, read] = ["set app.tenant = 'A'", "select current_setting('app.tenant', true) as tenant"];
    async function tenants() {
      await answersOf(routed.clientOf('vm1', pool), [set]);
      const ofBeside = await beside.inside('ask -c "$1"; ask -c "$2"', set, read);
      return [...(await answersOf(routed.clientOf('vm1', pool), [read])), ofBeside.stdout];
    }
    const fixes = async () =>
      (await routed.status()).findings.flatMap(({code, remedy}: {code: string; remedy: string}) =>
        code === 'pool-shares-sessions' ? [/`pgaf (.*?)`/.exec(remedy)?.[1]] : [],
      );
    expect(await tenants()).toEqual(['[{"tenant":"A"}]', 'A\n']);
    expect((await fixes()).toSorted()).toEqual(['apply --rolling', 'connect --pool']);
    await act('apply', '--rolling');
    expect(await fixes()).toEqual(['connect --pool']);
    await beside.start();
    expect([await tenants(), await fixes()]).toEqual([['[{"tenant":""}]', '\n'], []]);
  },
  patience,
);
