import {writeFileSync} from 'node:fs';
import {expect} from 'vitest';
import {drawSvg} from '../pictures/draw-svg.ts';
import {expectNoOutage} from './cast/accounts.ts';
import {scheduleBackup, untilBackedUp} from './cast/backups.ts';
import {chapter} from './cast/chapter.ts';
import {sql} from './cast/first-cluster.ts';
import {confirmAction, pressOn} from './cast/keys.ts';
import {minutes, output} from './cast/person.ts';
import {ask} from './cast/servers.ts';

const checksums = ['customer', 'coupon']
  .map(table => `select count(*), md5(string_agg(${table}::text, '' order by id)) from ${table};`)
  .join('');

chapter('a scheduled backup with the data reaches every VM', async () => {
  const since = Date.now();
  const {files} = await untilBackedUp(await scheduleBackup());
  expect(files[0].unpackedBytes).toBeGreaterThan(200e6);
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
  const picture = drawSvg({
    columns: 80,
    rows: 24,
    title: 'Deleted rows and a dropped table, before they are restored',
    cell: robot.cell,
  });
  if (process.env.PGAF_PICTURES === '1') writeFileSync(new URL('../../docs/undo.svg', import.meta.url), picture);
  robot.press('U');
  await confirmAction();
  expect(await ask(primary, checksums)).toBe(before);
  await expectNoOutage(since);
});
