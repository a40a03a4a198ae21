import {expect, test} from 'vitest';
import {formatFix} from '../../../source/cluster/fixes/fix.ts';
import {stalePidfileFix} from '../../../source/cluster/fixes/stale-pidfile.ts';
import type {Container} from '../../../source/cluster/snapshot.ts';
import {pidfileIn, searchReasons} from '../../../source/docker/containers/restart-reason.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';

const container: Container = {
  id: 'aa11',
  name: 'pg_node2',
  image: 'citusdata/pg_auto_failover:15',
  state: 'restarting',
  exitCode: 12,
  restarts: 7,
  startedAt: 0,
  finishedAt: 0,
  outOfMemory: false,
  health: undefined,
  making: {command: 'run', dataDirectory: '/var/lib/postgres/pgaf', network: 'host'},
  mounts: ['/var/lib/postgres'],
};

test.each([
  [
    '08:00:01 1 FATAL An instance of pg_autoctl is already running with PID 1, as seen in pidfile "/run/a.pid"',
    '/run/a.pid',
  ],
  ['08:00:01 1 FATAL pg_autoctl is already running with pid 1', '/tmp/pg_autoctl/data/pg_autoctl.pid'],
  ['08:00:01 1 FATAL This node has been dropped from the monitor', undefined],
])('a stale pidfile is recognized in a log: %s', (log, path) => {
  expect(pidfileIn(log, '/data')).toBe(path);
});

test('only the log of a looping container of pg_autoctl is read, and not again within half a minute', async () => {
  let now = 0;
  const read: string[] = [];
  const run: HostConnection['run'] = argv => {
    read.push(argv.at(-1) ?? '');
    const stderr = 'FATAL pg_autoctl is already running with pid 1';
    return Promise.resolve(good({exitCode: 0, signal: null, stdout: '', stderr}));
  };
  const search = searchReasons({run}, ['docker'], () => now);
  const web: Container = {
    ...container,
    id: 'bb22',
    name: 'web',
    making: {...container.making, command: 'other', dataDirectory: undefined, network: 'host'},
  };
  const healthy: Container = {...container, id: 'cc33', name: 'pg_node3', state: 'running', startedAt: -3_600_000};
  const all = [container, web, healthy];
  const {signal} = new AbortController();
  const found = await search(all, signal);
  expect(found.map(({stalePidfile}) => stalePidfile !== undefined)).toEqual([true, false, false]);
  now = 20_000;
  await search(all, signal);
  expect(read).toEqual(['pg_node2']);
  now = 40_000;
  await search(all, signal);
  expect(read).toEqual(['pg_node2', 'pg_node2']);
});

test('a log that names no reason yet is read again after a few seconds', async () => {
  let now = 0;
  let stderr = '08:00:01 1 INFO  Started pg_autoctl';
  const run: HostConnection['run'] = () => Promise.resolve(good({exitCode: 0, signal: null, stdout: '', stderr}));
  const search = searchReasons({run}, ['docker'], () => now);
  const {signal} = new AbortController();
  expect((await search([container], signal))[0]).not.toHaveProperty('lastWords');
  stderr = '08:00:05 1 FATAL This node has been dropped from the monitor';
  now = 6000;
  expect((await search([container], signal))[0]?.lastWords).toEqual(['This node has been dropped from the monitor']);
});

test('a reading of the log that times out is repeated, and does not erase a known reason', async () => {
  const late = bad('timeout', 'docker logs did not end');
  const answers = [late, good({exitCode: 0, signal: null, stdout: '', stderr: '08:00:01 1 FATAL it gave up\n'}), late];
  let now = 0;
  const search = searchReasons({run: async () => answers.shift() ?? late}, ['docker'], () => now);
  const words = [];
  for (const finishedAt of [1, 1, 2]) {
    now += 40_000;
    const ended: Container = {...container, state: 'exited', exitCode: 12, restarts: 0, finishedAt};
    words.push((await search([ended], new AbortController().signal))[0]?.lastWords);
  }
  expect(words).toEqual([undefined, ['it gave up'], ['it gave up']]);
  expect(answers).toEqual([]);
});

test('a container is recreated only if a volume keeps its configuration', () => {
  const compose = {command: 'docker compose -p db -f c.yml', directory: '/srv/db', service: 'db'} as const;
  const stale = {...container, stalePidfile: '/tmp/a.pid', compose};
  expect(formatFix(stalePidfileFix(stale, 'vm2'))).toContain(
    'cd /srv/db && docker compose -p db -f c.yml up -d --force-recreate --no-deps db',
  );
  const ofFirstCompose = {...stale, compose: {...compose, command: 'docker-compose -p db -f c.yml'}};
  expect(formatFix(stalePidfileFix(ofFirstCompose, 'vm2'))).toMatch(/docker restart \S+\. Then add `tmpfs/);
  const onlyData = formatFix(stalePidfileFix({...stale, mounts: ['/var/lib/postgres/pgaf']}, 'vm2'));
  expect(onlyData).toContain('Do not create the container again');
  expect(onlyData).not.toContain('force-recreate');
});

test('a container in a restart loop counts as restarting while Docker lets it run for a moment', async () => {
  const stderr = 'FATAL pg_autoctl is already running with pid 1';
  const run: HostConnection['run'] = () => Promise.resolve(good({exitCode: 0, signal: null, stdout: '', stderr}));
  const search = searchReasons({run}, ['docker'], () => 900);
  const found = await search([{...container, state: 'running'}], new AbortController().signal);
  expect(found).toMatchObject([{state: 'restarting', stalePidfile: expect.stringContaining('pg_autoctl.pid')}]);
});

test('the log of a container that has exited permanently is read once, and that of a manually stopped one never', async () => {
  let now = 0;
  const read: string[] = [];
  const run: HostConnection['run'] = argv => {
    read.push(argv.at(-1) ?? '');
    return Promise.resolve(
      good({exitCode: 0, signal: null, stdout: '', stderr: '08:00:01 1 FATAL it has been dropped\n'}),
    );
  };
  const search = searchReasons({run}, ['docker'], () => now);
  const ended: Container = {...container, state: 'exited', exitCode: 12, restarts: 0};
  const stopped: Container = {...ended, id: 'dd44', name: 'pg_node3', exitCode: 0};
  const {signal} = new AbortController();
  const [first, second] = await search([ended, stopped], signal);
  expect(first).toMatchObject({state: 'exited', lastWords: ['it has been dropped']});
  expect(second).toEqual(stopped);
  now = 100_000;
  await search([ended, stopped], signal);
  expect(read).toEqual(['pg_node2']);
});
