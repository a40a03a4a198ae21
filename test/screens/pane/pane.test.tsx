import {expect, test} from 'vitest';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {frameText} from '../fixtures/frame-text.tsx';
import {showRunning} from '../fixtures/show.tsx';

function opened(size = {columns: 80, rows: 24}) {
  const running = consoleOnSnapshots();
  const window = showRunning(running.running, size);
  const logsRead = () =>
    running.executed
      .filter(({argv}) => argv.includes('logs'))
      .map(({argv}) => argv.find(word => word.startsWith('pg_')));
  return {...running, window, logsRead};
}

test('the brackets go through the tabs, and a click opens one', async () => {
  const {press, window} = opened();
  await window.shows('[Timeline]');
  press(...'[[[[[');
  await window.shows(/\[Node\] .* pg_node1\n POSTGRES/);
  press(...']]]]]]');
  await window.shows('[Log]');
  const row = window.lines().findIndex(line => line.includes('[Log]'));
  window.click(row, window.lines()[row]?.indexOf('Sessions'));
  await window.shows('[Sessions]');
});

test('Load opens on the primary, and then follows the selection', async () => {
  const {press, window, running, state} = opened();
  const {assessment} = state();
  press(...']]]');
  running.store.setState({assessment: {...assessment, verdict: {...assessment.verdict, primary: 'pg_node3'}}});
  press(']');
  await window.shows(/\[Load\] .* pg_node3\n/);
  press('up');
  await window.shows(/\[Load\] .* pg_node2\n/);
});

test('only the tab that is shown reads from the hosts', async () => {
  const {press, window, executed, wanted, state, logsRead} = opened();
  await window.shows('[Timeline]');
  expect([executed, wanted]).toEqual([[], []]);
  press(']');
  await window.shows('pg_node1, following');
  await expect.poll(logsRead, {timeout: 60_000}).toEqual(['pg_node1']);
  expect(wanted).toEqual([]);
  press(']');
  await expect.poll(() => state().logPane, {timeout: 60_000}).toBeUndefined();
  expect(wanted).toEqual(['nodes']);
  press('z', 'z');
  await window.hides('Sessions');
  expect(wanted).toEqual(['nodes', 'nothing']);
});

test('a window without space for the pane reads nothing for it', async () => {
  const {press, window, executed, wanted} = opened({columns: 80, rows: 9});
  press(']', ']');
  await window.shows('pg_node1');
  expect([window.text().includes('Sessions'), executed, wanted]).toEqual([false, [], []]);
});

test('the log follows the selection down to the monitor, and l still gives the whole screen', async () => {
  const {press, window, logsRead, screen} = opened();
  press(']', 'G');
  await window.shows(/▶monitor[\s\S]*monitor, following/);
  await expect.poll(() => logsRead().at(-1), {timeout: 60_000}).toBe('pg_monitor');
  press('l');
  await window.shows('monitor  pg_monitor@vm3');
  press('escape');
  await window.shows('monitor, following');
  press('enter');
  await window.shows('pg_monitor on vm3');
  expect(screen()).toBe('node');
});

test('a key for a node does nothing on the row of the monitor', async () => {
  const {press, window, screen} = opened();
  press('G', 'R');
  await window.shows('no node is selected');
  expect(screen()).toBe('cluster');
});

test('an action runs with the table and the log in view, and its commands are one key away', async () => {
  const {press, window} = opened();
  press(']', 'S', 'y', 'enter');
  await window.shows(/▶pg_node1 +primary[\s\S]*\[Log\].*following\n Switchover +running/);
  press('[', '[');
  await window.shows(/\[Action\][\s\S]*vm3: docker exec/);
  press('j');
  await window.shows('▶pg_node2');
  press('escape');
  await window.shows(/\[Log\].*\n Switchover +running/);
});

test('in a wide window the pane is beside the table, and a click in it selects no node', async () => {
  const {window, state} = opened({columns: 200, rows: 50});
  expect(frameText(state(), {columns: 200, rows: 50})).toMatch(/ NODE .* HEALTH .*│ \[Timeline\]/);
  await window.shows(' pg_node3');
  const row = window.lines().findIndex(line => line.startsWith(' pg_node3'));
  window.click(row, 150);
  expect(state().selectedNode).not.toBe('pg_node3');
  window.click(row, 50);
  expect(state().selectedNode).toBe('pg_node3');
});

test('the sizes of the tables are read once when Disk opens, and never while it is closed or stays open', async () => {
  const {press, window, wanted, see, state} = opened();
  await window.shows('[Timeline]');
  see({...state().snapshot});
  expect(wanted).toEqual([]);
  press('[');
  await window.shows('reading the sizes of the tables');
  see({...state().snapshot});
  press('j', 'k');
  expect(wanted).toEqual(['sizes on vm1']);
});
