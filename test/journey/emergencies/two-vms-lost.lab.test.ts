import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {attempt, minutes, pgaf, status} from '../cast/person.ts';
import {power, untilFenced, untilSettled} from '../cast/servers.ts';

const oneLine = (text: string) => text.replaceAll(/\s+/g, ' ');

/** Follows the advice from the loss of two VMs to a whole cluster. `loss` is what the plan must say. */
async function continueWith(survivor: LabServer, lost: readonly LabServer[], loss: string): Promise<void> {
  const isAdvised = async () => (await status()).findings.some(({code}: {code: string}) => code === 'R60');
  await waitUntil('pgaf says that two VMs are lost', 2 * minutes, isAdvised, 1000);
  const [triage, refused] = await Promise.all([attempt('triage'), attempt('recover --yes')]);
  expect.soft(oneLine(triage.stdout)).toMatch(/recover --vm-is-off.*replace-node/);
  expect.soft(refused.exitCode).toBe(4);
  expect.soft(oneLine(refused.stderr)).toContain(loss);

  const result = /done after.*/.exec(oneLine(await pgaf('recover --vm-is-off --yes')))?.[0];
  console.log(`  ${result}`);
  expect.soft(result).toContain('no writes for');
  expect(await nextCommit()).toMatchObject({node: survivor.name});

  await power('on', ...lost);
  for (const node of lost) await untilFenced(node);
  for (const {name} of lost)
    console.log(`  ${/done after.{0,80}/.exec(oneLine(await pgaf(`replace-node ${name} --yes`)))?.[0]}`);
  expect(await untilSettled()).toMatchObject({primary: survivor, besideMonitor: survivor});
  await pgaf('switchover --yes');
  expect((await status()).verdict).toMatchObject({writable: true, toleratesFailures: 1});
}

chapter('two VMs are lost for good, and the standby beside the monitor continues', async roles => {
  const {primary, standby, besideMonitor} = roles;
  // Only the survivor can acknowledge this commit, so it has all earlier ones.
  await power('off', standby);
  await nextCommit();
  await power('off', primary);
  await continueWith(besideMonitor, [primary, standby], `${besideMonitor.name} may lack the last commits`);
});

chapter('two VMs are lost for good, and the primary continues without the monitor', async roles => {
  const {primary, standby, besideMonitor} = roles;
  await power('off', standby, besideMonitor);
  await continueWith(primary, [besideMonitor, standby], `${primary.name} was the primary`);
});
