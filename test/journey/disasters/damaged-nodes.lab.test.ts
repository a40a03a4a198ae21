import {expect} from 'vitest';
import {damagePage, findsDamage} from '../../lab/faults/damaged-page.ts';
import type {LabServer} from '../../lab/lab.ts';
import {untilAlert} from '../cast/accounts.ts';
import {chapter} from '../cast/chapter.ts';
import {replaceVms} from '../cast/empty-vms.ts';
import {attempt, lab, minutes, pgaf} from '../cast/person.ts';
import {attemptCopy, durability, repairOnce, repairUntilHealthy} from '../cast/repairs.ts';
import {ask, untilReplayed} from '../cast/servers.ts';

const table = {database: 'orders', table: 'ledger'};

async function createLedger(primary: LabServer): Promise<void> {
  await ask(
    primary,
    'drop table if exists ledger; create table ledger as select generate_series(1, 1000) id; vacuum freeze ledger; checkpoint',
  );
  await untilReplayed(primary);
}

async function expectAllSound(): Promise<void> {
  for (const node of lab.nodes) {
    expect(await findsDamage(lab, node), node.name).toBe(false);
    expect(await ask(node, 'select sum(id) from ledger')).toBe('500500');
  }
  expect(await durability()).toMatch(/^1\|\{\d+,\d+,\d+\}$/);
}

async function expectAlertAtOnce(since: number, {name}: LabServer): Promise<void> {
  const found = Date.now();
  const {arrivedAt} = await untilAlert(since, new RegExp(`^.*the files of ${name} are damaged`));
  console.log(`  the alert about ${name} came after ${(arrivedAt - found) / 1000} s`);
  expect(arrivedAt - found).toBeLessThan(20_000);
}

chapter(
  'with different damaged pages on the primary and a standby, `repair` switches to the third node and reclones both',
  async ({primary, standby, besideMonitor}) => {
    await createLedger(primary);
    await damagePage(lab, primary, {...table, block: 0});
    await damagePage(lab, standby, {...table, block: 1});
    const [since, before] = [Date.now(), await durability()];
    expect(await findsDamage(lab, standby)).toBe(true);
    await expectAlertAtOnce(since, standby);

    // Nobody has read the page of the primary yet.
    const tried = await attemptCopy('repair');
    expect(tried).toMatchObject({
      exitCode: 1,
      text: expect.stringMatching(/a copy of the primary would fail.*checksum verification failed/),
    });
    await expectAlertAtOnce(since, primary);
    for (const words of [`reclone ${standby.name}`, `promote ${standby.name}`])
      expect(await attemptCopy(words)).toMatchObject({exitCode: 4, text: expect.stringContaining('damaged')});
    expect(await durability()).toBe(before);
    expect(await pgaf('backup')).toContain(`from ${besideMonitor.name} `);

    // The second switchover leaves the monitor's VM.
    expect(await repairUntilHealthy(4)).toEqual(['switchover', 'reclone', 'switchover', 'reclone']);
    await expectAllSound();
  },
);

chapter(
  'a reclone fails with the error of its first pg_basebackup, and `repair` leads on from there',
  async ({primary, standby}) => {
    await createLedger(primary);
    await damagePage(lab, primary, {...table, block: 0});
    // The primary is not read in advance for a standby that is down.
    await lab.fault('stop', standby.name);
    await expect
      .poll(async () => (await attempt(`reclone ${standby.name} --dry-run`)).exitCode, {interval: 3000})
      .toBe(0);
    const since = Date.now();
    const failed = await attemptCopy(`reclone ${standby.name}`);
    expect(failed).toMatchObject({
      exitCode: 1,
      text: expect.stringMatching(/pg_basebackup has failed on .*checksum verification failed/),
    });
    expect(await untilAlert(since, /Re-clone/)).toMatchObject({
      urgency: 'normal',
      title: expect.stringContaining('has failed'),
    });

    const repairs = await repairUntilHealthy(6);
    expect(repairs[0]).toBe('reclone');
    expect(repairs).not.toContain('drop');
    await expectAllSound();
    const left = await lab.dockerExec(standby.host, standby.container, ['sh', '-c', 'test -e "$PGDATA.replaced"']);
    expect(left.exitCode).toBe(1);
  },
);

chapter(
  '`replace-node` fails with the error of pg_basebackup, and completes after a switchover',
  async ({primary, standby}) => {
    await createLedger(primary);
    await damagePage(lab, primary, {...table, block: 0});
    await replaceVms([standby]);
    const replacing = `replace-node ${standby.name}`;
    await expect
      .poll(async () => (await attempt(`${replacing} --dry-run`)).exitCode, {interval: 5000, timeout: 3 * minutes})
      .toBe(0);
    const failed = await attemptCopy(replacing);
    expect(failed).toMatchObject({
      exitCode: 1,
      text: expect.stringMatching(/pg_basebackup has failed on .*checksum verification failed/),
    });
    expect(await repairOnce()).toBe('reclone');
    expect(await attemptCopy('apply')).toMatchObject({exitCode: 0});
    await repairUntilHealthy(2);
    await expectAllSound();
  },
);
