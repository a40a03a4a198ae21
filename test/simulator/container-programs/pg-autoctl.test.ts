import {beforeEach, describe, expect, test, vi} from 'vitest';
import {containerRole} from '../../../source/init/container-role.ts';
import {credentialsOfContainer} from '../../../source/monitor/connection/credentials.ts';
import type {World} from '../../../source/simulator/model/world.ts';
import {advanceUntil, isSettled, settledWorld, states} from '../settled-world.ts';
import {containerHost} from './container-host.ts';
import {type ProgramRunOptions, type RunningProgram, run, start, turns} from './run-program.ts';

let world: World;

beforeEach(() => {
  world = settledWorld(3);
});

const onMonitor = {container: 'pg_monitor'};
const autoctl = (words: string, options: ProgramRunOptions = onMonitor) =>
  run(world, ['pg_autoctl', ...words.split(' ')], options);

/** Advances simulated time until the command has ended, and returns its result. */
async function finish(
  running: RunningProgram,
  seconds = 90,
): Promise<{status: number; out: string; error: string; seconds: number}> {
  const begin = world.now();
  running.endInput();
  await turns(2);
  while (running.status() === undefined) {
    if (world.now() - begin > seconds * 1000) throw new Error(`not ended: ${running.output()}${running.errors()}`);
    world.advance(50);
    await turns(1);
  }
  await turns();
  return {
    status: await running.ended,
    out: running.output(),
    error: running.errors(),
    seconds: (world.now() - begin) / 1000,
  };
}

const command = (words: string, options: ProgramRunOptions = onMonitor) =>
  start(world, ['pg_autoctl', ...words.split(' ')], options);

describe('simulated `pg_autoctl perform`', () => {
  test('switchover prints the changes as they come, and returns with the new primary', async () => {
    const {status, out, error, seconds} = await finish(command('perform switchover --formation default'));
    expect(status).toBe(0);
    expect(seconds).toBeLessThan(10);
    expect(error).toMatch(/^\d\d:\d\d:\d\d \d+ INFO {2}Waiting 60 secs for a notification with state "primary" in /);
    const lines = out.trimEnd().split('\n');
    expect(lines[0]).toMatch(/^ {4}Time \| +Name \| {2}Node \| +Host:Port \| +Current State \| +Assigned State$/);
    expect(lines[1]).toBe([8, 25, 5, 25, 19, 19].map(width => '-'.repeat(width)).join('-+-'));
    expect(lines[2]).toMatch(/^\d\d:\d\d:\d\d \| +pg_node1 \| {5}1 \| +10\.0\.0\.11:5432 \| +primary \| +draining$/);
    expect(lines.at(-1)).toMatch(/ pg_node[23] .* primary \| +primary$/);
    expect(world.monitor.nodes()[0]?.reportedstate).not.toBe('primary');
  });

  test("is refused with the monitor's error", async () => {
    world.monitor.call({call: 'start_maintenance', nodeId: 1});
    const {status, error} = await autoctl('perform failover');
    expect(status).toBe(6);
    expect(error.replaceAll(/^\d\d:\d\d:\d\d \d+ /gm, '')).toBe(
      'ERROR Monitor ERROR:  couldn\'t find the primary node in formation "default", group 0\n' +
        'ERROR SQL query: SELECT pgautofailover.perform_failover($1, $2)\n' +
        "ERROR SQL params: 'default', '0'\n" +
        'ERROR Failed to perform failover for formation default and group 0\n' +
        'FATAL Failed to perform failover/switchover, see above for details\n',
    );
  });

  test('gives up waiting after twice its time, while the monitor continues', async () => {
    world.faults.powerOff('vm2');
    const {status, error, seconds} = await finish(command('perform switchover --wait 20'));
    expect(status).toBe(12);
    expect(seconds).toBeCloseTo(40, 0);
    expect(error).toContain('Failed to wait until a new primary has been notified');
    expect(states(world)).not.toContain('primary/primary');
  });

  test('ends when the monitor does, and by Ctrl-C', async () => {
    world.faults.powerOff('vm2');
    const running = command('perform switchover');
    await turns();
    world.faults.kill(world.monitor.container);
    const {status, error} = await finish(running);
    expect(status).toBe(12);
    expect(error).toContain('WARN  Lost connection.');
    const interrupted = start(settledWorld(4), ['pg_autoctl', 'perform', 'switchover'], {...onMonitor, terminal: true});
    await vi.waitFor(() => expect(interrupted.output()).toContain('draining'), {timeout: 60_000});
    interrupted.type('\x03');
    expect(await interrupted.ended).toBe(130);
  });

  test('promotion makes the one that was named the primary; a primary already is one', async () => {
    expect((await finish(command('perform promotion --name pg_node3'))).status).toBe(0);
    expect(world.monitor.nodes().find(row => row.nodename === 'pg_node3')?.reportedstate).toBe('primary');
    const again = await autoctl('perform promotion --name pg_node3');
    expect(again).toMatchObject({status: 0, out: ''});
    expect(again.error).toContain('WARN  NOTICE:  cannot perform promotion: node pg_node3');
  });
});

