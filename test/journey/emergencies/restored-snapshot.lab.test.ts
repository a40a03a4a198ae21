import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {expectNoOutage} from '../cast/accounts.ts';
import {longestGap, nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {confirmAction} from '../cast/keys.ts';
import {attempt, backToTheTable, lab, minutes, pgaf, status, theConsole} from '../cast/person.ts';
import {ask, power, untilSettled} from '../cast/servers.ts';

/** Takes a snapshot, for which the VM is off for a while. */
async function snapshotOf(server: LabServer): Promise<void> {
  await lab.fault('snapshot', server.host);
  await nextCommit();
  await power('on', server);
  await untilSettled();
}

async function restore(server: LabServer): Promise<void> {
  await lab.fault('revert', server.host);
  await power('on', server);
}

async function pressFix(dialog: string): Promise<void> {
  (await backToTheTable()).press('!');
  await theConsole().waitFor(dialog, minutes);
  console.log(await confirmAction());
}

chapter("the monitor's VM is restored after a switchover: ! rebuilds the monitor", async ({standby, besideMonitor}) => {
  await snapshotOf(besideMonitor);
  await pgaf(`promote ${standby.name} --yes`);
  await untilSettled();
  const {at: since} = await nextCommit();
  await restore(besideMonitor);
  await theConsole().waitFor('the monitor is outdated', 2 * minutes);
  const {verdict, findings} = await status();
  expect.soft(verdict).toMatchObject({writable: true, primary: standby.name, toleratesFailures: 0});
  expect.soft(findings).toMatchObject([{code: 'outdated-monitor'}]);
  expect.soft(await attempt(`reclone ${standby.name} --dry-run`)).toMatchObject({exitCode: 4});

  await pressFix('New monitor');
  expect((await untilSettled()).primary).toEqual(standby);
  console.log(`  the application waited at most ${(await longestGap(since)).seconds} s`);
  expect((await status()).verdict).toMatchObject({toleratesFailures: 1});
});

chapter("a former primary's VM is restored: it acknowledges nothing, and ! reclones it", async ({primary, standby}) => {
  await snapshotOf(primary);
  await restore(primary);
  await theConsole().waitFor('has data from before a change of primary', 2 * minutes);
  expect.soft(await nextCommit()).toMatchObject({node: standby.name});
  await pressFix(`Re-clone ${primary.name}`);
  expect((await untilSettled()).primary).toEqual(standby);
});

chapter("a standby's VM is restored: writes continue, and it catches up", async ({primary, standby}) => {
  const since = Date.now();
  await snapshotOf(standby);
  await ask(primary, "select pg_logical_emit_message(true, 'test', ''), pg_switch_wal(); checkpoint");
  await restore(standby);
  const {at} = await nextCommit();
  const hasCaughtUp = () => ask(standby, `select pg_last_xact_replay_timestamp() > to_timestamp(${at / 1000})`);
  await expect.poll(hasCaughtUp, {timeout: 2 * minutes, interval: 1000}).toBe('t');
  expect((await untilSettled()).primary).toEqual(primary);
  await expectNoOutage(since);
});
