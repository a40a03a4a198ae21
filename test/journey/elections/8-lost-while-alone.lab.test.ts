import {expect} from 'vitest';
import {beginElection} from '../../lab/faults/begin-election.ts';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, inContainer, rejectReplication, untilRow} from '../cast/election-faults.ts';
import {lab, status, theConsole} from '../cast/person.ts';
import {power} from '../cast/servers.ts';

electionChapter('no standby replaces a new primary that is lost before its commits wait for one', async roles => {
  const {primary: old, standby: winner, besideMonitor} = roles;
  const admit = await rejectReplication(winner);
  await beginElection(lab);
  await untilRow(winner, "reportedstate = 'wait_primary'");
  for (const node of [old, besideMonitor]) await untilRow(node, "goalstate = 'secondary'");
  await inContainer(winner, "pkill -STOP -f '^pg_autoctl: node active'");
  await admit();
  for (const node of [old, besideMonitor]) await untilRow(node, "reportedstate = 'secondary'");
  await rejectReplication(winner);
  await inContainer(winner, "pkill -f '^postgres: walsender'");
  expect((await nextCommit()).node).toBe(winner.name);
  await power('off', winner);

  await theConsole().waitFor(new RegExp(`${winner.name} may have the only copy of a commit`));
  expect((await status()).findings[0]).toMatchObject({code: 'R08'});
  await power('on', winner);
  expect((await nextCommit()).node).toBe(winner.name);
});
