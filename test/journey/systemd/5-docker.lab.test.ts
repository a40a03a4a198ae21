import {expect, test} from 'vitest';
import {expectAccounts, expectNoOutage, failoverSeconds, untilAlert} from '../cast/accounts.ts';
import {overSsh} from '../cast/administration.ts';
import {longestGap} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {expectNamedCause} from '../cast/named-cause.ts';
import {lab} from '../cast/person.ts';
import {untilSettled} from '../cast/servers.ts';

chapter("systemctl restart docker on the primary's VM: pgaf names the restart", async ({primary}) => {
  const since = Date.now();
  await overSsh(primary, 'sudo systemctl restart docker');
  await untilSettled();
  const gap = await longestGap(since);
  expect.soft(gap.seconds).toBeLessThan(failoverSeconds);
  await expectAccounts(gap);
  await expectNamedCause(`Docker on ${primary.host} was restarted`, since);
});

chapter("Docker is removed from a standby's VM and installed again, and writes continue", async ({standby}) => {
  const since = Date.now();
  await overSsh(standby, 'sudo dpkg --remove docker.io');
  await untilAlert(since, new RegExp(`${standby.name}|${standby.host}`));
  await overSsh(standby, 'sudo dpkg --install /var/cache/docker.io_*.deb');
  await untilSettled();
  await expectNoOutage(since);
  await untilAlert(since, /the incident is over[\s\S]*began with this: Docker on \S+ was (restarted|stopped) at/);
});

test('fail2ban has counted the logins of the console with the wrong user name, and banned nobody', async () => {
  for (const vm of lab.nodes) {
    const log = await overSsh(vm, 'sudo cat /var/log/fail2ban.log');
    console.log(`  ${vm.host} has counted ${log.match(/\] Found /g)?.length} refused logins`);
    expect(log).toContain('[sshd] Found ');
    expect(log).not.toContain('[sshd] Ban ');
  }
});
