import {execFile} from 'node:child_process';
import {promisify} from 'node:util';
import pg from 'pg';
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {programText} from '../../source/programs/program-text.ts';
import {type PairServer, serverPrograms, startPrimary} from '../connect/postgres-pair.ts';

const programs = serverPrograms();
const login = {user: 'shop', password: 'secret', database: 'shop'};

describe.skipIf(programs === undefined)('the statements of the start script, on a real PostgreSQL', () => {
  let server: PairServer;
  let own: pg.Client;
  let close: () => Promise<void>;
  beforeAll(async () => {
    ({primary: server, close} = await startPrimary(programs ?? '', login, 'wal_keep_size = 64MB'));
    own = await server.client();
  });
  afterAll(async () => {
    await own.end();
    await close();
  });

  async function runFile(
    name: string,
    before = '',
    change = (statement: string) => statement,
    [host, port]: [string, number] = [own.host, server.port],
  ): Promise<string> {
    const options = ['-XAtq', '-v', 'ON_ERROR_STOP=1', '-h', host, '-p', String(port), '-U', 'shop'];
    const running = promisify(execFile)(`${programs}/psql`, [...options, '-v', 'closed=127.0.0.2']);
    running.child.stdin?.end(
      `${before};\n${change(programText(`start-script/repairs/${name}.sql`)).replace(/pgautofailover\.(?=node|event|formation)/g, '')}`,
    );
    return (await running).stdout.trim();
  }

  /** The primary was lost during an import. Its standbys had received 96 MB less, and have begun to replay that. */
  const duringImport = `set pgautofailover.promote_wal_log_threshold = 16777216;
    create temporary table node (nodeid, nodename, reportedstate, goalstate, reportedlsn, reporttime) as values
      (1, 'first', 'primary', 'draining', '0/9000000'::pg_lsn, now() - interval '9 s'),
      (2, 'second', 'report_lsn', 'report_lsn', '0/2000000', now()),
      (3, 'third', 'report_lsn', 'report_lsn', '0/2100000', now());
    alter table node add formationid text default 'default', add groupid int default 0, add reportedtli int default 4,
      add replicationquorum bool default true, add reportedpgisrunning bool default true;
    create temporary table event (eventid, nodeid, reportedstate, goalstate, reportedlsn) as values
      (1, 1, 'wait_primary', 'primary', '0/1000000'::pg_lsn), (2, 1, 'primary', 'primary', '0/1000000'),
      (3, 1, 'primary', 'primary', '0/9000000'), (4, 1, 'primary', 'draining', '0/9000000'),
      (5, 2, 'secondary', 'report_lsn', '0/3000000'), (6, 3, 'secondary', 'report_lsn', '0/2100000')`;
  const beforeElection = `delete from event where eventid > 3; update node set goalstate = 'primary' where nodeid = 1;
    update node set reportedstate = 'secondary', goalstate = 'secondary' where nodeid > 1`;

  test.each([
    ['in an election, by what they had received', '', '96 MB ahead of'],
    ['before the election', beforeElection, '111 MB ahead of'],
    ['with two nodes', `${beforeElection}; delete from node where nodeid = 3`, '112 MB ahead of'],
    [
      'if the primary went on without its monitor',
      "update node set reportedlsn = '0/1000000' where nodeid = 1",
      '32 MB behind',
    ],
  ])('the lag of synchronous standbys is disregarded %s', async (_, change, words) => {
    expect(await runFile('disregard-lag', `${duringImport}; ${change}`)).toContain(`last LSN is ${words} the standbys`);
  });

  test.each([
    ['the primary reports', 'update node set reporttime = now()'],
    ['the lag is within the limit', "update node set reportedlsn = '0/4000000' where nodeid = 1"],
    ['the primary committed alone', "update node set reportedstate = 'wait_primary' where nodeid = 1"],
    ['it was told to commit alone', "update event set goalstate = 'wait_primary' where eventid = 3"],
    [
      'the standbys lack what it wrote before commits waited',
      "update event set reportedlsn = '0/5000000' where eventid = 2",
    ],
    ['the events were deleted', 'delete from event where eventid = 1'],
    ['the standbys are asynchronous', 'update node set replicationquorum = false'],
    ['a standby is silent', "update node set reporttime = now() - interval '1 min' where nodeid = 3"],
    ['a standby is in maintenance', "update node set reportedstate = 'maintenance' where nodeid = 3"],
    ['a standby is on another timeline', 'update node set reportedtli = 3 where nodeid = 3'],
  ])('the limit on lag stays if %s', async (_, change) => {
    expect(await runFile('disregard-lag', `${duringImport}; ${change}`)).toBe('');
  });

  /** `second` still replays, and its last record begins at 0/500. `third` has reported the end of that record. */
  const duringReplay = `create temporary table formation (formationid, number_sync_standbys) as values ('default', 1);
    create temporary table node (formationid, groupid, nodeid, nodename, reportedstate, reportedtli, reportedlsn, replicationquorum) as values
      ('default', 0, 2, 'second', 'secondary', 4, '0/400'::pg_lsn, true), ('default', 0, 3, 'third', 'report_lsn', 4, '0/528', true)
    \\set formation default \\set me second \\set timeline 4 \\set last 0/500 \\g`;
  const lacksRecord = "update node set reportedlsn = '0/500'";

  test.each([
    ['another candidate has its last record', '', 't'],
    ['it is asynchronous', `${lacksRecord}; update node set replicationquorum = false where nodeid = 2`, 't'],
    ['the other candidate lacks its last record', lacksRecord, 'f'],
    ['the other standby has not reported yet', "update node set reportedstate = 'secondary'", 'f'],
    ['the other candidate is on another timeline', 'update node set reportedtli = 3', 'f'],
    ['its last record is not known', "\\set last ''\n", 'f'],
    [
      'all standbys are asynchronous',
      `${lacksRecord}; update node set replicationquorum = false; update formation set number_sync_standbys = 0`,
      'f',
    ],
  ])('an election skips the replay of a standby only when that is safe: if %s', async (_, change, answer) => {
    expect(await runFile('election-can-go-on', `${duringReplay}\n${change}`)).toBe(answer);
  });

  /** `first` has lost power while no standby was healthy, so it keeps its states. */
  const withoutPrimary = `create temporary table node (nodename, reportedstate, goalstate, reporttime) as values
      ('first', 'primary', 'primary', now() - interval '1 min'), ('second', 'secondary', 'report_lsn', now());
    alter table node add formationid text default 'default', add groupid int default 0, add health int default 1, add reportedpgisrunning bool default true
    \\set formation default \\set me second \\g`;

  test.each([
    ['the primary is lost', '', 'f'],
    [
      'the winner is not promoted yet',
      "update node set goalstate = 'fast_forward', reporttime = now() where nodename = 'first'",
      'f',
    ],
    ['a primary reports', 'update node set reporttime = now()', 't'],
    ['the standby has another goal state', "update node set goalstate = 'dropped' where nodename = 'second'", 't'],
  ])('the monitor needs the report of a standby until the election is over: if %s', async (_, change, answer) => {
    expect(await runFile('election-is-over', `${withoutPrimary}\n${change}`)).toBe(answer);
  });

  test('only the lost slots of pg_autoctl are created again', async () => {
    const slots = async () =>
      (await own.query('select slot_name, wal_status from pg_replication_slots order by 1')).rows.map(Object.values);
    const create = (name: string) => own.query('select pg_create_physical_replication_slot($1, true)', [name]);
    await create('other');
    await create('pgautofailover_standby_2');
    await own.query('alter system set max_slot_wal_keep_size = 0');
    await own.query('select pg_reload_conf()');
    for (let file = 0; file < 70; file++)
      await own.query("select pg_logical_emit_message(false, 'test', ''), pg_switch_wal()");
    await own.query('checkpoint');
    await create('pgautofailover_standby_3');
    expect(await runFile('renew-lost-slots')).toBe('pgautofailover_standby_2');
    expect(await slots()).toEqual([
      ['other', 'lost'],
      ['pgautofailover_standby_2', 'reserved'],
      ['pgautofailover_standby_3', 'reserved'],
    ]);
    await own.query('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
    await own.query('alter system reset max_slot_wal_keep_size');
    await own.query('select pg_reload_conf()');
  });

  /** A disk of 20,000 MB. The views stand for the slots, which are `behind` MB behind, and for a pg_wal of 1,000 MB. */
  async function slotLimit(slots: string, {freeMb = 10_000, names = 'ANY 1 (a, b)', mayRaise = true} = {}) {
    const rows = [...slots.matchAll(/(\w+) (\d+)/g)].map(
      ([, state, behind]) =>
        `('${state === 'logical' ? state : 'pgautofailover'}', ${state !== 'away'}, 'FF/0'::pg_lsn - ${behind} * 1048576::numeric)`,
    );
    const setup = `create temporary view pg_replication_slots (slot_name, active, restart_lsn) as values ${rows.join()};
      \\set configured 64MB \\set may_raise ${mayRaise} \\set free_kb ${freeMb * 1024} \\set used_kb ${(20_000 - freeMb) * 1024}\n`;
    return runFile('slot-limit', setup, statement =>
      statement
        .replace('pg_current_wal_lsn()', "'FF/0'::pg_lsn")
        .replace('pg_ls_waldir()', '(select 1048576000 as size) wal')
        .replace("current_setting('synchronous_standby_names')", `'${names}'`),
    );
  }

  test.each([
    ['both standbys stream far behind', 'streams 900, streams 900', {}, '9000MB'],
    ['one is away, and the other one streams far behind', 'away 900, streams 500', {}, '9000MB'],
    ['both are away while commits wait', 'away 900, away 900', {}, '9000MB'],
    ['one is away within the limit', 'away 60, streams 0', {}, '9000MB'],
    ['one is away past the limit', 'away 70, streams 0', {}, '64MB'],
    ['the slot of another program is past the limit', 'logical 70, streams 0', {}, '64MB'],
    ['the only standby is away, and commits do not wait', 'away 70', {names: ''}, '64MB'],
    ['the disk is about to fill', 'streams 900, streams 900', {freeMb: 1000}, '64MB'],
    ['the automatic repairs are off', 'streams 900', {mayRaise: false}, '64MB'],
  ])('max_slot_wal_keep_size is raised or restored if %s', async (_, slots, options, limit) => {
    expect(await slotLimit(slots, options)).toBe(limit);
  });

  test('a standby that crashes after the wait for its replay opens at the end of its WAL', async () => {
    const pair = await startPrimary(programs ?? '', login, 'wal_keep_size = 64MB\nbgwriter_lru_maxpages = 0');
    onTestFinished(pair.close);
    const standby = await pair.primary.standby();
    const [writer, reader] = [await pair.primary.client(), await standby.client()];
    const value = async (sql: string) => Object.values((await reader.query(sql)).rows[0])[0];
    await writer.query('create table late as select 1');
    await expect.poll(() => value("select to_regclass('late')::text")).toBe('late');
    await pair.primary.kill();
    const isDurable = 'select min_recovery_end_lsn = pg_last_wal_replay_lsn() from pg_control_recovery()';
    const state = (mustReport: boolean) =>
      runFile('replay-state', `\\set must_report ${mustReport}\n`, undefined, [reader.host, standby.port]);
    await expect.poll(() => state(false)).toBe('ended');
    expect(await value(isDurable)).toBe(false);
    await expect.poll(() => state(true)).toBe('ended');
    expect(await value(isDurable)).toBe(true);
    await Promise.all([writer.end(), reader.end()]);
  });

  test('an isolated primary refuses the retry of an unreplicated row, until a standby has that row', async () => {
    await own.query('create table orders (id int primary key)');
    const standby = await server.standby();
    const startStandby = await standby.stop();
    await own.query("alter system set synchronous_standby_names = '*'");
    await own.query('select pg_reload_conf()');
    const value = async (sql: string) => Object.values((await own.query(sql)).rows[0])[0];
    await expect.poll(() => value('show synchronous_standby_names')).toBe('*');
    async function save(): Promise<string> {
      const client = new pg.Client({...login, host: '127.0.0.1', port: server.port, ssl: {rejectUnauthorized: false}});
      await client.on('error', () => undefined).connect();
      const insert = client.query('insert into orders values (1) on conflict do nothing');
      return insert
        .then(
          () => 'saved',
          ({code = 'closed'}) => code,
        )
        .finally(() => client.end());
    }
    const waiting = (event: string) =>
      value(`select count(*)::int from pg_stat_activity where wait_event = '${event}'`);
    const first = save();
    await expect.poll(() => waiting('SyncRep')).toBe(1);
    const second = save();
    await expect.poll(() => waiting('transactionid')).toBe(1);

    await runFile('close-to-clients');
    // The start script then restarts PostgreSQL with a fast shutdown.
    server = await (await server.stop())();
    own = await server.client();
    expect([await first, await second]).not.toContain('saved');
    expect(await runFile('reopen-to-clients')).toBe('');
    expect(await save()).toBe('25006');

    await startStandby();
    await expect.poll(() => runFile('reopen-to-clients')).toBe('reopened|t');
    await expect.poll(save).toBe('saved');
    expect(await value("select count(*)::int from pg_file_settings where name ~ 'isolated|read_only'")).toBe(0);
  });
});
