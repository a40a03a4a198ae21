import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {lab, minutes} from './person.ts';
import {ask} from './servers.ts';

export const lostSlots = "select count(*) from pg_replication_slots where wal_status = 'lost'";
export const onAll = (statements: string) => Promise.all(lab.nodes.map(node => ask(node, statements)));

const setOnAll = (parameters: Readonly<Record<string, string>>) =>
  onAll(
    Object.entries(parameters)
      .map(
        ([name, value]) => `set pgaf.wal_budget = ''; alter system set ${name} = '${value}'; select pg_reload_conf();`,
      )
      .join('\n'),
  );

export const fillWal = `${"select pg_logical_emit_message(false, 'test', ''), pg_switch_wal();".repeat(8)} checkpoint;`;

/** As if the disks had had 400 MB at the bootstrap. `pgaf apply` ends that. */
export async function scaleDown(primary: LabServer): Promise<void> {
  await setOnAll({
    wal_keep_size: '32MB',
    max_slot_wal_keep_size: '64MB',
    'pgaf.wal_budget': 'disk=400MB wal_keep_size=32MB max_slot_wal_keep_size=64MB',
  });
  await untilRaised(primary);
}

export async function untilRaised(primary: LabServer): Promise<void> {
  const isRaised = async () => (await ask(primary, 'show max_slot_wal_keep_size')) !== '64MB';
  await waitUntil('the primary has raised the limit', minutes, isRaised, 1000);
}

/** Enforces the small limit on two standbys that are further behind. */
export async function loseBothSlots(primary: LabServer): Promise<void> {
  await scaleDown(primary);
  // The start script needs up to 10 s to notice a new limit.
  const outrun = `alter system set max_slot_wal_keep_size = '64MB'; select pg_reload_conf(); checkpoint; ${lostSlots}`;
  await waitUntil('both slots are lost', minutes, async () => (await ask(primary, outrun)).endsWith('\n2'));
}
