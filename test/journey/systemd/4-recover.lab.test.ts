import {expect} from 'vitest';
import {expectNoOutage, untilAlert} from '../cast/accounts.ts';
import {overSsh, pasteUfwRules} from '../cast/administration.ts';
import {chapter} from '../cast/chapter.ts';
import {confirmAction, pressOn} from '../cast/keys.ts';
import {attempt, lab, pgaf, status} from '../cast/person.ts';
import {power, untilFenced, untilSettled} from '../cast/servers.ts';

const withoutUfw = '/etc/sudoers.d/without-ufw';

chapter('B in Safety takes a backup', async ({primary}) => {
  const since = Date.now();
  const robot = await pressOn(primary, 'b');
  await robot.waitFor('all VMs are lost');
  robot.press('B');
  await confirmAction();
  await pressOn(primary, 'b');
  await robot.waitFor(/! all VMs are lost +the copy here is .*nothing has renewed it/);
  await expectNoOutage(since);
});

chapter("recover opens the monitor's port in ufw, and without sudo prints the rules", async ({besideMonitor: lost}) => {
  const since = Date.now();
  const survivors = lab.nodes.filter(node => node !== lost);
  const {port} = lab.monitor;
  // Somebody has closed the port where nothing listens on it.
  for (const vm of survivors) {
    await overSsh(vm, `sudo sed -i -E "s/,${port}([ ,])/\\1/" /etc/ufw/user.rules && sudo ufw reload`);
    expect(await overSsh(vm, 'sudo ufw status')).not.toContain(`${port}`);
    await overSsh(vm, `echo "oncall ALL=(ALL) NOPASSWD: !/usr/sbin/ufw" | sudo tee ${withoutUfw}`);
  }
  await power('off', lost);
  await untilAlert(since, /pgaf recover/);
  const {exitCode, stdout, stderr} = await attempt('recover --yes');
  expect(exitCode, stdout + stderr).toBe(4);
  for (const vm of survivors) await overSsh(vm, `sudo rm ${withoutUfw}`);
  // The recovery adds the rules on the other VM.
  await pasteUfwRules(stdout + stderr, survivors[0] ?? expect.unreachable());
  await expectNoOutage(since);

  console.log(`  ${/done after.{0,150}/.exec((await pgaf('recover --yes')).replaceAll(/\s+/g, ' '))?.[0]}`);
  await power('on', lost);
  await untilFenced(lost);
  await pgaf(`replace-node ${lost.name} --yes`);
  expect((await untilSettled()).besideMonitor).not.toBe(lost);
  expect((await status()).verdict).toMatchObject({toleratesFailures: 1});
  // A fault before this alert would belong to the same incident.
  await untilAlert(since, /the incident is over[\s\S]*power or network/);
});
