import {expect} from 'vitest';
import {expectAccounts, failoverSeconds, untilAlert} from '../cast/accounts.ts';
import {overSsh, reboot} from '../cast/administration.ts';
import {commits, longestGap} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {expectNamedCause} from '../cast/named-cause.ts';
import {attempt, lab, minutes, onTerminal, phone, status} from '../cast/person.ts';

chapter('while a shutdown is scheduled, status quotes the refusal of sshd', async ({standby}) => {
  await overSsh(standby, 'sudo shutdown -r +4');
  try {
    expect((await attempt('status --json')).stdout).toMatch(/allows no login now: .*System is going down/);
  } finally {
    await lab.exec(standby.host, ['shutdown', '-c']);
  }
});

chapter(
  "sudo reboot on the primary's VM: writes stop no longer than in a failover, and pgaf names the reboot",
  async ({primary}) => {
    const since = Date.now();
    await reboot(primary);
    const gap = await longestGap(since);
    expect.soft(gap.seconds).toBeLessThan(failoverSeconds);
    await expectAccounts(gap);
    await expectNamedCause(`${primary.host} was rebooted`, since);
  },
);

chapter(
  'rolling-restart --reboot waits where sudo refuses, switches over once, and alerts quietly',
  async ({standby}) => {
    await overSsh(standby, 'sudo touch /run/reboot-required && sudo mv /etc/sudoers.d/oncall /root');
    expect((await status()).findings).toContainEqual(
      expect.objectContaining({title: expect.stringContaining(`${standby.host} needs a reboot`)}),
    );
    const since = Date.now();
    const robot = onTerminal('rolling-restart --reboot --yes', {columns: 200, rows: 200});
    await robot.waitFor(`type on ${standby.host}: sudo reboot`, 10 * minutes);
    await lab.exec(standby.host, ['mv', '/root/oncall', '/etc/sudoers.d']);
    await reboot(standby);
    await robot.waitFor(/^(done|failed) after/m, 15 * minutes);
    console.log(`  ${/^done after.*/m.exec(robot.screen())?.[0]}`);
    expect(robot.screen()).toContain('every VM was rebooted');
    await robot.exit;
    await untilAlert(Date.now(), /planned action/);
    expect(new Set(commits.filter(({at}) => at > since).map(({reign}) => reign)).size).toBe(2);
    expect(phone.got.filter(({urgency, arrivedAt}) => arrivedAt > since && urgency !== 'quiet')).toEqual([]);
    const {findings} = await status();
    expect(findings.filter(({code}: {code: string}) => ['R54', 'R55', 'unsteady'].includes(code))).toEqual([]);
  },
);
