import {expect, onTestFinished} from 'vitest';
import {oldRoles, oldShop, questions} from '../import/old-shop.ts';
import type {LabServer} from '../lab/lab.ts';
import {expectNoOutage} from './cast/accounts.ts';
import {chapter} from './cast/chapter.ts';
import {confirmAction} from './cast/keys.ts';
import {attempt, backToTheTable, lab, minutes, output, pgaf} from './cast/person.ts';
import {ask} from './cast/servers.ts';

const password = 'old-secret-4711';

/** A standalone PostgreSQL on a VM, as the user has had it. */
async function startOldServer({host}: LabServer) {
  const start = `initdb -N -U postgres -A scram-sha-256 --auth-local=trust --pwfile=<(echo ${password}) -D /tmp/old &&
    echo 'host all all all scram-sha-256' >>/tmp/old/pg_hba.conf && exec postgres -D /tmp/old -h '*' -k /tmp -F`;
  const options = ['--rm', '-d', '--name=old', '--network=host', '-ePGPORT=5544', '-ePGHOST=/tmp', '-ePGUSER=postgres'];
  await lab.exec(host, ['docker', 'run', ...options, lab.image, 'bash', '-c', start]);
  onTestFinished(async () => void (await lab.exec(host, ['docker', 'rm', '-f', 'old'])));
  const run = (argv: readonly string[], input = '') =>
    lab.exec(host, ['docker', 'exec', '-i', 'old', ...argv], {input});
  await expect.poll(async () => (await run(['pg_isready'])).exitCode, {timeout: minutes}).toBe(0);
  const filled = await run(['psql', '-Xq', '-vON_ERROR_STOP=1'], `${oldRoles}\n\\connect shop\n${oldShop}`);
  expect(filled).toMatchObject({exitCode: 0});
  return {run, address: lab.hosts().find(({name}) => name === host)?.address};
}

chapter('import copies a database from its URL and from a dump, and writes continue', async ({primary, standby}) => {
  const since = Date.now();
  const old = await startOldServer(standby);
  await ask(primary, 'create role shop login; create database shop owner shop');
  // Each question has a session of its own.
  const script = questions.map(each => `\\connect\n${each};`).join('\n');
  const psql = ['psql', '-XAtq', '-v', 'VERBOSITY=terse', '-d', 'shop'];
  const expected = await old.run([...psql, '-U', 'app'], script);
  expect(expected.stdout).toContain('apa Zebra ärlig Öl');
  expect(expected.stderr).toContain('permission denied for function wipe');
  const asShop = ['docker', 'exec', '-i', primary.container, ...psql, '-p', `${primary.port}`, '-U', 'shop'];

  const robot = await backToTheTable();
  robot.type(`:import postgresql://postgres:${password}@${old.address}:5544/shop --database shop`);
  robot.press('enter');
  await robot.waitFor('shop gets the privileges of the role app', 2 * minutes);
  expect(await confirmAction()).toContain('shop has 11 rows in 5 tables');
  expect(await lab.exec(primary.host, asShop, {input: script})).toEqual(expected);

  const dump = await old.run(['sh', '-c', 'pg_dump -Fc shop | base64']);
  await lab.exec('laptop', ['sh', '-c', 'base64 -d >/tmp/shop.dump'], {input: dump.stdout});
  const refused = await attempt('import /tmp/shop.dump --database shop --yes');
  expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringContaining('shop is not empty')});
  expect(await pgaf('import /tmp/shop.dump --database shop --yes --force')).toMatch(/former database is shop_before_/);

  expect(await output('cat .local/state/pgaf/audit*')).not.toContain(password);
  expect((await lab.exec(primary.host, ['docker', 'ps', '-aq', '--filter=name=pgaf-import'])).stdout).toBe('');
  // An unlogged table would make every later switchover ask.
  const dropping =
    "select format('drop database %I with (force)', datname) from pg_database where datname ~ '^shop' \\gexec";
  expect(await ask(primary, dropping)).toBe('');
  await expectNoOutage(since);
});
