import {test} from 'vitest';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {showRunning} from '../fixtures/show.tsx';

const hour = 3_600_000;
const tried = {takenAt: at - 72 * hour, at: at - 70 * hour, seconds: 41};

test.each([
  [{checkedAt: at - 5 * hour}, 'backup 5 h old; none was tried'],
  [{checkedAt: at - 5 * hour, tried}, 'backup 5 h old; last tried one 3 d old, restored in 41 s'],
])('the main screen shows the age of the last backup that was tried (%#)', async (localBackups, words) => {
  const {running} = consoleOnSnapshots({snapshot: {...snapshot(), newestBackup: at, localBackups}});
  await showRunning(running).shows(words);
});
