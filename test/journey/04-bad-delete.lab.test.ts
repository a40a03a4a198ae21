import {expect} from 'vitest';
import {waitUntil} from '../lab/wait.ts';
import {expectNoOutage} from './cast/accounts.ts';
import {chapter} from './cast/chapter.ts';
import {sql} from './cast/first-cluster.ts';
import {confirmAction, pressOn} from './cast/keys.ts';
import {lab, minutes, output, pgaf} from './cast/person.ts';
import {ask, inWatcher} from './cast/servers.ts';

const checksums = ['customer', 'coupon']
  .map(table => `select count(*), md5(string_agg(${table}::text, '' order by id)) from ${table};`)
  .join('');

chapter('a scheduled backup with the data reaches every VM', async () => {
  const since = Date.now();
  const time = new Date(since + minutes);
  await output(`sed -i 's/schedule: [^,]*,/schedule: ${time.getMinutes()} ${time.getHours()} * * *,/' pgaf.yaml`);
  await pgaf('apply --yes');
  const hasData = async (node: (typeof lab.nodes)[number]) => {
    const descriptions = await inWatcher(node, 'cat ~/backups/*Z/backup.json');
    return [...descriptions.matchAll(/"unpackedBytes": *(\d+)/g)].some(([, bytes]) => Number(bytes) > 200e6);
  };
  for (const node of lab.nodes) await waitUntil(`${node.host} has the backup`, 5 * minutes, () => hasData(node), 2000);
  await expectNoOutage(since);
});

chapter('U reverts a bad DELETE and a DROP from the backup on the VMs, and writes continue', async ({primary}) => {
  const since = Date.now();
  await output('rm -rf .local/share/pgaf/backups');
  const before = await ask(primary, checksums);
  expect(before).toMatch(/^50000\|\w+\n100\|\w+$/);
  await sql('delete from customer where id > 10000; drop table coupon');

  const robot = await pressOn(primary, 'U');
  await robot.waitFor(/coupon|customer/, 3 * minutes);
  robot.press('enter');
  await robot.waitFor(/customer +40,000/, 5 * minutes);
  robot.press('U');
  await confirmAction();
  expect(await ask(primary, checksums)).toBe(before);
  await expectNoOutage(since);
});
