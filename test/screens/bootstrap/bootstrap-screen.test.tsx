import {expect, test} from 'vitest';
import type {BootstrapQuestion, BootstrapState} from '../../../source/console/bootstrap/bootstrap-state.ts';
import {BootstrapScreen} from '../../../source/screens/bootstrap/bootstrap-screen.tsx';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {at} from '../../snapshots/snapshot.ts';
import {healthy} from '../fixtures/assessments.ts';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState} from '../fixtures/states.ts';

const plan: BootstrapQuestion = {
  ...{phase: 'plan', typed: '', armed: true, refusal: undefined, details: [], later: []},
  doubts: [{result: 'warn', sentence: 'vm1: 1.9 GB of memory, 2 GB are recommended', remedy: undefined}],
  passed: '9 checks passed',
  work: '2 commands on vm1, vm3',
  sentences: ['Create the monitor on vm3, then pg_node1, which becomes the primary', 'Create the database orders'],
};
const on = (bootstrap: BootstrapState) =>
  consoleState(seenWithEvents, healthy, {screens: [{name: 'cluster'}, {name: 'bootstrap'}], bootstrap});

test('a long plan keeps a row for each step, scrolls, and can be confirmed after its warning', async () => {
  const {running, press} = consoleOnSnapshots();
  const sentences = Array.from({length: 20}, (_, index) => `Do step ${index + 1}.`);
  running.store.setState({screens: on(plan).screens, bootstrap: {...plan, sentences}});
  const window = showRunning(running);
  await window.shows(/^ {2}1\. Do step 1\.\n {2}2\. Do step 2\.$[\s\S]*rows below\n Press down or pgdn/m);
  expect(window.text()).not.toContain('press enter');
  press('pagedown', 'pagedown');
  await window.shows(/20\. Do step 20\.\s+! vm1: 1\.9 GB.*\s+✔ 9 checks passed\s+\$ 2 commands[\s\S]*press enter/);
  press('up');
  await window.shows('1 row below');
});

test('a plan that is refused begins with the reason, also in a low window', () => {
  const doubts = [{result: 'fail', sentence: 'vm1: no disk space', remedy: undefined} as const];
  const refused = on({...plan, doubts, refusal: 'Refused: one check failed.'});
  const {lines} = show(refused, <BootstrapScreen windowRows={9} />, {columns: 80, rows: 5});
  expect(lines().slice(2)).toEqual([' ✖ vm1: no disk space', ' ↓ 6 rows below', ' Refused: one check failed.']);
});

test('what is typed shows, then the nodes and the newest lines, and esc leaves it running', async () => {
  const {running, press} = consoleOnSnapshots({environment: 'production'});
  running.store.setState({screens: on(plan).screens, bootstrap: plan});
  const window = showRunning(running);
  press(...'ord');
  await window.shows(/press enter to start it: ord$/m);
  const lines = Array.from({length: 40}, (_, index) => `${index}.0 s  step ${index}`);
  running.store.setState({bootstrap: {phase: 'running', startedAt: at, endedAt: undefined, outcome: undefined, lines}});
  running.notify('', 'info');
  await window.shows(/Bootstrap running[\s\S]*pg_node3[\s\S]*39\.0 s {2}step 39\n/);
  press('escape');
  await window.hides('step 39');
  expect(window.lines()[0]).toContain('bootstrap running');
});
