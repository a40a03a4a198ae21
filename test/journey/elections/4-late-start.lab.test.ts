import {expect} from 'vitest';
import {electionChapter, setParameter, untilLogged} from '../cast/election-faults.ts';
import {status} from '../cast/person.ts';
import {cutPowerBeforeReplay} from '../cast/unequal-standbys.ts';

electionChapter('an election waits for the replay of a standby whose PostgreSQL starts late', async roles => {
  const {primary, standby, besideMonitor} = roles;
  const since = Date.now();
  await setParameter(besideMonitor, 'max_standby_streaming_delay', '-1');
  const allowStart = await setParameter(besideMonitor, 'shared_preload_libraries', 'missing_library');
  async function startLate(): Promise<void> {
    await untilLogged(besideMonitor, 'PostgreSQL does not start, and the election needs its WAL', since);
    const {findings} = await status();
    await allowStart();
    expect(JSON.stringify(findings)).toContain('missing_library');
  }
  await Promise.all([cutPowerBeforeReplay(primary, besideMonitor, standby), startLate()]);
});
