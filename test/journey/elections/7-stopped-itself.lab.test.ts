import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, untilLogged, untilRow} from '../cast/election-faults.ts';
import {lab, pgaf} from '../cast/person.ts';

electionChapter('an isolated primary that has stopped itself resumes, if the election lacks a standby', async roles => {
  const {primary, standby, besideMonitor} = roles;
  await pgaf(`maintenance on ${standby.name} --yes`);
  const since = Date.now();
  for (const {host} of [standby, besideMonitor]) await lab.fault('partition', primary.host, host);
  await untilRow(primary, "goalstate = 'draining'");
  await untilLogged(primary, 'current state is now "demote_timeout"', since);
  await lab.fault('heal');
  expect((await nextCommit()).node).toBe(primary.name);
  await untilRow(besideMonitor, "reportedstate = 'secondary'");
  await pgaf(`maintenance off ${standby.name} --yes`);
});
