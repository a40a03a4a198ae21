import {expect, test, vi} from 'vitest';
import {bad, good, type Outcome} from '../../../source/cluster/problem.ts';
import type {BootstrapFollower, BootstrapPage} from '../../../source/console/bootstrap/bootstrap-state.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

const page: BootstrapPage = {
  passed: '1 check passed',
  work: '1 command on vm1',
  ...{doubts: [], sentences: ['Start the monitor.'], later: [], details: ['all of it'], refusal: undefined},
};

/** This timeout only ends a test that hangs. */
const patience = {timeout: 60_000, interval: 5};

/** A console whose hosts have answered with this plan; `run` has what was started. */
async function planned(more: Partial<BootstrapPage> = {}, options: Parameters<typeof consoleOnSnapshots>[0] = {}) {
  const runs: (BootstrapFollower & {end(outcome: Outcome<string>): void; fail(error: Error): void})[] = [];
  const cluster = consoleOnSnapshots({
    ...options,
    bootstrap: async () =>
      good({
        page: {...page, ...more},
        run(follower) {
          const {promise, resolve, reject} = Promise.withResolvers<Outcome<string>>();
          runs.push({...follower, end: resolve, fail: reject});
          return promise;
        },
      }),
  });
  cluster.press('B');
  const phase = () => cluster.state().bootstrap?.phase;
  await vi.waitFor(() => expect(cluster.state().bootstrap).toMatchObject({phase: 'plan', armed: true}), patience);
  return {...cluster, runs, phase};
}

test('in production the name of the cluster has to be typed, and a paste does not count', async () => {
  const {press, paste, phase, runs, state} = await planned({}, {environment: 'production'});
  paste('orders');
  expect(state().bootstrap).toMatchObject({phase: 'plan', typed: ''});
  press(...'orders', 'enter');
  expect([phase(), runs.length]).toEqual(['running', 1]);
});

test.each([[['y']], [[]], [[...'order']]])('in production %j and enter cancel the plan', async typed => {
  const {press, phase, runs, screen, state} = await planned({}, {environment: 'production'});
  press(...typed, 'enter');
  expect([screen(), phase(), runs]).toEqual(['cluster', undefined, []]);
  expect(state().notice?.text).toBe('the bootstrap was not confirmed; nothing was started');
});

test.each([
  ['a check has failed', {refusal: 'Refused: one check failed.'}, {}],
  ['the console is read-only', {}, {readOnly: true}],
])('nothing can be started while %s', async (_why, more, options) => {
  const {press, screen, runs} = await planned(more, options);
  press('y', 'enter');
  expect(runs).toEqual([]);
  press('q');
  expect(screen()).toBe('cluster');
});

test('tab shows files and commands, and esc leads back to the question', async () => {
  const {press, state, screen} = await planned();
  press('tab');
  expect(state().screens.at(-1)).toMatchObject({name: 'page', lines: ['all of it']});
  press('escape');
  expect(screen()).toBe('bootstrap');
});

test('a bootstrap that fails in the background shows a message, and B shows the reason first', async () => {
  const {press, state, phase, runs} = await planned();
  press('y', 'enter', 'escape');
  runs[0]?.say('vm1: start pg_node1');
  runs[0]?.end(bad('command-failed', 'no space left on vm1'));
  await vi.waitFor(() => expect(phase()).toBe('ended'), patience);
  expect(state().notice?.text).toMatch(/has failed: press B/);
  press('B');
  expect(state().bootstrap).toMatchObject({
    lines: [expect.stringContaining('vm1: start pg_node1')],
    outcome: {problem: {message: 'no space left on vm1'}},
  });
  press('escape', 'B');
  expect(phase()).toBe('looking');
});

test('after an error in pgaf the bootstrap shows the reason, and late output does not cover the next plan', async () => {
  const {press, state, phase, runs} = await planned();
  press('y', 'enter');
  runs[0]?.fail(new Error('no such step'));
  await vi.waitFor(() => expect(phase()).toBe('ended'), patience);
  expect(state().bootstrap).toMatchObject({outcome: {problem: {message: expect.stringContaining('no such step')}}});
  press('escape', 'B');
  runs[0]?.say('too late');
  expect(phase()).toBe('looking');
});

test(':bootstrap does what B does', () => {
  const {press, state, screen} = consoleOnSnapshots({bootstrap: () => new Promise(() => undefined)});
  press(':', ...'bootstrap', 'enter');
  expect([screen(), state().bootstrap?.phase]).toEqual(['bootstrap', 'looking']);
});

test('leaving the screen during the checks ends them', () => {
  const signals: AbortSignal[] = [];
  const {press, state} = consoleOnSnapshots({
    bootstrap(_configuration, _surroundings, signal) {
      signals.push(signal);
      return new Promise(() => undefined);
    },
  });
  press('B', 'escape');
  expect([signals.map(({aborted}) => aborted), state().bootstrap]).toEqual([[true], undefined]);
});

test('closing the console starts no further step of the bootstrap', async () => {
  const {press, running, runs} = await planned();
  press('y', 'enter');
  const closed = running.close();
  expect(runs[0]?.signal.aborted).toBe(true);
  runs[0]?.end(bad('cancelled', 'it was interrupted'));
  await closed;
});

test('n says no, except where it is a letter of the name', async () => {
  const asked = await planned({}, {environment: 'production'});
  asked.press('n');
  expect([asked.screen(), asked.phase(), asked.runs]).toEqual(['cluster', undefined, []]);
  const typing = await planned({}, {environment: 'production'});
  typing.press('o', 'n');
  expect(typing.state().bootstrap).toMatchObject({phase: 'plan', typed: 'on'});
});
