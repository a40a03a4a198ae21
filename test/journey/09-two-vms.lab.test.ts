import {expect} from 'vitest';
import {expectAccounts, untilAlert} from './cast/accounts.ts';
import {commits, longestGap} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {attempt, theConsole} from './cast/person.ts';
import {power} from './cast/servers.ts';

chapter(
  'two VMs lose power: the last node is not promoted, and nothing is lost when they return',
  async ({primary, standby}) => {
    const since = Date.now();
    await power('off', primary, standby);
    const offAt = Date.now();
    await theConsole().waitFor(/^.* NO WRITES[\s\S]*report_lsn/);
    await untilAlert(since, /writes are down|cannot reach|isolated/);
    const {exitCode, stdout} = await attempt('triage');
    expect(exitCode, stdout).toBe(2);
    for (const {host} of [primary, standby]) expect(stdout).toContain(host);
    expect(commits.filter(({sentAt}) => sentAt > offAt)).toEqual([]);
    await power('on', primary, standby);
    await expectAccounts(await longestGap(since));
  },
);
