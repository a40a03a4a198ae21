import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, rejectHealthChecks, untilRow} from '../cast/election-faults.ts';
import {lab} from '../cast/person.ts';
import {ask} from '../cast/servers.ts';

electionChapter(
  'an isolated monitor does not promote the standby on its VM, which fails its health checks',
  async roles => {
    const {primary, standby, besideMonitor} = roles;
    const began = await ask(lab.monitor, 'select now()');
    const admit = await rejectHealthChecks(besideMonitor);
    for (const {host} of [standby, primary]) await lab.fault('partition', besideMonitor.host, host);
    const isRefused = `exists (select from pgautofailover.event where eventtime > '${began}' and description like 'pgaf guard refuses%')`;
    await untilRow(besideMonitor, `reportedstate = 'wait_primary' or ${isRefused}`);
    await admit();
    expect(await ask(besideMonitor, 'select pg_is_in_recovery()')).toBe('t');
    expect((await nextCommit()).node).toBe(primary.name);
  },
);
