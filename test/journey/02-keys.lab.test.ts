import {expect} from 'vitest';
import {expectAccounts, expectNoOutage} from './cast/accounts.ts';
import {longestGap} from './cast/application.ts';
import {chapter} from './cast/chapter.ts';
import {confirmAction, pressOn} from './cast/keys.ts';
import {lab} from './cast/person.ts';
import {ask} from './cast/servers.ts';

chapter('x runs pg_autoctl, and s a shell, in the container of a node', async ({primary, standby}) => {
  const robot = await pressOn(standby, 'x');
  await robot.waitFor(`[${standby.name}] pg_autoctl>`);
  robot.type('config get pg_autoctl.name\r');
  await robot.waitFor(new RegExp(`^${standby.name}$[\\s\\S]*pg_autoctl> *$`, 'm'));
  robot.press('ctrl-d');
  await robot.waitFor(`pg_autoctl in ${standby.name} has ended`);

  await pressOn(primary, 's');
  await robot.waitFor(`[${primary.name} primary]`);
  robot.type("psql -XAt -d orders -c 'select count(*) from invoice'\r");
  await robot.waitFor(/^250000$[\s\S]*\$ *$/m);
  robot.press('ctrl-d');
  await robot.waitFor(`the shell in ${primary.name} has ended`);
});

chapter('l follows a log, a shows the application, and t says that it can write', async ({primary}) => {
  const robot = await pressOn(primary, 'l');
  await robot.waitFor('following');
  await ask(primary, "do $$ begin raise warning 'the answer is %', 6 * 7; end $$");
  await robot.waitFor('the answer is 42');
  await pressOn(primary, 'a');
  await robot.waitFor('[Now]');
  robot.press('tab');
  await robot.waitFor(/\[Connections\][\s\S]*orders.*psql/);
  await pressOn(primary, 't');
  await robot.waitFor(/Triage[\s\S]*can write/);
});

chapter('M takes a standby out of service and back, and writes continue', async ({standby}) => {
  const since = Date.now();
  const state = async () =>
    (await lab.dockerExec(standby.host, standby.container, ['pg_autoctl', 'show', 'state', '--local'])).stdout;
  await pressOn(standby, 'M');
  await confirmAction();
  expect(await state()).toMatch(/ maintenance \| +maintenance/);
  await pressOn(standby, 'M');
  await confirmAction();
  expect(await state()).toMatch(/ secondary \| +secondary/);
  await expectNoOutage(since);
});

chapter('S switches over, and e shows it', async ({primary, standby}) => {
  const since = Date.now();
  const robot = await pressOn(primary, 'S');
  await robot.waitFor('checks passed');
  expect.soft(robot.screen()).not.toMatch(/connected\s+directly/);
  const result = await confirmAction();
  const gap = await longestGap(since);
  expect(gap).toMatchObject({oldPrimary: primary.name, newPrimary: standby.name});
  await expectAccounts(gap, result);
  await pressOn(primary, 'e');
  await robot.waitFor(/Events +of the last/);
  robot.type('/');
  await robot.idle();
  robot.type('switchover from\r');
  await robot.waitFor(`switchover from ${primary.name} to ${standby.name}`);
});
