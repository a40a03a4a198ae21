import type pg from 'pg';
import {afterAll, describe, expect, test} from 'vitest';
import {recordContainers, touchedContainers} from '../lab/clients/container-events.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {movePrimary} from '../lab/faults/move-primary.ts';
import {sharedLab} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {isShortRun} from '../short-run.ts';
import {playOutage} from './outage.ts';
import {routedLab} from './routed-lab.ts';

// The tests follow each other: the first adds the routers to the running cluster, and the last removes them.

const lab = await sharedLab();
const routed = routedLab(lab);
const {connected} = routed;
const hosts = ['vm1', 'vm2', 'vm3'];
const patience = 600_000;
let isRouted = false;

afterAll(async () => {
  if (isRouted) await lab.restore().then(routed.remove);
}, patience);

/** `primary`, `standby`, or the error of a new connection through a router. */
async function reaches(host: string, port = 5000, login?: object): Promise<string> {
  try {
    const client = await connected(host, port, login);
    const {rows} = await client.query('select pg_is_in_recovery() as is_standby').finally(() => client.end());
    return rows[0].is_standby ? 'standby' : 'primary';
  } catch (error) {
    return String(error);
  }
}

const soon = <T>(value: () => Promise<T>) => expect.poll(value, {timeout: 180_000, interval: 500});
const status = async () => JSON.parse((await routed.pgaf('status', '--json')).stdout);

async function touchedBy(work: () => Promise<unknown>): Promise<readonly string[]> {
  const record = recordContainers(lab);
  await work().catch(async error => {
    await record.end();
    throw error;
  });
  // Compose renames a container before it replaces it.
  return touchedContainers(await record.end()).filter(name => !/\/[0-9a-f]{12}_/.test(name));
}

const routers = hosts.map(host => `${host}/${routed.container}`);

test(
  'a bootstrap adds the routers and stops no node; they lead to the primary and the standbys',
  async () => {
    isRouted = true;
    const address = /^Router +postgresql:\/\/shopper@[\d.]+:5000\/shop\?sslmode=require$/m;
    expect(await touchedBy(async () => expect(await routed.add()).toMatch(address))).toEqual(routers);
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

test.each(['switchover', 'poweroff'] as const)(
  'a client with one host writes again after a %s',
  async fault => {
    console.log(fault, await playOutage(lab, routed, fault));
  },
  patience,
);

describe.skipIf(isShortRun)('with routers', {timeout: patience}, () => {
  test('a second bootstrap has nothing to do, and the checks leave no line in the log of a node', async () => {
    await movePrimary(lab, 'pg_node1');
    await routed.untilRoutersKnow('pg_node1');
    const lines = async () =>
      (await lab.dockerExec('vm1', 'pg_node1', ['sh', '-c', 'cat "$PGDATA"/log/*.log | grep -c pgaf_router'])).stdout;
    const before = await lines();
    expect(await routed.bootstrap(routed.settings)).toContain('Nothing to do');
    expect(await lines()).toBe(before);
  });

  test('a primary without a free connection keeps its sessions, and is found by a router that starts then', async () => {
    const session = await connected('vm2', 5000);
    const others: pg.Client[] = [];
    const fill = () =>
      waitUntil(
        'the primary is full',
        120_000,
        () =>
          connected('vm1', 5432).then(
            client => !others.push(client),
            error => /slots are reserved|too many/.test(String(error)),
          ),
        0,
      );
    try {
      await lab.exec('vm1', ['docker', 'stop', routed.container]);
      await fill();
      await lab.exec('vm1', ['docker', 'start', routed.container]);
      await soon(
        async () => (await lab.exec('vm1', ['docker', 'exec', routed.container, 'cat', '/tmp/status'])).stdout,
      ).toMatch(/\|pg_node1\|.*pg_node1=full/);
      expect((await session.query('select 1 as one')).rows).toEqual([{one: 1}]);
    } finally {
      await Promise.all([session, ...others].map(client => client.end()));
    }
  });

  test('a stopped router is a finding whose remedy starts it, and the router beside the monitor goes around it', async () => {
    await lab.exec('vm1', ['docker', 'stop', routed.container]);
    await soon(() => reaches('vm3')).toBe('primary');
    const finding = (await status()).findings.find(({code}: {code: string}) => code === 'router-down');
    expect(finding.remedy).toBe(`On vm1: docker start ${routed.container}`);
    await lab.exec('vm1', ['docker', 'start', routed.container]);
    await soon(() => reaches('vm1')).toBe('primary');
  });

  test('they send to the right node while the monitor is down, and then a standby too', async () => {
    await lab.fault('kill', 'pg_monitor');
    for (const host of hosts) await lab.exec(host, ['docker', 'restart', routed.container]);
    for (const host of hosts) await soon(() => routed.sends(host)).toBe('pg_node1|pg_node2,pg_node3');
    await lab.fault('poweroff', 'vm2');
    for (const host of ['vm1', 'vm3']) {
      await soon(() => routed.sends(host)).toBe('pg_node1|pg_node3');
      await soon(async () => [await reaches(host), await reaches(host, 5001)]).toEqual(['primary', 'standby']);
    }
    await lab.restore();
  });

  test('they are back after all VMs have lost power', async () => {
    await Promise.all(hosts.map(host => lab.fault('poweroff', host)));
    await lab.restore();
    await routed.untilRoutersKnow((await primaryOf(lab)).container);
    for (const host of hosts) await soon(() => reaches(host)).toBe('primary');
  });

  test('narrower addresses need an option, and then the router refuses this machine', async () => {
    const narrow = {...routed.settings, router: {from: ['192.0.2.0/24']}};
    expect(await routed.bootstrap(narrow)).toContain('`pgaf bootstrap --rolling` recreates it');
    expect(await reaches('vm1')).toBe('primary');
    expect(await touchedBy(() => routed.bootstrap(narrow, '--rolling'))).toEqual(routers);
    for (const host of hosts) expect(await reaches(host)).toMatch(/terminated|ECONNRESET/);
    await routed.bootstrap(routed.settings, '--rolling');
  });

  test('routers that are not in the configuration any more work until an option removes them', async () => {
    expect(await routed.bootstrap({database: routed.settings.database})).toContain(
      '`pgaf bootstrap --remove-access` removes it',
    );
    for (const host of hosts) expect(await reaches(host)).toBe('primary');
  });
});

test(
  '--remove-access removes the routers and their files, and stops no node',
  async () => {
    expect(await touchedBy(() => routed.remove())).toEqual(routers);
    isRouted = false;
    expect(await routed.files('vm1')).toEqual(['docker-compose.yml', 'gate.sh', 'pgpass', 'secrets.env']);
  },
  patience,
);
