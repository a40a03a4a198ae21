import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {chapter} from '../cast/chapter.ts';
import {lab, minutes, pgaf, status} from '../cast/person.ts';
import {ask, whileHastening} from '../cast/servers.ts';

const limits = "select current_setting('wal_keep_size'), current_setting('max_slot_wal_keep_size')";
const onAll = (statements: string) => Promise.all(lab.nodes.map(node => ask(node, statements)));

const setOnAll = (parameters: Readonly<Record<string, string>>) =>
  onAll(
    Object.entries(parameters)
      .map(
        ([name, value]) => `set pgaf.wal_budget = ''; alter system set ${name} = '${value}'; select pg_reload_conf();`,
      )
      .join('\n'),
  );

/** Uses up more WAL files than the limit allows, and lets every running node remove them. */
async function outrunTheLimit(primary: LabServer, follower: LabServer): Promise<void> {
  await ask(primary, `${"select pg_logical_emit_message(false, 'test', ''), pg_switch_wal();".repeat(8)} checkpoint;`);
  const end = await ask(primary, 'select pg_current_wal_lsn()');
  const hasReplayed = async () => (await ask(follower, `select pg_last_wal_replay_lsn() >= '${end}'`)) === 't';
  await waitUntil('the other standby has the WAL', minutes, hasReplayed);
  await ask(follower, 'checkpoint');
}

chapter('a lost standby fills no disk, and the limits follow a disk that has grown', async roles => {
  const {primary, standby, besideMonitor} = roles;
  const budgeted = await ask(primary, limits);
  expect(budgeted).toMatch(/^\d+[MG]B\|3\d{3}MB$/);
  expect(await onAll(limits)).toEqual([budgeted, budgeted, budgeted]);
  // As if the disks had had 400 MB at the bootstrap.
  await setOnAll({
    wal_keep_size: '32MB',
    max_slot_wal_keep_size: '64MB',
    'pgaf.wal_budget': 'disk=400MB wal_keep_size=32MB max_slot_wal_keep_size=64MB',
  });
  try {
    await lab.fault('stop', standby.container);
    await outrunTheLimit(primary, besideMonitor);
    const slots = "select count(*) from pg_replication_slots where wal_status = 'lost'";
    expect(await Promise.all([ask(primary, slots), ask(besideMonitor, slots)])).toEqual(['1', '1']);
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
  expect(await onAll("select count(*) from pg_replication_slots where wal_status = 'lost'")).toEqual(['0', '0', '0']);
  expect(await pgaf('apply --plan')).toContain('Nothing to do');
});
