import {afterAll, expect} from 'vitest';
import type {LabServer} from '../../lab/lab.ts';
import {failoverSeconds} from '../cast/accounts.ts';
import {overSsh} from '../cast/administration.ts';
import {longestGap, nextCommit, restartRouter} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {type JobQueue, startJobQueue} from '../cast/job-queue.ts';
import {confirmAction, pressOn} from '../cast/keys.ts';
import {backToTheTable, lab, minutes, output, theConsole} from '../cast/person.ts';
import {ask, power, type Roles, untilSettled} from '../cast/servers.ts';

// The owner only presses keys in the console. Everything else here is the world, the application, or a check.

/** Types each answer when its question is on the screen. */
async function answer(...steps: readonly (readonly [question: string | RegExp, typed: string])[]): Promise<void> {
  for (const [question, typed] of steps) {
    await theConsole().waitFor(question);
    theConsole().type(typed);
  }
}

const down = '\u001B[B';

/** Opens Databases, and selects one of the first two. */
async function openDatabases(name: string): Promise<void> {
  (await backToTheTable()).press('u');
  await answer([new RegExp(`^.${name} +\\d`, 'm'), name === 'orders' ? '' : down], [`▶${name} `, '']);
}

/** The URL that Connect puts into the clipboard. */
async function settingOf(database: string, keys: string, framework: string): Promise<string> {
  await openDatabases(database);
  await answer(['DATABASES', 'c'], ['Connect an application', keys], [':connect', `${framework}\r`]);
  await theConsole().waitFor('sent to the clipboard', minutes);
  const [, copied = ''] = /.*\]52;c;([\w+/=]+)/s.exec(String(theConsole().transcript())) ?? [];
  return Buffer.from(copied, 'base64').toString();
}

async function addApplication(): Promise<void> {
  await openDatabases('orders');
  await answer(
    ['DATABASES', 'A'],
    ['Add a database', '\r'],
    ['new database called', 'shop\r'],
    ['which address', '\r'],
  );
  await confirmAction();

  await output("echo 'create table item as select generate_series(1, 1000) id;' >shop.sql");
  await openDatabases('shop');
  await answer(['DATABASES', 'I'], ['Which dump file', 'shop.sql\r']);
  await theConsole().waitFor('and press enter', 3 * minutes);
  expect(await confirmAction()).toContain('1000 rows in 1 table');

  await openDatabases('shop');
  await answer(['DATABASES', 'A'], ['Add a database', `${down}${down}\r`], ['login called', '\r']);
  await confirmAction();

  await openDatabases('shop');
  await answer(['DATABASES', 'A'], ['Add a database', `${down}\r`], ['login called', '\r'], ['which address', '\r']);
  await confirmAction();
}

async function changeParameter(): Promise<void> {
  const containers = () => Promise.all(lab.nodes.map(node => overSsh(node, `docker ps -qf name=${node.container}`)));
  const before = await containers();
  (await backToTheTable()).press('o');
  await answer(
    ['SET BY', '/max_connections\r'],
    ['a change needs a restart', '\r'],
    ['Which value', '170\r'],
    ['When?', 'now\r'],
  );
  await confirmAction();
  for (const node of lab.nodes) expect(await ask(node, 'show max_connections')).toBe('170');
  expect(await containers()).toEqual(before);
}

async function patch(vm: LabServer): Promise<void> {
  const bootTime = () => lab.hosts().find(({name}) => name === vm.host)?.pid;
  const before = bootTime();
  await pressOn(vm, ':');
  await answer(['type what you want', 'patch\r']);
  await confirmAction(() =>
    answer(['Type exit to continue', 'sudo touch /patched; exit\r'], ['Type yes or no', 'yes\r']),
  );
  await overSsh(vm, 'test -e /patched');
  expect(bootTime()).not.toBe(before);
}

async function replace(lost: LabServer): Promise<void> {
  await lab.fault('replace', lost.host);
  await power('on', lost);
  const address = lab.hosts().find(({name}) => name === lost.host)?.address;
  await theConsole().waitFor(new RegExp(`${lost.name} +→ catchingup`));
  await pressOn(lost, ':');
  await answer(
    ['type what you want', `replace-node ${lost.name}\r`],
    ['address of the new VM', `${address}\r`],
    ['Unknown host key', 'yes\r'],
  );
  await theConsole().waitFor(new RegExp(`${lost.name} silent for ([6-9]\\d s|1\\d\\d s|\\d+ min)`), 2 * minutes);
  await confirmAction();
}

let queue: Promise<JobQueue> | undefined;

afterAll(async () => (await queue)?.stop());

/** A day of the week. The job queue runs through all of them. */
function day(title: string, play: (roles: Roles) => Promise<void>): void {
  chapter(title, async roles => {
    queue ??= settingOf('orders', '\r', 'node').then(startJobQueue);
    await (await queue).expectAllJobs();
    await play(roles);
    await (await queue).expectAllJobs();
  });
}

day('a second application gets a database, its data and two more logins', addApplication);

day('each login has a setting', async () => {
  expect(await settingOf('shop', `${down}${down}\r`, `psql\r${down}`)).toMatch(/shop_worker@.*\/shop\?/);
  expect(await settingOf('shop', `${down}\r`, 'psql')).toMatch(/shop_reader@.*\/shop\?/);
});

day('a parameter restarts PostgreSQL, and recreates no container', changeParameter);

day("the primary's VM is patched and rebooted", ({primary}) => patch(primary));

day('a lost VM is replaced at another address, and the application fails over to it', async ({primary, standby}) => {
  await replace(standby);
  await untilSettled();
  (await backToTheTable()).press('b');
  await theConsole().waitFor(`does not reach ${standby.name}`);
  await settingOf('orders', '\r', 'node');
  await restartRouter();
  await nextCommit();

  const since = Date.now();
  await power('off', primary);
  expect((await longestGap(since)).seconds).toBeLessThan(failoverSeconds);
  expect(await ask(standby, 'select pg_is_in_recovery()')).toBe('f');
});
