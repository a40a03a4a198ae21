import {expect} from 'vitest';
import {expectAccounts, failoverSeconds, untilAlert} from './cast/accounts.ts';
import {longestGap} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {theConsole} from './cast/person.ts';
import {power} from './cast/servers.ts';

chapter("the primary's VM loses power, and a standby takes over in about 10 s", async ({primary, standby}) => {
  const since = Date.now();
  await power('off', primary);
  await theConsole().waitFor(/^.* NO WRITES/);
  const {arrivedAt} = await untilAlert(since, /writes are down/);
  const gap = await longestGap(since);
  expect(gap).toMatchObject({oldPrimary: primary.name, newPrimary: standby.name});
  expect.soft(gap.seconds).toBeLessThan(failoverSeconds);
  expect.soft(arrivedAt).toBeLessThan(gap.until);
  await expectAccounts(gap);
  await theConsole().waitFor(/^.* DEGRADED +can write/);
});
