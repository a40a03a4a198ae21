import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest';
import {guardRevision} from '../../source/monitor/election-guard.ts';
import {monitorPrograms, type RealMonitor, startMonitor} from './real-monitor.ts';

describe.skipIf(monitorPrograms === undefined)('the installation of the election guard on the real extension', () => {
  let monitor: RealMonitor;
  beforeAll(async () => {
    monitor = await startMonitor();
  });
  afterAll(() => monitor.close());
  beforeEach(() => monitor.client.query('drop schema if exists pgaf cascade'));

  const comment = (revision: number) => `comment on trigger pgaf_guard on pgautofailover.node is '${revision}'`;
  const disable = 'alter table pgautofailover.node disable trigger pgaf_guard';

  test.each([
    ['missing', 'drop schema pgaf cascade'],
    ['disabled', disable],
    ['outdated', comment(guardRevision - 1)],
    ['current', 'select'],
  ])('leaves a current guard where it was %s, also for the role of the nodes', async (state, change) => {
    await monitor.install();
    await monitor.client.query(change);
    expect(await monitor.guard()).toBe(state);
    await monitor.install();
    await monitor.client.query('set role autoctl_node');
    expect(await monitor.guard().finally(() => monitor.client.query('reset role'))).toBe('current');
  });

  test('enables the guard of a newer pgaf, and does not replace it', async () => {
    await monitor.install();
    await monitor.client.query(`${comment(guardRevision + 1)}; ${disable}`);
    await monitor.install();
    const {rows} = await monitor.client.query(
      "select obj_description(oid, 'pg_trigger') as revision, tgenabled from pg_trigger where tgname = 'pgaf_guard'",
    );
    expect(rows).toEqual([{revision: String(guardRevision + 1), tgenabled: 'O'}]);
  });

  test('creates nothing for the version 2.3 of the extension', async () => {
    const {version} = (await monitor.read()).reading;
    const setVersion = (to: string) =>
      monitor.client.query("update pg_extension set extversion = $1 where extname = 'pgautofailover'", [to]);
    await setVersion('2.3');
    await monitor.install();
    const state = await monitor.guard();
    await setVersion(version);
    expect([state, await monitor.guard()]).toEqual(['unsupported', 'missing']);
  });

  test('gives way to the nodes while a forgotten transaction holds the table, and then fails', {
    timeout: 60_000,
  }, async () => {
    const other = await monitor.server.client();
    await other.query('begin; select from pgautofailover.node');
    const refused = expect(monitor.install()).rejects.toThrow('lock timeout');
    const waiting = "select from pg_locks where not granted and relation = 'pgautofailover.node'::regclass";
    await expect.poll(async () => (await monitor.client.query(waiting)).rowCount, {timeout: 20_000}).toBe(1);
    expect(await monitor.guard()).toBe('missing');
    await refused.finally(() => other.end());
  });
});
