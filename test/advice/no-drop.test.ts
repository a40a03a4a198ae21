import * as fc from 'fast-check';
import {expect, onTestFinished, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {runCommand} from '../../source/simulator/model/command.ts';
import {createObserver} from '../../source/simulator/model/observer.ts';
import {runsOf} from '../effort.ts';
import {settledWorld, truth} from '../simulator/settled-world.ts';
import {openReader} from './reader.ts';

const removedWal =
  'could not receive data from WAL stream: ERROR:  requested WAL segment 000000010000000000000003 has already been removed';

/** The simulator has neither damaged pages nor removed WAL, so only the snapshot gets them. */
function withDamage(snapshot: Snapshot, damaged: string, behind: string): Snapshot {
  const changed = (host: HostSnapshot): HostSnapshot => {
    const read = {at: host.link?.at ?? 0, source: 'the test'};
    const damage = {checksumFailures: {count: 1, agoSeconds: 600, database: 'shop'}};
    if (host.name === damaged) return {...host, seldom: {...read, value: {setupStamp: '', damage}}};
    return host.name === behind ? {...host, serverErrors: {...read, value: [removedWal]}} : host;
  };
  return {...snapshot, hosts: snapshot.hosts.map(changed)};
}

const faults = ['kill pg_nodeN', 'stop pg_nodeN', 'kill-keeper pg_nodeN', 'drop pg_nodeN', 'poweroff vmN', 'failover'];
const incidents = fc.record({
  steps: fc.array(fc.tuple(fc.constantFrom(...faults), fc.constantFrom(1, 2, 3), fc.constantFrom(2, 25, 70)), {
    minLength: 2,
    maxLength: 3,
  }),
  isDamaged: fc.boolean(),
});

test('no fix offers to drop a node whose VM answers', async () => {
  const [wrong, offered] = [new Set<string>(), new Set<string>()];
  for (const {steps, isDamaged} of await fc.sample(fc.noBias(incidents), {seed: 7, numRuns: runsOf(240)})) {
    const world = settledWorld(4);
    const observer = createObserver(world);
    const done: string[] = [];
    for (const [fault, number, seconds] of steps) {
      done.push(fault.replace('N', `${number}`));
      // The monitor refuses some of these, as it would refuse a person.
      runCommand(world, done.at(-1) ?? '');
      for (let second = 1; second <= seconds; second += 1) {
        world.advance(1000);
        const seen = observer.snapshot();
        if (second % 10 !== 0) continue;
        for (const {code, remedy} of assess(isDamaged ? withDamage(seen, 'vm1', 'vm2') : seen, world.now()).findings)
          for (const [, node] of remedy.matchAll(/\bdrop pg_node(\d)/g)) {
            if (done.includes(`poweroff vm${node}`)) offered.add(code);
            else wrong.add(`${code} after ${done.join(', ')}: ${remedy}`);
          }
      }
    }
    observer.close();
  }
  expect([...wrong]).toEqual([]);
  expect(offered.size, 'a node whose VM is off may be dropped').toBeGreaterThan(0);
});

test('the reclone of a standby that needs a copy of a damaged primary moves the primary first', async () => {
  const world = settledWorld(4);
  const reader = openReader(world, {seen: snapshot => withDamage(snapshot, 'vm1', 'none')});
  onTestFinished(() => reader.close());
  runCommand(world, 'stop pg_node2');
  await reader.wait(40);
  expect(await reader.act('reclone pg_node2')).toMatchObject({kind: 'done'});
  await reader.wait(20);
  const {nodes, verdict} = reader.situation().assessment;
  expect(nodes.map(({name, reportedState}) => `${name} ${reportedState}`)).toEqual([
    'pg_node1 secondary',
    'pg_node2 secondary',
    'pg_node3 primary',
  ]);
  expect([verdict.writable, truth(world).writesPossible]).toEqual([true, true]);
});