describe('simulated `pg_autoctl enable maintenance`', () => {
  test('of a standby: in, and out again', async () => {
    const inside = {container: 'pg_node2'};
    const enabled = await finish(command('enable maintenance', inside));
    expect(enabled.status).toBe(0);
    expect(enabled.out).toMatch(/pg_node2 .* maintenance \| +maintenance\n$/);
    expect((await autoctl('enable maintenance', inside)).error).toContain('already in the "maintenance" state');
    const disabled = await finish(command('disable maintenance', inside));
    expect(disabled.status).toBe(0);
    advanceUntil(world, () => isSettled(world), 30);
  });

  test('of the primary needs to be allowed', async () => {
    const refused = await autoctl('enable maintenance', {container: 'pg_node1'});
    expect(refused.status).toBe(1);
    expect(refused.error).toContain('Please use --allow-failover to allow the command proceed');
    expect(isSettled(world)).toBe(true);
    expect((await finish(command('enable maintenance --allow-failover', {container: 'pg_node1'}))).status).toBe(0);
  });
});

describe('simulated `pg_autoctl drop node`', () => {
  test('by name from the monitor', async () => {
    expect((await autoctl('drop node --name pg_node3 --wait 0')).status).toBe(0);
    advanceUntil(world, () => world.monitor.nodes().length === 2, 30);
  });

  test('of one that is off stays, until it is forced', async () => {
    world.faults.powerOff('vm2');
    expect((await autoctl('drop node --name pg_node2 --wait 0')).status).toBe(0);
    world.advance(5000);
    expect(world.monitor.nodes()).toHaveLength(3);
    expect((await autoctl('drop node --name pg_node2 --force --wait 0')).status).toBe(0);
    expect(world.monitor.nodes()).toHaveLength(2);
  });

  test('of another node is for the monitor only', async () => {
    const refused = await autoctl('drop node --name pg_node3', {container: 'pg_node1'});
    expect(refused.status).toBe(1);
    expect(refused.error).toContain('only on the monitor');
    expect(world.monitor.nodes()).toHaveLength(3);
  });
});

describe('simulated `pg_autoctl show`', () => {
  test('state as a table', async () => {
    const {out} = await autoctl('show state');
    const lines = out.split('\n');
    expect(lines[0]).toBe(
      '    Name |  Node |      Host:Port |        TLI: LSN |   Connection |      Reported State |      Assigned State',
    );
    expect(lines[2]).toMatch(
      /^pg_node1 \| {5}1 \| 10\.0\.0\.11:5432 \| {3}3: 3\/[0-9A-F]+ \| {3}read-write \| +primary \| +primary$/,
    );
    world.faults.powerOff('vm2');
    world.advance(30_000);
    expect((await autoctl('show state')).out).toMatch(/pg_node2 .* read-only ! \|/);
  });

  test('without the monitor, the state file but not the state', async () => {
    world.docker.stop(world.monitor.host, world.monitor.container);
    world.advance(2000);
    const file = await autoctl('show file --state --contents --json', {container: 'pg_node2'});
    expect(JSON.parse(file.out)).toEqual({current_role: 'secondary', assigned_role: 'secondary'});
    const failed = await finish(command('show state', {container: 'pg_node2'}));
    expect(failed).toMatchObject({status: 6, out: ''});
    expect(failed.error).toContain('port 6000 failed: Connection refused');
  });

  test('to the console what container it is, and where the monitor is', async () => {
    const host = containerHost(world, 'vm3');
    expect(await containerRole(host, ['docker'], 'pg_monitor')).toEqual({
      role: 'monitor',
      address: '10.0.0.13',
      port: 6000,
    });
    expect(await containerRole(host, ['docker'], 'pg_node3')).toEqual({
      role: 'node',
      address: '10.0.0.13',
      port: 5432,
      monitor: '10.0.0.13',
    });
    expect(await credentialsOfContainer(host, ['docker'], 'pg_monitor')).toMatchObject({
      ok: true,
      value: {host: '10.0.0.13', port: 6000, user: 'autoctl_node', database: 'pg_auto_failover'},
    });
  });
});

test('the simulated pg_autoctl refuses an unknown command, and changes nothing', async () => {
  for (const words of [
    'stop',
    'do fsm assign',
    'nonsense',
    'perform switchover --help',
    'set node metadata',
    'drop monitor',
    'constructor',
    'show toString',
  ]) {
    const {status, error} = await autoctl(words);
    expect(status).toBe(1);
    expect(error).toContain('knows only: show state, ');
  }
  expect(isSettled(world)).toBe(true);
});
