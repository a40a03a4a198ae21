import {setTimeout} from 'node:timers/promises';
import {afterAll, expect, onTestFinished, test} from 'vitest';
import {touchedBy} from '../lab/clients/container-events.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {playOutage} from './outage.ts';
import {loadRouterImage, poolPort} from './pooled-lab.ts';
import {routedLab, soon} from './routed-lab.ts';
import {answersOf, expectSameAnswers} from './same-answers.ts';

// The tests follow each other: the first adds the routers to the running cluster, and the last removes them.

const lab = await sharedLab();
const routed = routedLab(lab);
const {reaches, status} = routed;
const hosts = ['vm1', 'vm2', 'vm3'];
const patience = 600_000;
let isRouted = false;

afterAll(async () => {
  if (isRouted) await lab.restore().then(routed.remove);
}, patience);

const routers = hosts.map(host => `${host}/${routed.container}`);

test(
  'a bootstrap adds the routers and stops no node; they lead to the primary and the standbys',
  async () => {
    isRouted = true;
    const address = /^Router +postgresql:\/\/shopper@[\d.]+:5000\/shop\?sslmode=require&channel_binding=require$/m;
    expect(await touchedBy(lab, () => routed.add())).toEqual(routers);
    expect((await routed.pgaf('connect', '--all')).stdout).toMatch(address);
    const healthCheck = {user: 'pgautofailover_monitor', database: 'postgres', password: 'none'};
    for (const host of hosts) {
      expect(await reaches(host)).toBe('primary');
      await soon(() => reaches(host, 5001)).toBe('standby');
      for (const port of [5000, 5001, 5001])
        expect(await reaches(host, port, healthCheck)).toContain('pg_hba.conf rejects');
    }
    const {container} = await primaryOf(lab);
    expect((await status()).routers).toMatchObject(hosts.map(host => ({host, state: 'running', writes: container})));
    const stdout = expect.stringContaining(`writes go to ${container}`);
    expect(await routed.pgaf('logs', 'router')).toEqual({exitCode: 0, stdout, stderr: ''});
  },
  patience,
);

test.each(['switchover', 'poweroff', 'partition'] as const)(
  'a client with one host writes again after a %s',
  async fault => {
    console.log(fault, await playOutage(lab, routed, fault));
  },
  patience,
);

test(
  'a pool answers as the plain port does, admits a later role, and hides a switchover',
  async () => {
    await loadRouterImage(lab);
    const hba = ['hostssl shop later samenet scram-sha-256'];
    await routed.bootstrap({...routed.settings, router: {pool: {}}, hba}, '--rolling');
    await expectSameAnswers(routed.clientOf('vm1', 5000), routed.clientOf('vm1', poolPort));
    const limit = await lab.dockerExec('vm1', routed.container, ['sh', '-c', 'ulimit -Sn']);
    expect(limit.stdout.trim()).toBe('16000');
    expect(JSON.stringify((await status()).findings)).not.toContain('pool-');

    const later = {user: 'later', password: 'laterLaterLater', database: routed.login.database};
    await routed.asSuperuser(`create role later login password '${later.password}'`);
    onTestFinished(async () => void (await routed.asSuperuser('drop role later')), patience);
    const answers = new Set<string>();
    const stop = new AbortController();
    const asking = hosts.map(async host => {
      const statements = Array(20).fill('select pg_is_in_recovery() from pg_sleep(0.05)');
      do for (const answer of await answersOf(routed.clientOf(host, poolPort, later), statements)) answers.add(answer);
      while (!stop.signal.aborted);
    });
    const {exitCode, stderr} = await routed.pgaf('switchover', '--yes');
    stop.abort();
    await Promise.all(asking);
    expect([exitCode, [...answers]], stderr).toEqual([0, ['[{"pg_is_in_recovery":false}]']]);
  },
  3 * patience,
);

test(
  'renew-pools brings a changed setting to a client that stays connected',
  async () => {
    const client = await routed.connected('vm2', poolPort);
    onTestFinished(() => client.end());
    const workMemory = async () => (await client.query('show work_mem')).rows[0].work_mem;
    const before = await workMemory();
    await routed.asSuperuser(`alter role ${routed.login.user} set work_mem = '7MB'`);
    expect(await workMemory()).toBe(before);
    expect(await routed.pgaf('renew-pools', '--yes')).toMatchObject({exitCode: 0});
    expect(await workMemory()).toBe('7MB');
  },
  patience,
);

test(
  'an error that only the pool sends is the first finding',
  async () => {
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const withTimeout = {...routed.login, statement_timeout: 1000};
    const trying = (async () => {
      while (!stop.signal.aborted) await Promise.all([reaches('vm1', poolPort, withTimeout), setTimeout(200)]);
    })();
    const title = expect.stringContaining('of the pool on vm1 fail: unsupported startup parameter');
    await soon(async () => (await status()).findings[0]).toMatchObject({code: 'pool-errors', title});
    stop.abort();
    await trying;
  },
  patience,
);

test(
  '--remove-access removes the routers and their files, and stops no node',
  async () => {
    expect(await touchedBy(lab, () => routed.remove())).toEqual(routers);
    isRouted = false;
    const ofNodes = ['docker-compose.yml', 'gate.sh', 'pgpass', 'secrets.env', `${lab.name}.work`];
    expect(await routed.files('vm1')).toEqual(ofNodes);
  },
  patience,
);
