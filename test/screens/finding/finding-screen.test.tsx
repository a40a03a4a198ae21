import {test} from 'vitest';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {snapshot} from '../../snapshots/snapshot.ts';
import {showRunning} from '../fixtures/show.tsx';
import {partlyDown} from '../fixtures/snapshots.ts';

test('a finding scrolls, and stays on the screen when it is over', async () => {
  const {running, press, see} = consoleOnSnapshots({snapshot: partlyDown});
  const window = showRunning(running, {columns: 80, rows: 12});
  press('tab', 'enter');
  await window.shows(/since \d\d:\d\d:\d\d, for [\s\S]*EVIDENCE/);
  press('G');
  await window.hides('EVIDENCE');
  press('g');
  see(snapshot());
  await window.shows('over now');
});
