import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, holdUpFetch, leaveBehind, untilRow} from '../cast/election-faults.ts';
import {lab} from '../cast/person.ts';
import {ask, power} from '../cast/servers.ts';

electionChapter(
  'after a power cut, the old primary acknowledges nothing if it boots during the fetch of the winner',
  async roles => {
    const {primary, standby, besideMonitor} = roles;
    await leaveBehind(primary, standby);
    const fetch = await holdUpFetch(standby);
    await power('off', ...lab.nodes);
    const since = Date.now();
    await lab.fault('heal');
    await power('on', standby, besideMonitor);
    await untilRow(standby, "goalstate = 'fast_forward'");
    await power('on', primary);
    const isFollowed = `(select goalstate = 'secondary' and reportedstate = goalstate from pgautofailover.node where nodename = '${besideMonitor.name}')`;
    await untilRow(primary, `reportedstate <> 'primary' or ${isFollowed}`);
    expect(await ask(besideMonitor, 'show primary_conninfo')).toBe('');
    await fetch();
    expect((await nextCommit('router', since)).node).toBe(standby.name);
  },
);
