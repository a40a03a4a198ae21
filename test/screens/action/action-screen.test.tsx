import {expect, test} from 'vitest';
import {actionKinds} from '../../../source/actions/registry.ts';
import {openAction} from '../../../source/actions/run/action-run.ts';
import {ActionScreen} from '../../../source/screens/action/action-screen.tsx';
import {remedyOffer} from '../../../source/triage/remedy-action.ts';
import {play} from '../../cluster/play.ts';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {running} from '../fixtures/action-runs.ts';
import {healthy} from '../fixtures/assessments.ts';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState} from '../fixtures/states.ts';

/** The longest command that `!` starts is that of a rejoin. */
function rejoin(rows: number, windowRows: number): string {
  const last = play(['1 drop pg_node3'], 15).at(-1);
  if (last === undefined) throw new Error('there are seconds');
  const {snapshot, now, verdict, nodes, findings} = last;
  const situation = {snapshot, now, assessment: {verdict, nodes, findings}, docker: new Map()};
  const {action} = remedyOffer(situation, actionKinds);
  if (action === undefined) throw new Error('a finding names the action');
  const state = consoleState(snapshot, situation.assessment, {now, action: openAction(action, situation, false)});
  return show(state, <ActionScreen windowRows={windowRows} />, {columns: 80, rows}).text();
}

test('a node that was dropped can be brought back in a window of 80x24', () => {
  const text = rejoin(19, 24);
  expect(text).toMatch(/^ Rejoin pg_node3/);
  expect(text).toContain(' on vm3: docker run --rm ');
  expect(text).toMatch(/exec pg_autoctl create\s+postgres "\$@"'/);
  expect(text).toContain('press enter to start it');
});

test('a window that is too small says how high it has to be', () => {
  expect(rejoin(14, 19)).toMatch(/at least 60 columns and\s+24\s+rows/);
});

test('S shows the command, marks a wrong name, and shows the output of the action that the right one starts', async () => {
  const console = consoleOnSnapshots({environment: 'production'});
  const window = showRunning(console.running);
  console.press('S');
  await window.shows(/perform_failover[\s\S]*Type pg_node1 and press enter to start it: +\(anything else cancels\)/);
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
