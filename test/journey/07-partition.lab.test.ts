import {expect} from 'vitest';
import {expectAccounts, failoverSeconds} from './cast/accounts.ts';
import {commits, longestGap, nextCommit, startWriter} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {lab, printed, theConsole, typed} from './cast/person.ts';
import {untilSettled} from './cast/servers.ts';

/** The preferred standby is cut off first, so it has to fetch WAL from the other one. That restarts it. */
const fastForwardSeconds = 10;

chapter(
  'a network partition isolates the primary while clients still reach it: a failover, and no split-brain',
  async ({primary, standby, besideMonitor}) => {
    // This writer knows only the old primary, so it would get every commit that a split-brain allows.
    const pinned = (await printed('connect psql')).replace(/@[^/]+/, `@${primary.host}`);
    const stop = startWriter('old primary', 'psql', pinned);
    try {
      await nextCommit('old primary');
      const since = Date.now();
      for (const {host} of [standby, besideMonitor]) await lab.fault('partition', primary.host, host);
      const isolatedAt = Date.now();
      expect(await typed(`psql -XAt '${pinned}' -c 'select pg_is_in_recovery()'`)).toMatchObject({stdout: 'f\n'});
      await theConsole().waitFor(/^.* NO WRITES/);
      const gap = await longestGap(since);
      expect(gap).toMatchObject({oldPrimary: primary.name, newPrimary: standby.name});
      expect.soft(gap.seconds).toBeLessThan(failoverSeconds + fastForwardSeconds);
      await expectAccounts(gap);
      await lab.fault('heal');
      await untilSettled();
      expect(commits.filter(({node, sentAt}) => node === primary.name && sentAt > isolatedAt)).toEqual([]);
    } finally {
      await stop();
    }
  },
);
