import {writeFileSync} from 'node:fs';
import {expect} from 'vitest';
import {size} from '../../source/text/size.ts';
import {drawSvg} from '../pictures/draw-svg.ts';
import type {Robot} from '../robot/driver/robot.ts';
import {expectNoOutage} from './cast/accounts.ts';
import {chapter} from './cast/chapter.ts';
import {confirmAction, pressOn} from './cast/keys.ts';
import {output, pgaf} from './cast/person.ts';
import {ask} from './cast/servers.ts';

function keepPicture(robot: Robot, name: string, title: string): void {
  const picture = drawSvg({columns: 80, rows: 24, title, cell: robot.cell});
  if (process.env.PGAF_PICTURES === '1') writeFileSync(new URL(`../../docs/${name}.svg`, import.meta.url), picture);
}

chapter(
  'Safety shows that no copy is outside the VMs until one arrives automatically; B, T and A take a backup, test its restore and send a test alert',
  async ({primary}) => {
    const since = Date.now();
    const robot = await pressOn(primary, 'b');
    await robot.waitFor(/! all VMs are lost +pgaf knows no copy/);
    robot.press('B');
    await confirmAction();
    await pressOn(primary, 'b');
    await robot.waitFor(/! all VMs are lost +the copy here is .*nothing has renewed it/);
    // The laptop has no systemd, so this stands for its timer.
    expect(await pgaf('backup fetch --due')).toMatch(/^fetched /m);
    expect(await pgaf('backup fetch --due')).toContain('has a fetched backup of the last day');
    robot.press('T');
    await robot.waitFor(/Which backup\?[\s\S]*this machine/);
    robot.press('enter');
    await confirmAction();
    await pressOn(primary, 'b');
    robot.press('A');
    expect(await confirmAction()).toContain('every receiver has accepted the alert');
    await pressOn(primary, 'b');
    robot.press('down', 'down');
    await robot.waitFor(
      /✔ a restore is due .*a test restore took[\s\S]*✔ all VMs are lost[\s\S]*this machine +✔ restored in/,
    );
    await robot.waitFor(/✔ nobody is looking[\s\S]*✔ the primary moves +3 of 3 routers[\s\S]*✔ settings drift/);
    keepPicture(robot, 'safety', 'What happens if something is lost');
    // The later chapters have only the backups on the VMs.
    await output('rm -rf .local/share/pgaf/backups');
    await expectNoOutage(since);
  },
  {testAlerts: 1},
);

chapter(
  'Disk has the true size of a table, the Map has every router, and c opens and closes a tunnel',
  async ({primary}) => {
    const robot = await pressOn(primary, 'f');
    await robot.waitFor('orders.invoice');
    const bytes = Number(await ask(primary, "select pg_total_relation_size('invoice')"));
    expect(robot.screen()).toMatch(new RegExp(`orders\\.invoice +${size(bytes)} `));

    await pressOn(primary, 'm');
    await robot.waitFor(new RegExp(`(router → ${primary.name}.*){3}[\\s\\S]*watcher, leads[\\s\\S]*▲.*▲`));
    keepPicture(robot, 'map', 'Where writes, reads and WAL flow');

    const chooseTunnel = async () => {
      await pressOn(primary, 'c');
      await robot.waitFor('open or close a tunnel');
      robot.press('down', 'down', 'enter');
    };
    await chooseTunnel();
    await robot.waitFor(`The tunnel leads to the primary of orders, now ${primary.name}`);
    const [, port] = /port (\d+),/.exec(robot.screen()) ?? [];
    const isOpen = () => output(`pg_isready -h 127.0.0.1 -p ${port} || true`);
    expect(await isOpen()).toContain('accepting connections');
    await chooseTunnel();
    await robot.waitFor('the tunnel is closed');
    expect(await isOpen()).toContain('no response');
  },
);

chapter('Safety names a parameter of the configuration that the nodes do not have', async ({primary}) => {
  await output("sed -i.before 's|^\\( *\\)bootstrap:$|&\\n\\1  parameters: {random_page_cost: 1.1}|' pgaf.yaml");
  try {
    const robot = await pressOn(primary, 'b');
    robot.press('G');
    await robot.waitFor(/! settings drift +random_page_cost on[\s\S]*pg_node3 +random_page_cost +1\.1 +✖ 4/);
  } finally {
    await output('mv pgaf.yaml.before pgaf.yaml');
  }
});
