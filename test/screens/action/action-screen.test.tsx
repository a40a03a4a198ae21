import {expect, test} from 'vitest';
import {ActionScreen} from '../../../source/screens/action/action-screen.tsx';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {running} from '../fixtures/action-runs.ts';
import {healthy} from '../fixtures/assessments.ts';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState} from '../fixtures/states.ts';

test('S marks a wrong name, and shows the output of the action that the right one starts', async () => {
  const console = consoleOnSnapshots({environment: 'production'});
  const window = showRunning(console.running);
  console.press('S');
  await window.shows(/Type pg_node1 and press enter to start it: +\(anything else cancels\)/);
  console.press('x');
  await window.shows('x   does not match');
  console.press('backspace', ...'pg_node1', 'enter');
  await console.executes(1);
  await console.says('a line of psql');
  await window.shows(/Switchover {2}running[\s\S]*│ a line of psql/);
});

test('of a long output the newest lines show, below the command', () => {
  const run = running(seenWithEvents);
  const output = Array.from({length: 99}, (_, index) => `line ${index + 1}`);
  const action = {...run, steps: run.steps.map(step => ({...step, output}))};
  const {lines} = show(consoleState(seenWithEvents, healthy, {action}), <ActionScreen windowRows={24} />, {
    columns: 80,
    rows: 19,
  });
  expect(lines()[0]).toContain('Switchover');
  expect(lines().slice(-2)).toEqual([' │ line 98', ' │ line 99']);
});
