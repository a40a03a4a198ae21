import type pg from 'pg';
import {afterEach, beforeEach, expect, test} from 'vitest';
import {runPgaf} from '../../commands/run-pgaf.ts';
import {primaryOf} from '../../lab/clients/witness.ts';
import {sharedLab} from '../../lab/shared-lab.ts';
import {openShop, type Shop} from '../../lab/truth/shop.ts';
import {sql} from '../../lab/truth/trouble.ts';
import {waitUntil} from '../../lab/wait.ts';
import {closeRobotsAfterEach} from '../../robot/driver/close-robots.ts';
import {openConsole, temporaryFolder} from '../../robot/driver/console-program.ts';
import {confirm} from '../../robot/driver/open-demo.ts';

const lab = await sharedLab();
const patience = 120_000;
let shop: Shop;

closeRobotsAfterEach();
beforeEach(async () => {
  await lab.restore();
  shop = await openShop(lab, await primaryOf(lab));
});
afterEach(async () => {
  await shop.closeAll();
  await waitUntil('the primary answers', patience, () => shop.admin('postgres').catch(() => undefined));
  await shop.remove();
});

const pgaf = (...words: string[]) => runPgaf(...words, '--config', lab.configFile);
const pidOf = async (session: pg.Client): Promise<number> =>
  (await session.query('select pg_backend_pid() as pid')).rows[0].pid;
const succeeds = (query: Promise<unknown>) =>
  query.then(
    () => true,
    () => false,
  );
const writes = () => waitUntil('the application writes', patience, async () => (await shop.write()) === undefined);
const openOnLab = () => openConsole({configuration: lab.configFile, home: temporaryFolder()});

/** Opens sleeping sessions until PostgreSQL refuses three in a row, because a health check may briefly hold the last connection. */
async function leak(): Promise<void> {
  for (let refused = 0; refused < 3;) {
    const session = await shop.open().catch(() => undefined);
    refused = session === undefined ? refused + 1 : 0;
    void session?.query('select pg_sleep(600)').catch(() => undefined);
  }
}

test('a, K and the confirmation end the transaction at the root of a queue, and no other session', async () => {
  const forgotten = await shop.open();
  const pid = await pidOf(forgotten);
  await forgotten.query('begin; table till');
  const queue = [succeeds((await shop.open()).query('alter table till add more int'))];
  await waitUntil('writes wait', patience, async () => (await shop.write()) !== undefined);
  for (let count = 0; count < 5; count += 1)
    queue.push(succeeds((await shop.open()).query('insert into till default values')));
  const robot = openOnLab();
  await robot.waitFor(new RegExp(`:terminate\\s+${shop.primary.name}\\s+${pid}`), patience);
  robot.press('a');
  await robot.waitFor(
    new RegExp(
      `▶${shop.primary.name} ${pid} +idle in tx .* 6 {2}begin; table till\\s+\\S+ └ \\d+ +active .* 5 {2}alter table`,
    ),
    patience,
  );
  robot.resize(170, 24);
  await robot.waitFor(/AccessExclusive +till /, patience);
  robot.resize(80, 24);
  robot.press('K');
  await confirm(robot, 'y');
  await robot.waitFor(new RegExp(`✔ done[\\s\\S]*session ${pid} is gone`), patience);
  expect(await Promise.all(queue)).toEqual(queue.map(() => true));
  expect(await succeeds(forgotten.query('select 1'))).toBe(false);
  robot.press('esc');
  await robot.waitFor('[Now]');
  robot.press('tab');
  await robot.waitFor(/pg_monitor +auto\S+_node/, patience);
  robot.press('tab');
  await robot.waitFor(/Connections +\[Load\]/, patience);
  robot.resize(170, 50);
  await waitUntil(
    'the insert is listed',
    patience,
    async () => (await shop.write()) === undefined && robot.screen().includes('insert into till'),
  );
});

test('! ends a leak through the open psql, although even the reserved connections are taken', async () => {
  const innocent = await shop.open();
  await shop.admin('postgres', 'alter role till superuser');
  const robot = openOnLab();
  await robot.waitFor('can write', patience);
  await leak();
  await robot.waitFor(/:terminate\s+\S+\s+like/, patience);
  robot.press('!');
  await confirm(robot, 'y');
  await robot.waitFor('the sessions are gone', patience);
  await writes();
  expect(await succeeds(innocent.query('select 1'))).toBe(true);
});

test('a pgaf that gets no connection lists the processes, and ends the leak from there', async () => {
  const innocent = await shop.open();
  await shop.admin('postgres', 'alter role till superuser');
  await leak();
  expect((await pgaf('sessions', shop.primary.name)).stdout).toContain('according to its list of processes');
  const robot = openOnLab();
  await robot.waitFor('no free connection', patience);
  robot.press('a');
  await robot.waitFor('this is its list of processes', patience);
  robot.press('tab');
  await robot.waitFor(new RegExp(`▶${shop.primary.name} +till`), patience);
  robot.press('K');
  await confirm(robot, 'y');
  await robot.waitFor('the sessions are gone', patience);
  await writes();
  expect(await succeeds(innocent.query('select 1'))).toBe(true);
});

