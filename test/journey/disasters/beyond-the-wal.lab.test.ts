import {expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {nextCommit} from '../cast/application.ts';
import {scheduleBackup, untilBackedUp} from '../cast/backups.ts';
import {chapter} from '../cast/chapter.ts';
import {sql} from '../cast/first-cluster.ts';
import {attempt, lab, pgaf} from '../cast/person.ts';
import {ask, power, untilReplayed, untilSettled} from '../cast/servers.ts';

const keptMegabytes = 96;
const checksum = (table: string) => `select count(*), sum(hashtext(each::text)) from ${table} as each`;
const onAll = (statements: string) => Promise.all(lab.nodes.map(node => ask(node, statements)));

/** Follows the refusal of an undo in place, and returns the checksum of the table that comes back. */
async function undoAsAdvised(primary: LabServer, at: string): Promise<string> {
  const inPlace = `undo --at '${at}' --database orders --table invoice --yes`;
  const refused = await attempt(inPlace);
  console.log(`  ${refused.stderr}`);
  expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringContaining('--new-name')});
  const result = await pgaf(`${inPlace} --new-name`);
  console.log(result);
  const table = /(\S+) is back with/.exec(result.replaceAll(/\s+/g, ' '))?.[1];
  return ask(primary, `${checksum(`${table}`)}; drop table ${table}`);
}

chapter('an UPDATE of twice wal_keep_size is undone from the backup, also after a failover', async ({primary}) => {
  const before = await ask(primary, checksum('invoice'));
  await untilBackedUp(await scheduleBackup());
  await onAll(`alter system set wal_keep_size = '${keptMegabytes}MB'; select pg_reload_conf()`);
  try {
    const at = new Date().toISOString();
    const start = await ask(primary, 'select pg_current_wal_lsn()');
    await sql('update invoice set customer = 0');
    const written = Number(await ask(primary, `select pg_current_wal_lsn() - '${start}'`));
    expect(written).toBeGreaterThan(2 * keptMegabytes * 2 ** 20);
    const removed = `select count(*) from pg_ls_waldir() where right(name, 16) = right('${await ask(primary, `select pg_walfile_name('${start}')`)}', 16)`;
    const copies = async () => {
      await ask(primary, 'checkpoint');
      await untilReplayed(primary);
      return onAll(removed);
    };
    await expect.poll(copies, {interval: 1000}).toEqual(['0', '0', '0']);
    expect(await undoAsAdvised(primary, at)).toBe(before);

    await power('off', primary);
    const {node} = await nextCommit();
    await power('on', primary);
    const roles = await untilSettled();
    expect([node, roles.primary.name]).not.toContain(primary.name);
    expect(await undoAsAdvised(roles.primary, at)).toBe(before);
  } finally {
    await onAll('alter system reset wal_keep_size; select pg_reload_conf()');
  }
});
