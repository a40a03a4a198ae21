import {expect, test} from 'vitest';
import type {Action, Step} from '../../../source/actions/action.ts';
import {locateServer} from '../../../source/actions/checks/cluster-facts.ts';
import {joinProgress} from '../../../source/actions/members/joining.ts';
import type {HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {progressEntries} from '../../../source/commands/act/action-text.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {at, monitorNode, snapshot, withNodes} from '../../snapshots/snapshot.ts';
import {refreshed} from '../primary/steered-switchover.ts';
import {situationAt, steered, stepwise} from './stepwise.ts';

const megabyte = 1024 ** 2;

/** pg_node2 has been silent for minutes, and replays WAL after its copy. */
function replaying(stillSeconds: number): Snapshot {
  const pace = {from: 0, position: 100 * megabyte, to: 400 * megabyte, bytesPerSecond: megabyte, stillSeconds};
  const work = {phase: 'replay', processId: 60, isAwake: true, effort: 1, ...pace} as const;
  const second: Partial<HostSnapshot> = {
    postgres: {error: bad('postgres-down', 'it is starting up').problem, at, source: 'test'},
    keeperLook: {value: {stall: 'work', idleSeconds: 200, work}, at, source: 'test'},
  };
  const row = monitorNode(2, {
    ...{reportedState: 'wait_standby', assignedState: 'catchingup'},
    ...{reportAgeSeconds: 200, stateAgeSeconds: 200},
  });
  const seen = withNodes([monitorNode(1), row, monitorNode(3)]);
  return {...seen, hosts: seen.hosts.map(host => (host.node?.container === 'pg_node2' ? {...host, ...second} : host))};
}

const pending = {state: 'pending', waitingFor: 'pg_node2'} as const;
const wait: Step = {
  kind: 'command',
  host: 'vm1',
  argv: ['start'],
  title: 'start',
  deadlineSeconds: 300,
  until: () => pending,
};

test('the deadline of a wait counts only the time without progress, which the command line prints', async () => {
  const {after, ended, shown} = steered(stepwise([wait]), replaying(0));
  await after(5);
  await after(3600);
  await after(299, replaying(60));
  expect(shown.at(-1)?.phase).toBe('running');
  await after(2);
  expect((await ended).outcome).toEqual({kind: 'failed', message: 'gave up after 5 min of waiting for pg_node2'});
  let time = at;
  const entriesOf = progressEntries(() => time);
  const printed = shown.flatMap((run, index) => {
    time += 5000;
    return entriesOf(shown[index - 1] ?? run, run).map(({text}) => text);
  });
  expect(printed).toContain('  pg_node2 replays its WAL: 25 % of 400 MB, about 5 min left');
});

/** A short action on a node, which never reaches its end. */
function actionOn(node: string): Action {
  const action = stepwise([{kind: 'command', host: 'vm1', argv: ['start']}], {request: {node}, verify: () => pending});
  return {
    ...action,
    plan(situation) {
      const {isStepwise: _isStepwise, ...plan} = action.plan(situation);
      return {...plan, budgetSeconds: 120};
    },
  };
}

test.each([
  ['its target', 'pg_node2', replaying(0), undefined],
  ['a node that has begun since', 'pg_node3', snapshot(), undefined],
  ['a node that had begun before', 'pg_node3', replaying(0), 'unknown'],
])("the deadline of an action is extended only by its own nodes' progress: %s", async (_, target, first, outcome) => {
  const {after, shown, leave, ended} = steered(actionOn(target), first);
  await after(1, replaying(0));
  await after(600);
  expect(shown.at(-1)?.outcome?.kind).toBe(outcome);
  leave();
  await ended;
});

test.each([
  [0, {state: 'pending'}],
  [60, {state: 'unchanged', message: expect.stringContaining('has not copied the data')}],
])('an action notices a node whose replay after the copy has stalled for %i s', (stillSeconds, expected) => {
  const situation = situationAt(at, replaying(stillSeconds));
  const place = locateServer(situation, 'pg_node2');
  expect(place && joinProgress(situation, place)).toMatchObject(expected);
});

/** The same node, while Docker on its VM does not answer. */
function unread(): Snapshot {
  const containers = {error: bad('docker-down', 'Docker on vm2 does not answer').problem, at, source: 'test'};
  const seen = replaying(0);
  return {...seen, hosts: seen.hosts.map(host => (host.name === 'vm2' ? {...host, containers} : host))};
}

function joining() {
  const place = locateServer(situationAt(at, replaying(0)), 'pg_node2') ?? expect.unreachable();
  const start: Step = {kind: 'command', host: 'vm2', argv: ['start'], until: (_, now) => joinProgress(now, place)};
  const run = steered(stepwise([start]), replaying(0));
  return {
    ...run,
    after: (seconds: number, seen?: Snapshot) => run.after(seconds, seen && refreshed(seen, at + 61_000)),
  };
}

test('a copy outlasts ten minutes without Docker, and the moment before its progress is read again', async () => {
  const {after, shown, leave, ended} = joining();
  await after(60);
  await after(1, unread());
  await after(600);
  await after(1, replaying(60));
  await after(5);
  await after(1, replaying(0));
  await after(60);
  expect(shown.at(-1)?.steps.map(({state}) => state)).toEqual(['watching']);
  leave();
  await ended;
});

test('the wait for a copy that stands still ends', async () => {
  const {after, ended} = joining();
  await after(60);
  await after(1, replaying(60));
  await after(10);
  await after(60);
  expect((await ended).outcome).toMatchObject({kind: 'failed', message: expect.stringContaining('has not copied')});
});
