import {expect, test} from 'vitest';
import {startScript} from '../../source/bootstrap/files/start-script.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {startTimes} from '../bootstrap/quick/quick-lab.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {outrunStandbys} from '../lab/faults/bulk-write.ts';
import {publish, startMirror} from '../lab/machines/own-mirror.ts';
import {patience, recoveryLab} from '../recovery/recovery-lab.ts';
import {lostRows} from '../soak/promises/of-cluster.ts';

// One story, in order. The previous release creates a cluster with routers, pools, watchers and an archive, and this pgaf takes it over.
const previousRelease = 'f5083a0f';
const {cluster, writers, status, type, commitOn, besideMonitor, untilRecorded, recover, expectWhole} =
  recoveryLab(previousRelease);
const limits = {timeout: patience};

const sql = async (statements: string) => cluster().ask(await primaryOf(cluster().lab), statements);

const sharedCertificate = async () => String(JSON.parse(await cluster().done('connect', '--json')).certificate);

async function guards(): Promise<number> {
  return (
    await cluster().lab.monitorQuery("select tgname from pg_trigger where tgname = 'pgaf_guard' and tgenabled <> 'D'")
  ).length;
}

test("the previous release's state and audit log are read, and its backup serves an undo", limits, async () => {
  expect((await status()).verdict).toMatchObject({writable: true, primary: 'pg_node1'});
  expect(await cluster().done('audit')).toContain('Bootstrap');
  await sql('set role shop; create table sold as select generate_series(1, 500) as id');
  await type('undo', `${await sql('drop table sold; select txid_current()')}`, '--yes');
  expect(await sql('select count(*) from sold')).toBe('500');
});

test('apply renews the watchers, installs the guard, restarts no PostgreSQL, and loses no row', limits, async () => {
  expect(await guards()).toBe(0);
  const before = await startTimes(cluster().lab);
  expect(before).not.toContain('');
  expect(await type('apply', '--yes')).toContain('watcher');
  expect(await cluster().done('apply', '--plan', '--details')).toContain('has the election guard');
  expect(await guards()).toBe(1);
  expect(await startTimes(cluster().lab)).toEqual(before);
  await expectWhole();
});

test('after apply --rolling, it fails over during an import, and loses no row', limits, async () => {
  const {lab} = cluster();
  expect((await status()).findings).toContainEqual(expect.objectContaining({code: 'old-start-script'}));
  await type('apply', '--rolling', '--yes');
  expect(await guards()).toBe(1);
  await expectWhole();
  await expect.poll(sharedCertificate, {timeout: 120_000, interval: 1000}).toContain('BEGIN CERTIFICATE');
  const certificate = await sharedCertificate();
  const primary = await primaryOf(lab);
  await outrunStandbys(lab, primary, lab.monitor);
  const offAt = Date.now();
  await lab.fault('poweroff', primary.host);
  const {at} = await commitOn(node => node !== primary.name);
  console.log(`writes again ${(at - offAt) / 1000} s after the power cut`);
  await lab.fault('heal');
  await lab.fault('poweron', primary.host);
  await expectWhole();
  expect(await sharedCertificate()).toBe(certificate);
  const bound = "select count(*) from pg_stat_wal_receiver where conninfo ~ 'channel_binding=require'";
  const counts = await Promise.all(lab.nodes.map(node => cluster().ask(node, bound)));
  expect(counts.filter(count => count === '1')).toHaveLength(2);
  const registration = ['pg_autoctl', 'config', 'get', 'pg_autoctl.monitor'];
  for (const {host, container} of lab.nodes)
    expect((await lab.dockerExec(host, container, registration)).stdout).toContain('channel_binding=require');
});

test('update gives every server a new image, and loses no row', limits, async () => {
  const {lab, done} = cluster();
  await startMirror(lab);
  await publish(lab, '999', ':');
  const keys = async () =>
    (
      await lab.exec('vm2', [
        'sh',
        '-c',
        'grep -h pgaf-watchers /root/.ssh/authorized_keys /home/*/.ssh/authorized_keys',
      ])
    ).stdout;
  const oldKey = await keys();
  await type('update', '--yes');
  expect(await keys()).toMatch(/^.+\n$/);
  expect(await keys()).not.toBe(oldKey);
  for (const {host, container} of [lab.monitor, ...lab.nodes]) {
    expect((await lab.dockerExec(host, container, ['dpkg-query', '--show', 'less'])).stdout).toContain('999');
    expect((await lab.dockerExec(host, container, ['cat', startScriptPath])).stdout).toBe(startScript);
  }
  await expectWhole();
  expect(await done('apply', '--plan')).toContain('Nothing to do');
});

test('the passwords change, and the application logs in with its new one', limits, async () => {
  const {lab, login, done} = cluster();
  const logIn = (password: string) =>
    lab.dockerExec('vm1', 'pg_node1', ['psql', `postgresql://shop:${password}@127.0.0.1/shop`, '-XAtc', 'select user']);
  await type('change-passwords', '--keep-password', '--yes');
  await expectWhole();
  writers().stop();
  const old = login.password;
  await type('change-application-password', 'new', '--yes');
  login.password = JSON.parse(await done('connect', '--json', '--show-password')).password;
  expect((await logIn(login.password)).stdout).toBe('shop\n');
  expect((await logIn(old)).stderr).toContain('password authentication failed');
});

test(
  "a cluster of the previous release recovers from the loss of the monitor's VM with every row",
  limits,
  async () => {
    const lost = besideMonitor();
    await untilRecorded();
    await cluster().lab.fault('poweroff', lost.host);
    await recover(lost);
    expect(besideMonitor()).not.toEqual(lost);
    const ids = writers().commits.map(({id}) => id);
    const {lab} = cluster();
    const survivors = {...cluster(), lab: {...lab, nodes: lab.nodes.filter(node => node !== lost)}};
    await expect.poll(() => lostRows(survivors, ids)).toEqual([]);
  },
);
