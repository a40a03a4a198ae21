import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {commits, nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {attempt, lab, minutes, pgaf, printed, status, typed} from '../cast/person.ts';
import {ask, power, untilFenced, untilSettled} from '../cast/servers.ts';

/** Makes the node beside the monitor the primary, and returns a client that knows only its address. */
async function pinnedTo(node: LabServer, primary: LabServer) {
  if (primary !== node) await pgaf(`promote ${node.name} --yes`);
  await untilSettled();
  const url = (await printed('connect psql')).replace(/@[^/]+/, `@${node.host}`).replace('read-write', 'any');
  return (statement: string) => typed(`psql -X '${url}' -c "${statement}"`);
}

async function untilClosed(node: LabServer): Promise<void> {
  // The port is also closed for a moment in every restart.
  const isClosed = async () => (await ask(node, 'show listen_addresses')) === '127.0.0.2';
  await waitUntil('the primary has closed its port', 2 * minutes, isClosed, 1000);
}

chapter('a primary that is isolated with its monitor serves no client until a standby is back', async roles => {
  const isolated = roles.besideMonitor;
  const client = await pinnedTo(isolated, roles.primary);
  const id = crypto.randomUUID();
  const save = () => client(`insert into orders values ('${id}') on conflict do nothing`);
  for (const {host} of lab.nodes) if (host !== isolated.host) await lab.fault('partition', isolated.host, host);
  const isolatedAt = Date.now();

  expect(await save()).toMatchObject({exitCode: 2});
  expect(await save()).toMatchObject({exitCode: 2});
  await untilClosed(isolated);
  const first = async () => (await status()).findings[0];
  await expect.poll(first).toMatchObject({code: 'R03', title: expect.stringContaining('is closed to clients')});
  const {verdict, findings} = await status();
  console.log((await attempt('status')).stdout);
  expect.soft(verdict).toMatchObject({writable: false});
  expect.soft(findings.filter(({code}: {code: string}) => ['read-only', 'R26'].includes(code))).toEqual([]);
  expect((await client('select 1')).stderr).toContain('Connection refused');
  expect(commits.filter(({sentAt}) => sentAt > isolatedAt)).toEqual([]);

  await lab.fault('heal');
  const healedAt = Date.now();
  console.log(`  writes again ${((await nextCommit()).at - healedAt) / 1000} s after the partition`);
  const hasRow = async () => (await ask(roles.standby, `select count(*) from orders where id = '${id}'`)) === '1';
  await waitUntil('a standby has the row', minutes, hasRow, 500);
  await pgaf('switchover --yes');
});

chapter(
  'both standbys are lost, and the closed primary opens when a person accepts commits without them',
  async roles => {
    const {besideMonitor} = roles;
    await pinnedTo(besideMonitor, roles.primary);
    const lost = lab.nodes.filter(node => node !== besideMonitor);
    await power('off', ...lost);
    await untilClosed(besideMonitor);
    console.log((await attempt('status')).stdout);
    expect.soft((await status()).findings[0].remedy).toContain('sync-standbys 0');
    console.log(await pgaf('set sync-standbys 0 --yes'));
    expect(await nextCommit()).toMatchObject({node: besideMonitor.name});
    await power('on', ...lost);
    await untilSettled();
    await pgaf('set sync-standbys 1 --yes');
  },
);

chapter('both standbys are lost for good, and the closed primary continues with recover', async roles => {
  const {besideMonitor} = roles;
  await pinnedTo(besideMonitor, roles.primary);
  const lost = lab.nodes.filter(node => node !== besideMonitor);
  await power('off', ...lost);
  await untilClosed(besideMonitor);
  console.log(await pgaf('recover --vm-is-off --yes'));
  expect(await nextCommit()).toMatchObject({node: besideMonitor.name});
  await power('on', ...lost);
  for (const node of lost) await untilFenced(node);
  for (const {name} of lost) await pgaf(`replace-node ${name} --yes`);
  await untilSettled();
  await pgaf('switchover --yes');
});
