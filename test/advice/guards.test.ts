import {afterEach, expect, test} from 'vitest';
import type {Action, Check} from '../../source/actions/action.ts';
import {check, checkSentence} from '../../source/actions/checks/check.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {actionKind} from '../../source/actions/registry.ts';
import {blockingStepCheck, openAction} from '../../source/actions/run/action-run.ts';
import {runCommand} from '../../source/simulator/model/command.ts';
import {settledWorld, truth} from '../simulator/settled-world.ts';
import {openReader, type Reader} from './reader.ts';

const readers: Reader[] = [];
afterEach(() => {
  for (const reader of readers.splice(0)) reader.close();
});

/** Returns a cluster after these commands, each run the given seconds after the previous one. */
async function cluster(...steps: readonly (readonly [command: string, seconds: number])[]) {
  const world = settledWorld(4);
  const reader = openReader(world, {});
  readers.push(reader);
  for (const [command, seconds] of steps) {
    runCommand(world, command);
    await reader.wait(seconds);
  }
  return {world, reader};
}

function warningsOf(reader: Reader, kind: string, node?: string): readonly Check[] {
  const action = actionKind(kind)?.of(node === undefined ? {} : {node});
  return action?.preflight(reader.situation()).filter(({result}) => result !== 'pass') ?? [];
}

test('while the primary is cut off, no standby can be put into maintenance or stopped, and the failover completes', async () => {
  const {world, reader} = await cluster(['partition vm1 vm2', 0], ['partition vm1 vm3', 6]);
  for (const words of ['maintenance on pg_node2', 'container stop pg_node2', 'container restart pg_node3']) {
    expect(await reader.act(words)).toMatchObject({
      kind: 'refused',
      said: expect.stringContaining('pg_node1 has not reported for'),
    });
  }
  await reader.wait(70);
  expect(truth(world).writesPossible).toBe(true);
});

test('the checks do not say that writes continue while commits wait', async () => {
  const {reader} = await cluster(['lag pg_node2 0', 0], ['lag pg_node3 0', 12]);
  const checks = actionKind('maintenance-on')?.of({node: 'pg_node2'}).preflight(reader.situation()) ?? [];
  const writes = checks.find(({id}) => id === 'writes');
  expect(writes).toMatchObject({
    result: 'warn',
    evidence: expect.stringMatching(/commits on pg_node1 have waited for \d+ s already/),
  });
  expect(checks.map(checkSentence).filter(text => /writes (go on|continue)/.test(text))).toEqual([]);
});

test.each([
  ['switchover', undefined, 'fail'],
  ['promote', 'pg_node2', 'fail'],
  ['outage-begin', 'pg_node1', 'fail'],
  ['container-stop', 'pg_node1', 'fail'],
  ['failover', undefined, 'warn'],
])('a %s of %s names the replication slot of barman that stays on the old primary: %s', async (kind, node, result) => {
  const {reader} = await cluster(['slot pg_node1 barman', 2]);
  expect(warningsOf(reader, kind, node)).toContainEqual(
    expect.objectContaining({id: 'slot-barman', result, title: expect.stringContaining('stays on pg_node1')}),
  );
});

test('there is no warning about a slot that every candidate has', async () => {
  const {reader} = await cluster(['slot pg_node1 barman', 0], ['slot pg_node2 barman', 0], ['slot pg_node3 barman', 2]);
  expect(warningsOf(reader, 'switchover').filter(({id}) => id === 'slot-barman')).toEqual([]);
});

test('a restart of a container that an old pidfile keeps down is refused at once, with what helps', async () => {
  const {world, reader} = await cluster(['no-tmpfs pg_node2', 1], ['poweroff vm2', 5], ['poweron vm2', 30]);
  while (reader.situation().snapshot.hosts[1]?.containers === undefined) await reader.wait(1);
  const before = world.now();
  const {kind, said} = await reader.act('container restart pg_node2');
  expect(kind).toBe('refused');
  expect(said).toContain('up -d --force-recreate --no-deps pg_node2');
  expect(world.now() - before).toBeLessThan(2000);
});

test('without Compose, or without a volume for its home, the old pidfile is made invalid instead', async () => {
  const {world, reader} = await cluster(['no-tmpfs pg_node2', 1], ['poweroff vm2', 5], ['poweron vm2', 30]);
  const path = '/tmp/pg_autoctl/var/lib/postgres/pgaf/pg_autoctl.pid';
  const line = `echo 999999 >/tmp/pidfile && chmod 644 /tmp/pidfile && docker cp /tmp/pidfile pg_node2:${path} && docker restart pg_node2`;
  expect(await reader.type('vm2', line)).toEqual({ok: true, value: {exitCode: 0}});
  await reader.wait(30);
  expect(truth(world).redundant).toBe(true);
});

test('a rolling restart is refused until the loss of a slot is confirmed, and the confirmation reaches its switchover', async () => {
  const {reader} = await cluster(['slot pg_node1 barman', 2]);
  expect(await reader.act('rolling-restart')).toMatchObject({kind: 'refused', said: expect.stringContaining('barman')});
  expect(await reader.act('force rolling-restart')).toMatchObject({kind: 'done'});
  expect(reader.situation().assessment.verdict.primary).not.toBe('pg_node1');
});

test.each([
  [true, 'done'],
  [false, 'refused'],
])('a switchover as a part of an action whose loss is confirmed (%s) is %s', async (forced, kind) => {
  const {reader} = await cluster(['slot pg_node1 barman', 2]);
  const part = switchover.of({});
  const whole: Action = {...part, preflight: () => [], conduct: ({perform}) => perform(part)};
  expect(await reader.perform(whole, forced)).toMatchObject({kind});
});

test('a run that was forced for a loss still stops for another failed check of a step', async () => {
  const {reader} = await cluster(['slot pg_node1 barman', 2]);
  const run = openAction(switchover.of({}), reader.situation(), true);
  const other = check('quorum', false, 'the standbys report', '');
  expect(blockingStepCheck(run, run.checks)).toBeUndefined();
  expect(blockingStepCheck(run, [...run.checks, other])).toBe(other);
  expect(blockingStepCheck({...run, checks: [...run.checks, other]}, [other])).toBeUndefined();
});
