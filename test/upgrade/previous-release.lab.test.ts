import {expect, test} from 'vitest';
import {startScript} from '../../source/bootstrap/files/start-script.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {enableChecksumsScript} from '../../source/postgres/enable-checksums.ts';
import {startTimes} from '../bootstrap/quick/quick-lab.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {outrunStandbys} from '../lab/faults/bulk-write.ts';
import {publish, startMirror} from '../lab/machines/own-mirror.ts';
import {patience, recoveryLab} from '../recovery/recovery-lab.ts';
import {lostRows} from '../soak/promises/of-cluster.ts';

// One story, in order. The previous release creates a cluster with routers, pools, watchers and an archive, and this pgaf takes it over.
const previousRelease = 'd1d867d9';
const {cluster, writers, status, type, commitOn, besideMonitor, untilRecorded, recover, expectWhole} =
  recoveryLab(previousRelease);
const limits = {timeout: patience};

const sql = async (statements: string) => cluster().ask(await primaryOf(cluster().lab), statements);

test("the previous release's state and audit log are read, and its backup serves an undo", limits, async () => {
  expect((await status()).verdict).toMatchObject({writable: true, primary: 'pg_node1'});
  expect(await cluster().done('audit')).toContain('Bootstrap');
  await sql('set role shop; create table sold as select generate_series(1, 500) as id');
  await type('undo', `${await sql('drop table sold; select txid_current()')}`, '--yes');
  expect(await sql('select count(*) from sold')).toBe('500');
});

const slotLimit = 'show max_slot_wal_keep_size';

test('apply limits the replication slots, and restarts no PostgreSQL', limits, async () => {
  expect(await sql(slotLimit)).toBe('-1');
  const before = await startTimes(cluster().lab);
  expect(before).not.toContain('');
  await type('apply', '--yes');
  expect(await startTimes(cluster().lab)).toEqual(before);
  for (const node of cluster().lab.nodes) expect(await cluster().ask(node, slotLimit)).toMatch(/^\d+[MG]B$/);
});

test('after apply --rolling, it fails over during an import, and loses no row', limits, async () => {
  const {lab} = cluster();
  expect((await status()).findings).toContainEqual(expect.objectContaining({code: 'old-start-script'}));
  await type('apply', '--rolling', '--yes');
  await expectWhole();
  const primary = await primaryOf(lab);
  await outrunStandbys(lab, primary, lab.monitor);
  const offAt = Date.now();
  await lab.fault('poweroff', primary.host);
  const {at} = await commitOn(node => node !== primary.name);
  console.log(`writes again ${(at - offAt) / 1000} s after the power cut`);
  await lab.fault('heal');
  await lab.fault('poweron', primary.host);
  await expectWhole();
});

test('a rolling change turns on data checksums, and no switchover runs while the nodes differ', limits, async () => {
  const {lab, ask, pgaf} = cluster();
  const onAll = () => Promise.all(lab.nodes.map(node => ask(node, 'show data_checksums')));
  expect(await onAll()).toEqual(['off', 'off', 'off']);
  const primary = await primaryOf(lab);
  const first = lab.nodes.find(({name}) => name !== primary.name) ?? expect.unreachable();
  // As after a run that was interrupted behind its first node.
  await type('maintenance', 'on', first.name, '--yes');
  await lab.dockerExec(first.host, first.container, ['sh', '-c', enableChecksumsScript]);
  await type('maintenance', 'off', first.name, '--yes');
  expect(await pgaf('promote', first.name, '--yes')).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining('--checksums'),
  });

  await type('rolling-restart', '--checksums', '--yes');
  expect(await onAll()).toEqual(['on', 'on', 'on']);
  for (const {host, container} of lab.nodes) {
    const readAll = [
      'sh',
      '-c',
      'pg_basebackup --pgdata=- --format=tar --wal-method=none --checkpoint=fast >/dev/null',
    ];
    expect(await lab.dockerExec(host, container, readAll)).toMatchObject({exitCode: 0});
  }
  await expectWhole();
  expect((await status()).findings).not.toContainEqual(expect.objectContaining({code: 'no-checksums'}));
});

test('update gives every server a new image, and loses no row', limits, async () => {
  const {lab, done} = cluster();
  await startMirror(lab);
  await publish(lab, '999', ':');
  await type('update', '--yes');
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
