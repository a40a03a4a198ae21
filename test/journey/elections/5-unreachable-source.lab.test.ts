import {expect} from 'vitest';
import {nextCommit} from '../cast/application.ts';
import {electionChapter, inContainer, leaveBehind, rejectReplication, untilLogged} from '../cast/election-faults.ts';
import {ask, power} from '../cast/servers.ts';

electionChapter('a winner that could not reach the source of its fetch tries again', async roles => {
  const {primary, standby, besideMonitor} = roles;
  const since = Date.now();
  await leaveBehind(primary, standby);
  const admit = await rejectReplication(besideMonitor);
  await power('off', primary);
  await untilLogged(standby, 'Failed to setup replication', since);
  // pg_autoctl leaves this behind if the source answers only the first of its two connections.
  await inContainer(standby, 'rm "$PGDATA/standby.signal" && pg_ctl stop --mode fast --no-wait');
  await untilLogged(standby, 'standby.signal is back', since);
  await expect.poll(() => ask(standby, 'select pg_is_in_recovery()')).toBe('t');
  await admit();
  const {node, at} = await nextCommit();
  console.log(`  writes are back ${(at - since) / 1000} s after the first fault`);
  expect(node).toBe(standby.name);
});