test('a new session with the pid of the confirmed one is not terminated', async () => {
  const session = await shop.open();
  const pid = await pidOf(session);
  const planned = JSON.parse((await pgaf('terminate', shop.primary.name, `${pid}`, '--dry-run', '--json')).stdout);
  const statement: string = planned.steps[0].argv.at(-1);
  // A reused pid looks like this: the same number with another start time.
  const other = await shop.open();
  expect(await shop.admin('postgres', statement.replace(`pid = ${pid}`, `pid = ${await pidOf(other)}`))).toBe(
    '0 signalled',
  );
  expect(await succeeds(other.query('select 1'))).toBe(true);
  expect(await shop.admin('postgres', statement)).toBe('1 signalled');
});

test('pgaf cancel ends a statement, and refuses a commit that waits for a standby, also with --force', async () => {
  const session = await shop.open();
  const pid = await pidOf(session);
  const slept = succeeds(session.query('select pg_sleep(600)'));
  expect(await pgaf('cancel', shop.primary.name, `${pid}`, '--yes')).toMatchObject({exitCode: 0});
  expect(await slept).toBe(false);

  const standbys = lab.nodes.filter(({name}) => name !== shop.primary.name);
  const receivers = await Promise.all(standbys.map(node => sql(lab, node, 'select pid from pg_stat_wal_receiver')));
  const signal = (name: string) =>
    Promise.all(standbys.map((node, index) => shop.inData(`kill -${name} ${receivers[index]}`, node)));
  await signal('STOP');
  let isAcknowledged = false;
  const committed = session.query('insert into till default values').then(() => {
    isAcknowledged = true;
  });
  try {
    const refused = await pgaf('cancel', shop.primary.name, `${pid}`, '--yes', '--force');
    expect(refused).toMatchObject({exitCode: 4, stderr: expect.stringContaining('waits for a standby')});
    expect(isAcknowledged).toBe(false);
  } finally {
    await signal('CONT');
  }
  await committed;
});

test('pgaf terminate idle leaves pg_autoctl, replication and a busy client alone, as pgaf sessions shows', async () => {
  const [idle, busy] = [await shop.open(), await shop.open()];
  const pid = await pidOf(busy);
  void busy.query('select pg_sleep(600)').catch(() => undefined);
  const listed = async () => JSON.parse((await pgaf('sessions', shop.primary.name, '--json')).stdout).nodes[0].sessions;
  const senders = (sessions: {kind: string; pid: number}[]) =>
    sessions
      .filter(({kind}) => kind === 'replication')
      .map(each => each.pid)
      .toSorted((one, other) => one - other);
  const before = await listed();
  const ended = await pgaf('terminate', shop.primary.name, 'idle', '0', '--yes');
  expect(ended).toMatchObject({exitCode: 0, stderr: expect.stringContaining('1 signalled')});
  expect(await succeeds(idle.query('select 1'))).toBe(false);
  const after = await listed();
  expect(after).toContainEqual(
    expect.objectContaining({pid, user: 'till', state: 'active', query: 'select pg_sleep(600)'}),
  );
  expect(senders(after)).toEqual(senders(before));
  expect(senders(after)).toHaveLength(2);
});

test('the query for which the replay of a standby waits is named', async () => {
  const [standby] = lab.nodes.filter(({name}) => name !== shop.primary.name);
  if (standby === undefined) throw new Error('the lab has a standby');
  // PostgreSQL would otherwise end the query after 30 s.
  await sql(lab, standby, 'alter system set max_standby_streaming_delay = -1');
  await sql(lab, standby, 'select pg_reload_conf()');
  const read = shop
    .inData(`PGAPPNAME=report psql -p ${standby.port} -d till -c 'begin; table till; select pg_sleep(600)'`, standby)
    .catch(String);
  try {
    await waitUntil(
      'the query runs',
      patience,
      async () =>
        (await sql(lab, standby, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'")) === '1',
    );
    await shop.admin(
      'till',
      'alter table till add more int',
      'insert into till select g, repeat(md5(g::text), 20) from generate_series(1, 40000) g',
    );
    await expect
      .poll(async () => (await pgaf('status')).stdout, {timeout: patience})
      .toMatch(
        new RegExp(`the replay waits for session \\d+ of \\S+ \\(report\\)[\\s\\S]*terminate ${standby.name} \\d+`),
      );
  } finally {
    await sql(lab, standby, 'alter system reset max_standby_streaming_delay');
    await sql(lab, standby, 'select pg_reload_conf()');
    await sql(lab, standby, "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'report'");
    await read;
  }
});
