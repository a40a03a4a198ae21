import {describe, expect, it} from 'vitest';
import {runPgaf} from '../commands/run-pgaf.ts';
import {closeRobotsAfterEach} from '../robot/driver/close-robots.ts';
import {hasOwnRouter} from '../router/own-router.ts';
import {loadNewImage} from '../upgrade/upgrade-lab.ts';
import {isKnownToPgaf, isSafeWithPgaf} from './any-cluster.ts';
import {recordContainers} from './clients/container-events.ts';
import {witness} from './clients/witness.ts';
import {isSettled, type NodeState} from './cluster.ts';
import {inNode, restartStandby} from './faults/stale-timeline.ts';
import {initConfiguration} from './program/config-init.ts';
import {labOfShape} from './shared-lab.ts';

// A cluster that pgaf did not create: container names repeat, one is the name of another node, and the nodes are registered under names that only the
// machines know.
const lab = labOfShape('foreign');

closeRobotsAfterEach();

it('the lab shape foreign has duplicate and misleading container names', async () => {
  const rows = await lab().showState();
  expect(isSettled(rows, 3)).toBe(true);
  const place = (row: NodeState) => `${row.nodename} ${row.nodehost}:${row.nodeport} ${lab().nodeOf(row)?.container}`;
  expect(new Set(rows.map(place))).toEqual(
    new Set([
      'node_1 orders-db-a.acme.internal:5544 orders_pg_1',
      'node_2 orders-db-b.acme.internal:5432 node_1',
      'node_3 orders-db-c.acme.internal:5544 orders_pg_1',
    ]),
  );
});

it('the lab shape foreign requires passwords', async () => {
  const {host, container} = lab().monitor;
  const uri = 'postgres://autoctl_node@orders-db-m.acme.internal/pg_auto_failover';
  const {stderr} = await lab().dockerExec(host, container, ['psql', '-w', uri, '-c', 'select 1']);
  expect(stderr).toContain('no password supplied');
});

it('pgaf refuses a name that fits several containers, and says what to type', async () => {
  const words = ['container', 'stop', 'orders_pg_1', '--yes', '--config', lab().configFile];
  const {exitCode, stderr} = await runPgaf(...words);
  expect({exitCode, stderr}).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('orders_pg_1@orders-db-a'),
  });
});

it('config init finds every container through the jump host, in spite of greetings and login shells', async () => {
  const {screen, cluster} = await initConfiguration(lab(), {Environment: 'lab'});
  expect(screen).toMatch(/all \d+ checks passed\s+status 0/);
  const docker = ['sudo', '-n', 'docker'];
  expect(cluster).toMatchObject({
    name: 'orders',
    hosts: expect.arrayContaining([
      expect.objectContaining({name: 'orders-db-a', docker, node: {container: 'orders_pg_1', port: 5544}}),
      expect.objectContaining({name: 'orders-db-b', docker, node: {container: 'node_1', port: 5432}}),
      expect.objectContaining({name: 'orders-db-c', docker, node: {container: 'orders_pg_1', port: 5544}}),
      expect.objectContaining({name: 'orders-db-m', docker, monitor: {container: 'orders_pg_1', port: 5432}}),
    ]),
  });
}, 600_000);

it('psql, a program and the logs reach the container that was meant', async () => {
  const pgaf = (...words: readonly string[]) => runPgaf('--config', lab().configFile, ...words);
  for (const {host, container} of lab().nodes) {
    const name = `${container}@${host}`;
    expect((await pgaf('exec', name, '--', 'hostname')).stdout).toBe(`${host}\n`);
    // psql uses pg_autoctl's role, because the role of PGDATA's owner does not exist on every server.
    expect((await pgaf('psql', name, '--', '-Atc', 'select usesuper from pg_user where usename = user')).stdout).toBe(
      't\n',
    );
  }
  const {stdout} = await pgaf('logs', 'orders_pg_1@orders-db-a', '--tail', '20', '--json');
  expect(stdout).toContain('"host":"orders-db-a"');
  expect(stdout).not.toContain('Welcome');
});

it('bootstrap --plan says what it would take over, and touches nothing', async () => {
  const record = recordContainers(lab());
  const {exitCode, stdout} = await runPgaf('--config', lab().configFile, 'bootstrap', '--plan', '--details');
  expect(stdout).toMatch(/orders-db-b: node_1 .*registered as node_2[\s\S]*pgaf did not create this cluster/);
  expect(exitCode).toBe(4);
  expect(await record.end()).toEqual([]);
});

isKnownToPgaf(lab);

it('on a cluster that pgaf did not create, the rehearsal passes and the upgrade is refused', async () => {
  const upgrade = (option: string) => runPgaf('upgrade', '--to', '17', option, '--config', lab().configFile);
  await loadNewImage(lab(), 'orders-db-b');
  const {lostRows} = await witness(lab(), async () => {
    const [rehearsed, refused] = [await upgrade('--rehearse'), await upgrade('--yes')];
    expect([rehearsed.exitCode, rehearsed.stderr]).toEqual([0, expect.stringContaining('nothing blocks the upgrade')]);
    expect([refused.exitCode, refused.stderr]).toEqual([4, expect.stringContaining('pgaf did not create')]);
  });
  expect(lostRows).toBe(0);
}, 1_800_000);

it('the pg_autoctl of a `create postgres --run` is restarted only from the second start of its container on', async () => {
  const row = (await lab().showState()).find(each => each.current_group_state === 'secondary');
  const node = row && lab().nodeOf(row);
  if (row === undefined || node === undefined) throw new Error('the lab has no standby');
  const restart = () => runPgaf('restart-autoctl', row.nodename, '--yes', '--config', lab().configFile);
  const postmaster = () => inNode(lab(), node, 'pgrep -o -x postgres');
  const first = await restart();
  expect([first.exitCode, first.stderr]).toEqual([4, expect.stringContaining('has run since it created')]);
  await restartStandby(lab(), node);
  const before = await postmaster();
  const {exitCode, stderr} = await restart();
  expect(exitCode, stderr).toBe(0);
  await lab().restore();
  expect(await postmaster()).toBe(before);
});

describe('every action works on a cluster that pgaf did not create', () => isSafeWithPgaf(lab));

hasOwnRouter(lab);

it('the election guard is offered, is installed only on request, and lets a switchover pass', async () => {
  const pgaf = (...words: readonly string[]) => runPgaf(...words, '--config', lab().configFile);
  const triggers = () => lab().monitorQuery("select tgname from pg_trigger where tgname = 'pgaf_guard'");
  await lab().restore();
  await pgaf('repair', '--yes');
  expect(await triggers()).toEqual([]);
  for (const command of ['install-guard', 'switchover']) {
    const {exitCode, stderr} = await pgaf(command, '--yes');
    expect(exitCode, stderr).toBe(0);
  }
  expect(await triggers()).toHaveLength(1);
}, 600_000);
