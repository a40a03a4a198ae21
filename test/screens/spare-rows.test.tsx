import {test} from 'vitest';
import {consoleOnSnapshots} from '../console/console-on-snapshots.ts';
import {snapshot} from '../snapshots/snapshot.ts';
import {showRunning} from './fixtures/show.tsx';

test.each(['b', 'S', 'a'])('in a large window, the charts fill the rows that the screen of `%s` leaves', async key => {
  const {running, press} = consoleOnSnapshots();
  press(key);
  await showRunning(running, {columns: 120, rows: 35}).shows(/COMMITS[\s\S]*LAG/);
});

test('the map shows where the WAL goes in a window of 60 columns', async () => {
  const {running, press} = consoleOnSnapshots();
  press(':', ...'map', 'enter');
  await showRunning(running, {columns: 60, rows: 24}).shows(/vm1 ─── WAL ──▶ vm2\s+vm1 ─── WAL ──▶ vm3/);
});

test("the first screen names its worst gap beside an action's result, and not while the action runs", async () => {
  const {running, press, executes} = consoleOnSnapshots({snapshot: snapshot({hasNoReceiver: true})});
  const window = showRunning(running);
  press('S', 'y', 'enter');
  await executes(1);
  await window.shows(/SAFETY ─+ *\n/);
  press('w');
  await window.shows(/SAFETY ─+ \w.*\w *\n/);
});
