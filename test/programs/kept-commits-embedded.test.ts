import {existsSync} from 'node:fs';
import {describe, expect, onTestFinished, test} from 'vitest';
import {keptCommitsLine, parseKeptCommits, retireOldDataScript} from '../../source/docker/data/kept-commits.ts';
import {type PairServer, serverPrograms, startPrimary} from '../connect/postgres-pair.ts';

const programs = serverPrograms();
const login = {user: 'shop', password: 'x', database: 'shop'};

async function query(server: PairServer, sql: string) {
  const client = await server.client();
  return (await client.query(sql).finally(() => client.end())).rows;
}

const position = async (server: PairServer) => (await query(server, 'select pg_last_wal_receive_lsn() as lsn'))[0].lsn;

/** Promotes a standby, lets the old primary run `afterFork`, and retires its data as a reclone does. */
async function retire(afterFork: string) {
  const {primary, shell, close} = await startPrimary(programs ?? '', login);
  onTestFinished(close);
  await query(primary, 'create table orders (id int)');
  const standby = await primary.standby();
  await standby.promote();
  await query(standby, 'checkpoint');
  for (const statement of afterFork.split(';')) await query(primary, statement);
  await primary.kill();
  await shell(retireOldDataScript, standby.data, primary.data);
  expect(existsSync(primary.data)).toBe(false);
  const {keptCommits = []} = parseKeptCommits(await shell(`data=$1\n${keptCommitsLine}`, standby.data));
  const read = (sql: string) => shell('sh "$1/read.sh" psql -XAtc "$2"', keptCommits[0]?.folder ?? '', sql);
  return {keptCommits, read};
}

describe.skipIf(programs === undefined)('the old data of a reclone', () => {
  test('is deleted if it has WAL after the fork, but no commit', async () => {
    expect((await retire('checkpoint')).keptCommits).toEqual([]);
  });

  test('is kept if it has commits after the fork, and read.sh shows their rows', async () => {
    const {keptCommits, read} = await retire('insert into orders values (1); insert into orders values (2)');
    expect(keptCommits).toMatchObject([{commits: 2, hasData: true, waitedForStandby: false}]);
    expect(await read('select sum(id) from orders')).toBe('3');
    await expect(read('delete from orders')).rejects.toThrow('read-only');
  });

  test.each([
    ['was still a primary', false, []],
    ['has followed the winner since, if pgaf knows of the fork', true, ['2']],
  ])('is kept after two promotions to one timeline if it %s', async (_, hasFollowed, known) => {
    const {primary, shell, close} = await startPrimary(programs ?? '', login);
    onTestFinished(close);
    await query(primary, 'create table orders (id int)');
    const loser = await primary.standby();
    const winner = await loser.standby();
    await primary.stop();
    await expect.poll(() => position(winner)).toBe(await position(loser));
    for (const server of [winner, loser]) await server.promote();
    await query(loser, 'insert into orders values (85)');
    const startLoser = await loser.stop();
    if (hasFollowed) {
      await shell('touch "$1/standby.signal"', loser.data);
      await (await startLoser()).stop();
    }
    await shell(retireOldDataScript, winner.data, loser.data, ...known);
    const {keptCommits} = parseKeptCommits(await shell(`data=$1\n${keptCommitsLine}`, winner.data));
    expect(keptCommits).toMatchObject([{commits: 1, hasData: true, hasProof: false}]);
  });

  test('is kept if checkpoints have removed the WAL at the fork', async () => {
    const recycle = 'select pg_switch_wal(); checkpoint; '.repeat(3);
    const {keptCommits, read} = await retire(`insert into orders values (7); ${recycle}`);
    expect(keptCommits).toMatchObject([{commits: 0, hasData: true}]);
    expect(await read('table orders')).toBe('7');
  });
});
