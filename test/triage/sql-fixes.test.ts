import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import pg from 'pg';
import {afterAll, beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {gatherEvidence} from '../../source/cluster/analysis/evidence.ts';
import type {ClientsReading} from '../../source/cluster/application/clients-reading.ts';
import {assess} from '../../source/cluster/assess.ts';
import {finishFix} from '../../source/cluster/fixes/finished-fix.ts';
import type {FixStep} from '../../source/cluster/fixes/fix.ts';
import {monitorPsqlCommand} from '../../source/cluster/fixes/psql-command.ts';
import {dropSlot, indexForeignKey, promoteServer, rollBackPrepared} from '../../source/cluster/fixes/sql-fixes.ts';
import {reopen} from '../../source/cluster/setup/login-flaws.ts';
import type {HostSnapshot} from '../../source/cluster/snapshot.ts';
import {asTypedInShell} from '../../source/commands/io/shell-words.ts';
import {commandLines} from '../../source/screens/triage/brief-parts.ts';
import {safeLine} from '../../source/text/safe-line.ts';
import {message} from '../cluster/example-clients.ts';
import {cluster, host, now, primaryReading, sample, standbyReading} from '../cluster/example-cluster.ts';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {setupReading} from '../snapshots/setup.ts';
import {type IncidentServer, patience, startIncidentServer} from './incident-server.ts';
import {oddNames} from './odd-names.ts';
import {screenText} from './screen-text.ts';

const programs = serverPrograms();
const [node] = gatherEvidence(cluster(), now).nodes;
if (node === undefined) throw new Error('the example has no node');

/** The commands of the worst finding of a primary. */
function stepsFor(clients: Partial<ClientsReading>, more: Partial<HostSnapshot> = {}): readonly FixStep[] {
  const seldom = sample({setupStamp: '', clients: {only: {}, ...clients}});
  return assess(cluster({hosts: [host(1, {seldom, ...more}), host(2), host(3)]}), now).findings[0]?.moves ?? [];
}

/** A command after all that happens to it on its way to a terminal. */
function shown(step: FixStep | undefined): string {
  const [move] = finishFix(step === undefined ? '' : [step]).moves ?? [];
  const line = move?.kind === 'command' ? move.line : 'false';
  expect(line).toContain('set lock_timeout');
  return commandLines(asTypedInShell(line), 70).map(safeLine).join('\n         ');
}

describe.skipIf(programs === undefined)('an SQL fix on a real server', async () => {
  let server: IncidentServer;
  beforeAll(async () => {
    server = await startIncidentServer(programs ?? '');
  });
  afterAll(() => server.close());

  function runTwice(step: FixStep | undefined, port?: number): void {
    const command = shown(step);
    expect([server.type(command, port), server.type(command, port)], command).toMatchObject([{status: 0}, {status: 0}]);
  }

  const sequenceSteps = (database: string, name: string, table: string, column: string) => {
    const sequences = [{database, name, total: 2e9, left: 1e8, narrow: {table, column}}];
    return stepsFor({}, {nodeSetup: sample(setupReading(0, {server: null, sequences}))});
  };

  test.each(await oddNames(2, ['\n', '://']))('from the catalogs works twice with the name %j', async name => {
    const odd = pg.escapeIdentifier(name);
    const {admin, answer} = server;
    await admin.query(`create role ${odd} nologin valid until '2000-01-01' connection limit 0`);
    await admin.query(`create database ${odd} owner ${odd} allow_connections false connection limit 0`);
    await admin.query(`revoke connect on database ${odd} from public, ${odd};
      alter role ${odd} in database ${odd} set default_transaction_read_only = on`);
    const only = {role: name, database: name};
    for (const why of ['no-connect', 'closed'] as const) runTwice(reopen(node, {...only, why}));
    for (const [kind, logged, who] of [
      ['no-login', 'no-login', {role: name}],
      ['expired', 'password', {role: name}],
      ['limit', 'limit', {role: name}],
      ['limit', 'limit', {database: name}],
      ['read-only', 'read-only', only],
    ] as const)
      runTwice(stepsFor({only, barriers: [{kind, ...who}], messages: [message(logged, 'refused', who)]})[0]);
    const client = await server.session('web', name, name);
    await client.query(
      `create table ${odd} (${odd} serial primary key); create table child (${odd} int references ${odd})`,
    );
    expect(await answer('select rolvaliduntil > now() from pg_roles where rolname = current_user', client)).toBe(true);

    const [table, column] = [await answer(`select ${pg.escapeLiteral(odd)}::regclass::text`, client), odd];
    const sequence = await answer("select oid::regclass::text from pg_class where relkind = 'S'", client);
    runTwice(sequenceSteps(name, `${sequence}`, `${table}`, column)[0]);
    await client.query(`alter sequence ${sequence} restart 3000000000; insert into ${odd} default values`);

    const look = server.inspect({kind: 'table', name: odd, database: name});
    runTwice(look?.kind === 'table' && look.unindexed ? indexForeignKey(node, look.unindexed, name) : undefined);
    expect(
      await answer("select array_agg(indisvalid) from pg_index where indrelid = 'child'::regclass", client),
    ).toEqual([true]);

    await client.query(`begin; insert into child values (null); prepare transaction ${pg.escapeLiteral(name)}`);
    runTwice(rollBackPrepared(node, name, name));
    expect(await answer('select count(*)::int from pg_prepared_xacts')).toBe(0);

    await (await server.session('psql', 'admin', name)).query(
      "select pg_create_logical_replication_slot('feed', 'pgoutput')",
    );
    runTwice(dropSlot(node, 'feed', name));
    expect(await answer('select count(*)::int from pg_replication_slots')).toBe(0);
  });

  test.each(await oddNames(5))('from the log works twice with the name %j', async name => {
    const odd = pg.escapeIdentifier(name);
    const web = await server.session('web');
    await web.query(`create schema ${odd}; set search_path = ${odd}; set enable_seqscan = off;
      create table t (${odd} serial constraint ${odd} primary key); insert into t select generate_series(1, 900)`);
    const insert = () => web.query('insert into t default values');
    server.paste(screenText(await server.withErrors(insert), now));
    await insert();

    // The server has never read the pages of an index that it has just built.
    await web.query(`alter table t drop constraint ${odd}; create index ${odd} on t (${odd})`);
    const file = await server.answer(`select pg_relation_filepath(${pg.escapeLiteral(odd)})`, web);
    writeFileSync(join(server.primary.data, `${file}`), Buffer.alloc(16_384));
    server.paste(screenText(await server.withErrors(insert), now));
    await insert();
  });

  test('never moves a sequence back', async () => {
    const web = await server.session('web');
    await web.query('create table keys (id serial primary key); insert into keys select generate_series(1, 900)');
    const screen = screenText(await server.withErrors(() => web.query('insert into keys default values')), now);
    server.paste(screen);
    const issued = Number(await server.answer("select max(nextval('keys_id_seq')) from generate_series(1, 50)"));
    server.paste(screen);
    expect(Number(await server.answer("select nextval('keys_id_seq')"))).toBeGreaterThan(issued);
  });

  test('gives up behind an open transaction, and then changes nothing', async () => {
    const web = await server.session('web');
    await web.query('create table busy (id serial)');
    await web.query('begin; table busy');
    const [step] = sequenceSteps('shop', 'busy_id_seq', 'busy', 'id');
    expect(server.type(shown(step))).toMatchObject({status: 1, stderr: expect.stringContaining('lock timeout')});
    expect(await server.answer("select data_type::text from pg_sequences where sequencename = 'busy_id_seq'")).toBe(
      'integer',
    );
  });

  test('replaces the invalid index of a build that has failed', async () => {
    const web = await server.session('web');
    await web.query(`create table parent (id int primary key); create table child (id int references parent);
      insert into parent values (1); insert into child values (1), (1)`);
    await expect(web.query('create unique index concurrently child_id_idx on child (id)')).rejects.toThrow();
    const look = server.inspect({kind: 'table', name: 'parent', database: 'shop'});
    runTwice(look?.kind === 'table' && look.unindexed ? indexForeignKey(node, look.unindexed, 'shop') : undefined);
    expect(
      await server.answer("select array_agg(indisvalid) from pg_index where indrelid = 'child'::regclass"),
    ).toEqual([true]);
  });

  test('calls no function of the application', async () => {
    await (await server.session('web')).query(
      "create function pg_drop_replication_slot(text) returns void language plpgsql as $$ begin raise 'called'; end $$",
    );
    await server.admin.query("select pg_create_logical_replication_slot('own', 'pgoutput')");
    runTwice(dropSlot(node, 'own', 'shop'));
    expect(await server.answer('select count(*)::int from pg_replication_slots')).toBe(0);
  });

  test('vacuums past a locked table', async () => {
    const web = await server.session('web');
    await web.query('create table locked ()');
    await web.query('begin; lock locked');
    const counter = {kind: 'transaction', database: 'shop', age: 2e9, left: -5, lately: {used: 0, seconds: 9}} as const;
    runTwice(stepsFor({counters: [counter]})[0]);
    expect(
      await server.answer("select last_vacuum is not null from pg_stat_all_tables where relname = 'pg_class'"),
    ).toBe(true);
  });

  test('opens a server that is read-only', async () => {
    const isReadOnly = (value: string) =>
      vi.waitFor(async () => expect(await server.answer('show default_transaction_read_only')).toBe(value), patience);
    await server.admin.query('alter system set default_transaction_read_only = on');
    await server.admin.query('select pg_reload_conf()');
    await isReadOnly('on');
    runTwice(stepsFor({}, {postgres: sample(primaryReading({readOnly: true}))})[0]);
    await isReadOnly('off');
  });

  test('sets synchronous_standby_names again', async () => {
    onTestFinished(async () => {
      await server.admin.query('alter system reset synchronous_standby_names');
      await server.admin.query('select pg_reload_conf()');
    });
    runTwice(stepsFor({}, {postgres: sample(primaryReading({synchronousStandbyNames: ''}))})[0]);
    await vi.waitFor(
      async () => expect(await server.answer('show synchronous_standby_names')).toMatch(/^ANY 1/),
      patience,
    );
  });

  test('resumes the replay of a standby, and promotes it', async () => {
    const standby = await server.primary.standby();
    const client = await standby.client();
    onTestFinished(() => client.end());
    await client.query('select pg_wal_replay_pause()');
    const paused = host(2, {
      postgres: sample(standbyReading({replayPaused: true})),
      seldom: sample({setupStamp: '', clients: {only: {}, recoveryTarget: 'none'}}),
    });
    runTwice(assess(cluster({hosts: [host(1), paused, host(3)]}), now).findings[0]?.moves?.[0], standby.port);
    expect(await server.answer('select pg_is_wal_replay_paused()', client)).toBe(false);
    runTwice(promoteServer(node), standby.port);
    expect(await server.answer('select pg_is_in_recovery()', client)).toBe(false);
  });

  test('runs ALTER SYSTEM on the monitor', async () => {
    const snapshot = cluster({hosts: [host(3, {monitor: {container: 'pg_monitor', port: server.primary.port}})]});
    runTwice(monitorPsqlCommand(snapshot, "alter system set work_mem = '5MB'", 'now'));
    expect(await server.answer("select setting from pg_file_settings where name = 'work_mem'")).toBe('5MB');
  });
});
