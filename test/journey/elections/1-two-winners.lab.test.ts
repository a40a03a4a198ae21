import {expect} from 'vitest';
import {beginElection} from '../../lab/faults/begin-election.ts';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, holdUpFetch, leaveBehind, rejectHealthChecks, untilRow} from '../cast/election-faults.ts';
import {lab} from '../cast/person.ts';

electionChapter('a switchover has one winner, although that fails a health check during its fetch', async roles => {
  const {primary, standby} = roles;
  await leaveBehind(primary, standby);
  const fetch = await holdUpFetch(standby);
  await beginElection(lab);
  await untilRow(primary, "reportedstate <> 'primary'");
  await lab.fault('heal');
  await untilRow(standby, "goalstate = 'fast_forward'");
  const admit = await rejectHealthChecks(standby);
  await untilRow(standby, 'health = 0');
  await fetch();
  await untilRow(standby, "goalstate <> 'fast_forward'");
  await admit();
  expect((await nextCommit()).node).toBe(standby.name);
});
