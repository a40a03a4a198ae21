import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {canTakeWrites} from '../../source/cluster/replication-state.ts';
import {current} from '../../source/cluster/sample.ts';
import {type MonitorUpdate, type MonitorWatch, watchMonitor} from '../../source/monitor/monitor.ts';
import type {World} from '../../source/simulator/model/world.ts';
import type {MonitorCall} from '../../source/simulator/monitor-functions/answer.ts';
import {connectedClient, monitorOptions} from '../simulator/monitor-server/monitor-place.ts';
import {accepted, advanceUntil, isSettled, settledWorld, states} from '../simulator/settled-world.ts';

const soon = {timeout: 60_000, interval: 5};
const failover: MonitorCall = {call: 'perform_failover', formation: 'default', group: 0};

let world: World;
let crashes: number;

beforeEach(() => {
  world = settledWorld(3, {nodesPerGroup: 2});
  crashes = 0;
  world.listen(({kind}) => {
    if (kind === 'monitor-crash') crashes += 1;
  });
});

const noneTakesWrites = () => !world.monitor.nodes().some(row => canTakeWrites(row.goalstate));

describe('the monitor of a group of two is watched', () => {
  let updates: MonitorUpdate[];
  let watch: MonitorWatch;

  beforeEach(async () => {
    updates = [];
    watch = watchMonitor(monitorOptions(world), update => updates.push(update));
    await nextReading();
  });

  afterEach(() => watch.close());

  async function nextReading(): Promise<void> {
    const before = updates.length;
    watch.refresh();
    await vi.waitFor(() => {
      expect(updates.length).toBeGreaterThan(before);
      expect(current(updates.at(-1)?.reading)).toBeDefined();
    }, soon);
  }

  test.each<[string, () => void, () => void]>([
    ['a switchover', () => accepted(world, failover), () => undefined],
    [
      'the maintenance of the primary',
      () => accepted(world, {call: 'start_maintenance', nodeId: 1}),
      () => {
        advanceUntil(world, () => states(world).startsWith('maintenance/maintenance'), 20);
        accepted(world, {call: 'stop_maintenance', nodeId: 1});
      },
    ],
    ['the loss of the primary', () => world.faults.kill('pg_node1'), () => world.faults.start('pg_node1')],
  ])('through %s, and does not crash', async (_title, begin, end) => {
    begin();
    advanceUntil(world, noneTakesWrites, 90);
    await nextReading();
    const seen = current(updates.at(-1)?.reading);
    expect(seen?.nodes.some(node => canTakeWrites(node.assignedState))).toBe(false);
    expect(seen?.synchronousStandbyNames).toBe('');
    advanceUntil(world, () => /\bwait_primary\/wait_primary\b/.test(states(world)), 90);
    await nextReading();
    end();
    advanceUntil(world, () => isSettled(world), 90);
    await nextReading();
    expect(current(updates.at(-1)?.reading)?.synchronousStandbyNames).toBe('ANY 1 (pgautofailover_standby_1)');
    expect(crashes).toBe(0);
  });
});

describe('a call of synchronous_standby_names() in a group of two', () => {
  const call = "select pgautofailover.synchronous_standby_names('default', 0)";

  test('answers while a node takes writes', async () => {
    const client = await connectedClient(world);
    expect((await client.query({text: call, rowMode: 'array'})).rows).toEqual([['ANY 1 (pgautofailover_standby_2)']]);
    await client.end();
    expect(crashes).toBe(0);
  });

  test('crashes the monitor while none does: every session ends, what was committed stays, and it comes back', async () => {
    const [caller, other] = await Promise.all([connectedClient(world), connectedClient(world)]);
    const notices: string[] = [];
    other.on('notice', ({message}) => notices.push(message ?? ''));
    const ended = new Promise(resolve => other.once('end', resolve));
    const startedAt = world.monitor.startedAt();
    accepted(world, failover);
    expect(noneTakesWrites()).toBe(true);
    const before = world.monitor.nodes().map(row => ({...row}));

    await expect(caller.query(call)).rejects.toThrow(/terminated/);
    await ended;
    expect(notices).toEqual(['terminating connection because of crash of another server process']);
    expect(crashes).toBe(1);
    expect(world.monitor.answers()).toBe(false);
    expect(world.monitor.nodes()).toEqual(before);
    await expect(connectedClient(world)).rejects.toMatchObject({
      code: '57P03',
      message: 'the database system is in recovery mode',
    });

    advanceUntil(world, () => world.monitor.answers(), 3);
    expect(world.monitor.startedAt()).toBe(startedAt);
    advanceUntil(world, () => isSettled(world), 60);
    const again = await connectedClient(world);
    await again.end();
  });

  test('does not crash a monitor of three nodes', () => {
    const three = settledWorld(3);
    accepted(three, failover);
    expect(three.monitor.synchronousStandbyNames('default', 0)).toBe('');
    expect(three.monitor.answers()).toBe(true);
  });
});
