import {expect} from 'vitest';
import {expectAccounts} from './cast/accounts.ts';
import {longestGap} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {lab, pgaf, theConsole} from './cast/person.ts';
import {ask, power, untilSettled} from './cast/servers.ts';

const password = "select rolpassword from pg_authid where rolname = 'pgautofailover_replicator'";

chapter(
  'all VMs lose power right after a password change, and the cluster starts when they boot',
  async ({primary}) => {
    const since = Date.now();
    const old = await ask(primary, password);
    await pgaf('change-passwords --keep-password --yes');
    await power('off', ...lab.nodes);
    await theConsole().waitUntilGone(/^.* can write/);
    await power('on', ...lab.nodes);
    const gap = await longestGap(since);
    expect(gap.newPrimary).toBe(primary.name);
    await untilSettled();
    await expectAccounts(gap);
    expect(await ask(primary, `select (${password}) <> '${old}'`)).toBe('t');
    expect(await pgaf('apply --plan')).toContain('Nothing to do');
  },
);
