import {expect, test} from 'vitest';
import {mistypedConsole, overSsh} from '../cast/administration.ts';
import {bootstrapOnce} from '../cast/first-cluster.ts';
import {lab, minutes, pgaf, phone, printed, status} from '../cast/person.ts';
import {untilOneWatcherLeads, untilSettled} from '../cast/servers.ts';

test('the VMs have ufw, fail2ban and socket activation', async () => {
  for (const vm of lab.nodes) {
    expect(await overSsh(vm, 'systemctl is-system-running --wait || systemctl --failed')).toBe('running');
    await overSsh(vm, 'for unit in ssh.socket docker.socket fail2ban; do systemctl is-active $unit || exit; done');
    expect(await overSsh(vm, 'sudo ufw status verbose')).toContain('deny (incoming)');
  }
});

test('B adds the rules of ufw, creates a healthy cluster, and reports no outage', {
  timeout: 30 * minutes,
}, async () => {
  await bootstrapOnce();
  for (const vm of lab.nodes) expect(await overSsh(vm, 'sudo ufw status')).toMatch(/22\/tcp[\s\S]*5432.*# pgaf/);
  await untilSettled();
  expect(await pgaf('apply --dry-run')).not.toContain('in ufw');
  await untilOneWatcherLeads();
  const {verdict, findings} = await status();
  expect.soft(findings.filter(({code}: {code: string}) => code !== 'answers-late')).toEqual([]);
  expect.soft(verdict.level).toBe('healthy');
  expect.soft(await pgaf('audit')).not.toContain('no writes');
  expect.soft(JSON.parse(await printed('triage --json')).outages).toEqual([]);
  expect.soft(phone.got.filter(({secondsWithoutWrites}) => secondsWithoutWrites)).toEqual([]);
});

test('a console with a wrong user name says that the login is refused', async () => {
  await (await mistypedConsole()).waitFor(/onkall/, minutes);
});
