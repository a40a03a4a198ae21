import {readFileSync, writeFileSync} from 'node:fs';
import {afterAll, beforeAll, expect, test} from 'vitest';
import {parse, stringify} from 'yaml';
import {statusDocumentSchema} from '../commands/status/status-document.ts';
import {waitUntil} from '../lab/wait.ts';
import {type UpgradeLab, upgradeLab} from './upgrade-lab.ts';

// One story, in order. Each test kills pgaf in a step, cuts the power of one VM, and types what pgaf says. vm3 has the monitor.
const patience = 3_600_000;
let on: UpgradeLab;
let checksum = '';

beforeAll(async () => {
  on = await upgradeLab({rows: 1000});
  checksum = await on.checksum();
  await on.done('upgrade', '--to', '17', '--rehearse');
  await on.done('backup');
}, patience);
afterAll(() => on.down());

/** The application writes again, and no row is lost that it had written until `lastKept`. */
async function expectWrites(major: string, lastKept = Number.POSITIVE_INFINITY): Promise<void> {
  await on.writer.untilItWrites();
  const lost = await on.lostRows();
  expect([await on.major(), await on.checksum(), lost.filter(id => id <= lastKept)]).toEqual([major, checksum, []]);
  for (const id of lost) on.writer.acknowledged.splice(on.writer.acknowledged.indexOf(id), 1);
}

async function powerOnAgain(host: string): Promise<void> {
  await on.lab.fault('poweron', host);
  await waitUntil('pgaf says what to type', patience, async () =>
    (await on.pgaf('status')).stdout.includes(`${host} has missed the end of an upgrade`),
  );
  expect(await on.done('upgrade', '--yes')).toContain(`${host} is in the cluster again`);
}

/** The verdict cannot say this, because a cluster whose primary is beside the monitor is degraded. */
async function untilSettled(): Promise<void> {
  const states = async () => {
    const {nodes} = statusDocumentSchema.parse(JSON.parse((await on.pgaf('status', '--json')).stdout));
    return nodes.map(node => `${node.reportedState}/${node.assignedState}/${node.health}`).toSorted();
  };
  await expect
    .poll(states, {timeout: 300_000})
    .toEqual(['primary/primary/good', 'secondary/secondary/good', 'secondary/secondary/good']);
}

async function makePrimary(name: string): Promise<void> {
  await untilSettled();
  if ((await on.primary()).container !== name) await on.done('switchover', '--to', name, '--yes');
  await untilSettled();
}

function moveMonitor(to: string): void {
  const document = parse(readFileSync(on.file, 'utf8'));
  const {hosts} = document.clusters[0];
  const from = hosts.find(({monitor}: {monitor?: object}) => monitor);
  hosts.find(({name}: {name: string}) => name === to).monitor = from.monitor;
  from.monitor = undefined;
  writeFileSync(on.file, stringify(document));
}

test(
  'the primary is lost in pg_upgrade: the old version fails over',
  async () => {
    await on.killAt('upgrade its data', '--to', '17');
    await on.lab.fault('poweroff', 'vm1');
    expect(await on.done('upgrade', '--yes')).toContain('the upgrade was rolled back');
    await expectWrites('15');
    await powerOnAgain('vm1');
    await expectWrites('15');
  },
  patience,
);

test(
  'the primary is lost with the only new data: a standby has every commit of the old version',
  async () => {
    await makePrimary('pg_node1');
    await on.killAt('into the Compose files', '--to', '17');
    await on.lab.fault('poweroff', 'vm1');
    const refused = await on.pgaf('upgrade', '--yes');
    expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringContaining('`pgaf upgrade --back` returns')});
    await on.done('upgrade', '--back', '--yes');
    await expectWrites('15');
    await on.done('upgrade', '--delete-old', '--yes');
    await powerOnAgain('vm1');
    await expectWrites('15');
    await on.done('upgrade', '--delete-old', '--yes');
  },
  patience,
);

test(
  'a standby is lost while it copies: the upgrade ends without it',
  async () => {
    await makePrimary('pg_node1');
    await on.done('apply', '--rolling', '--yes');
    await on.killAt('start pg_node3', '--to', '17');
    await on.lab.fault('poweroff', 'vm2');
    expect(await on.done('upgrade', '--yes')).toContain('the cluster runs PostgreSQL 17');
    await expectWrites('17');
    await powerOnAgain('vm2');
  },
  patience,
);

test(
  'the standby that leads the rollback is lost: the other one has the old data too',
  async () => {
    const [lastOf15 = 0] = on.writer.acknowledged;
    await on.killAt('pg_node2 has the data, and is alone', '--back');
    const host = 'vm2';
    await on.lab.fault('poweroff', host);
    expect(await on.done('upgrade', '--yes')).toContain('the cluster runs PostgreSQL 15 again');
    await expectWrites('15', lastOf15);
    await powerOnAgain(host);
    await on.done('upgrade', '--delete-old', '--yes');
  },
  patience,
);

test(
  'the new primary and the monitor are lost together: a standby of the new version has every commit',
  async () => {
    await untilSettled();
    await on.done('apply', '--rolling', '--yes');
    await makePrimary('pg_node3');
    await on.killAt('read the settings of the nodes', '--to', '17', '--force');
    await on.writer.untilItWrites();
    await on.lab.fault('poweroff', 'vm3');
    const refused = await on.pgaf('upgrade', '--yes');
    expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringContaining('move the key `monitor`')});
    moveMonitor('vm2');
    expect(await on.done('upgrade', '--yes')).toContain('the cluster runs PostgreSQL 17');
    await expectWrites('17');
    await powerOnAgain('vm3');
    await expectWrites('17');
  },
  patience,
);

test(
  'after the upgrade, the monitor moves from a lost VM, and the rollback still works',
  async () => {
    await makePrimary('pg_node3');
    const [lastOf15 = 0] = on.writer.acknowledged;
    await on.lab.fault('poweroff', 'vm2');
    moveMonitor('vm1');
    const document = parse(readFileSync(on.file, 'utf8'));
    document.clusters[0].hosts.splice(1, 1);
    writeFileSync(on.file, stringify(document));
    await on.done('move-monitor', '--rolling', '--yes');
    await expectWrites('17');
    await on.done('upgrade', '--back', '--yes');
    await expectWrites('15', lastOf15);
  },
  patience,
);
