import {expect} from 'vitest';
import {outrunStandbys} from '../../lab/faults/bulk-write.ts';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {confirmAction} from '../cast/keys.ts';
import {backToTheTable, lab, minutes, pgaf, status, theConsole} from '../cast/person.ts';
import {ask, power, untilReplayed, untilSettled, whileHastening} from '../cast/servers.ts';
import {fillWal, loseBothSlots, lostSlots, onAll, scaleDown, untilRaised} from '../cast/wal-limits.ts';

/** The configured limits. A primary raises the second one while its standbys stream. */
const limits = `select current_setting('wal_keep_size'), coalesce(
  case when current_setting('max_slot_wal_keep_size') = any (note[2:]) then note[1] end, current_setting('max_slot_wal_keep_size'))
  from string_to_array(current_setting('pgaf.slot_limit', true), ',') note`;

/** Uses up more WAL files than the limit allows, and lets every running node remove them. */
async function outrunTheLimit(primary: LabServer, follower: LabServer): Promise<void> {
  await ask(primary, fillWal);
  const isLost = async () => (await ask(primary, `checkpoint; ${lostSlots}`)) === '1';
  await waitUntil('the limit has ended the slot of the absent standby', minutes, isLost, 2000);
  // While the tiny limit is enforced, the next burst would end the other standby too.
  await untilRaised(primary);
  await ask(primary, fillWal);
  await untilReplayed(primary, [follower]);
}

/** Types `pgaf repair` until the cluster is healthy. Returns what each run has printed last. */
async function repairAll(primary: LabServer): Promise<readonly string[]> {
  const results: string[] = [];
  while (results.length < 6 && (await status()).verdict.level !== 'healthy')
    results.push((await whileHastening(primary, pgaf('repair --yes'))).split('\n').at(-1) ?? '');
  console.log(results.join('\n'));
  return results;
}

chapter('a lost standby fills no disk, and the limits follow a disk that has grown', async roles => {
  const {primary, standby, besideMonitor} = roles;
  const budgeted = await ask(primary, limits);
  expect(budgeted).toMatch(/^\d+[MG]B\|3\d{3}MB$/);
  expect(await onAll(limits)).toEqual([budgeted, budgeted, budgeted]);
  await scaleDown(primary);
  try {
    await lab.fault('stop', standby.container);
    await outrunTheLimit(primary, besideMonitor);
    expect(await Promise.all([ask(primary, lostSlots), ask(besideMonitor, lostSlots)])).toEqual(['1', '1']);
  } finally {
    await lab.fault('start', standby.container);
  }
  try {
    const isOpen = async () => (await ask(standby, 'select pg_is_in_recovery()')) === 't';
    await waitUntil('the standby runs', 2 * minutes, isOpen);
    const first = async () => (await status()).findings[0];
    await expect
      .poll(first, {timeout: minutes, interval: 3000})
      .toMatchObject({code: 'R25', remedy: expect.stringContaining(`reclone ${standby.name}`)});
    const running = "select reportedstate || ' ' || reportedpgisrunning from pgautofailover.node where nodename =";
    expect(await ask(lab.monitor, `${running} '${besideMonitor.name}'`)).toBe('secondary true');
  } finally {
    await whileHastening(primary, pgaf(`reclone ${standby.name} --yes`));
    console.log(await pgaf('apply --yes'));
  }
  expect(await onAll(limits)).toEqual([budgeted, budgeted, budgeted]);
  expect(await onAll(lostSlots)).toEqual(['0', '0', '0']);
  expect(await pgaf('apply --plan')).toContain('Nothing to do');
});

chapter('an import that outruns max_slot_wal_keep_size ends no standby that streams', async ({primary}) => {
  await scaleDown(primary);
  await outrunStandbys(lab, primary, lab.monitor);
  expect(await ask(primary, `checkpoint; checkpoint; ${lostSlots}`)).toBe('0');
  await lab.fault('heal');
  await nextCommit();
  await pgaf('apply --yes');
  await repairAll(primary);
});

chapter('if both standbys have lost their WAL, pgaf repair brings back writes, and then both', async ({primary}) => {
  await outrunStandbys(lab, primary, lab.monitor);
  await loseBothSlots(primary);
  await lab.fault('heal');
  await theConsole().waitFor(/no longer has the WAL for/);
  (await backToTheTable()).press('!');
  const since = Date.now();
  await confirmAction();
  console.log(`  writes are back ${((await nextCommit('router', since)).at - since) / 1000} s after the key`);
  await repairAll(primary);
  expect(await ask(lab.monitor, 'select number_sync_standbys from pgautofailover.formation')).toBe('1');
  await pgaf('apply --yes');
});

chapter('a failover passes over the preferred standby if that has lost its WAL', async roles => {
  const {primary, standby, besideMonitor} = roles;
  await scaleDown(primary);
  await lab.fault('partition', primary.host, standby.host);
  await outrunTheLimit(primary, besideMonitor);
  const since = Date.now();
  await power('off', primary);
  const {node, at} = await nextCommit();
  console.log(`  writes are back after ${(at - since) / 1000} s`);
  expect(node).toBe(besideMonitor.name);
  await lab.fault('heal');
  await power('on', primary);
  await expect.poll(async () => (await status()).verdict.level, {timeout: 2 * minutes}).toBe('degraded');
  await repairAll(besideMonitor);
  await untilSettled();
  expect(await ask(lab.monitor, 'select count(*) from pgautofailover.node where candidatepriority = 0')).toBe('0');
  await pgaf('apply --yes');
});
