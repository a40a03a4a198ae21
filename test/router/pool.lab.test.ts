import {readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, afterEach, beforeAll, expect, onTestFinished, test} from 'vitest';
import {routerImage} from '../../source/bootstrap/files/router/router-image.ts';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {poolHosts as hosts, poolPort as pool, pooledLab} from './pooled-lab.ts';
import {soon} from './routed-lab.ts';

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
      expect(await act('switchover')).toMatch(/clients of a pool wait.*The routers held their clients for up to/s);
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
  'the pools go on when pgaf is killed in the pause',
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
  'a pool that somebody pauses goes on, and one that is full or hangs is a finding',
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
  'a router beside the application pauses too',
  async () => {
    const [home, file] = [temporaryFolder(), join(lab.directory, 'beside.yaml')];
    // Its machine is a VM, whose own router has the usual ports.
    routed.configure({...routed.settings, router: {port: 5100, readPort: 5101, pool: {port: 5102}}});
    writeFileSync(file, readFileSync(routed.file));
    routed.configure({...routed.settings, router: {pool: {size: 10}}});
    expect(await ended(startPgafAt(home, '--config', file, 'connect', '--pool'))).toMatchObject({exitCode: 0});
    const folder = join(home, `${lab.name}-router`);
    const there = (script: string, ...words: string[]) =>
      lab.exec('vm2', ['sh', '-c', `mkdir -p /opt/router; cd /opt/router; ${script}`, 'there', ...words], {
        timeout: patience,
      });
    for (const name of readdirSync(folder)) {
      // The VM cannot build the image, but has it already.
      const text = readFileSync(join(folder, name), 'utf8').replace(/build:\n.*\n.*/, `image: ${routerImage}`);
      await there('printf %s "$2" >"$1"', name, text);
    }
    onTestFinished(async () => void (await there('docker-compose down; rm -r /opt/router')));
    const inside = `docker exec -i --env-file router.env --env PGOPTIONS= ${lab.name}_local_router`;
    expect(await there(`docker-compose up -d && ${inside} sh /pgaf/router.sh wait`)).toMatchObject({exitCode: 0});
    const script = "insert into writes values ('beside-' || gen_random_uuid());";
    const session = there(
      `until [ -e stop ]; do echo "$1"; sleep 0.05; done | ${inside} psql -q -v ON_ERROR_STOP=1 -h 127.0.0.1 -p 5102`,
      script,
    );
    const written = async () =>
      Number(await routed.asSuperuser("select count(*) from writes where id like 'beside-%'", login.database));
    await soon(written).toBeGreaterThan(0);
    await act('switchover');
    await soon(written).toBeGreaterThan(await written());
    await there('touch stop');
    expect(await session).toMatchObject({exitCode: 0, stderr: ''});
  },
  patience,
);

test(
  'after a power cut of the primary, the pool writes again',
  async () => {
    if ((await primaryOf(lab)).host !== 'vm1') await movePrimary(lab, 'pg_node1');
    await routed.untilRoutersKnow('pg_node1');
    const pooled = await load(['vm2']);
    await lab.fault('poweroff', 'vm1');
    // A commit that was acknowledged before the cut may be reported a moment after it.
    await waitUntil('a write fails', 180_000, () => pooled.errors.length > 0);
    await pooled.untilAllWrite();
    await lab.restore();
    await pooled.expectEveryRow();
  },
  patience,
);
