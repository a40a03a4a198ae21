import {afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test} from 'vitest';
import {monitorPrograms, type RealMonitor, startMonitor} from './real-monitor.ts';

describe.skipIf(monitorPrograms === undefined)('the lease of a primary on the real extension', () => {
  let monitor: RealMonitor;
  const sql = (text: string) => monitor.client.query(text);
  const stage = (text: string) => sql(`set local session_replication_role = replica; ${text}`);
  async function waitFor(seconds: number): Promise<void> {
    await sql(`alter system set pgautofailover.primary_demote_timeout = '${seconds}s'`);
    await sql('select pg_reload_conf()');
    const shown = async () => (await monitor.read()).reading.settings.primaryDemoteTimeout;
    await expect.poll(shown).toBe(seconds * 1000);
  }

  beforeAll(async () => {
    monitor = await startMonitor();
    await monitor.install();
    await sql("alter system set pgautofailover.node_considered_unhealthy_timeout = '7s'");
  }, 120_000);
  afterAll(() => monitor.close());
  beforeEach(async () => {
    await waitFor(7);
    await stage(`delete from pgautofailover.node; delete from pgaf.lease; delete from pgaf.standing;
      insert into pgautofailover.node (nodeid, groupid, nodename, nodehost, nodeport, sysidentifier, goalstate, reportedstate, reportedrepstate, reportedlsn, health)
      select id, 0, 'n' || id, 'n' || id, 1, 1, state, state, 'quorum', '0/100', 1
        from unnest('{primary,secondary,secondary}'::pgautofailover.replication_state[]) with ordinality given (state, id)`);
  });

  async function renew(held: string | null = '0.5 s'): Promise<number | null> {
    await sql('set role autoctl_node');
    const renewal = monitor.client.query("select pgaf.renew_lease('default', 'n1', $1) as seconds", [held]);
    return (await renewal.finally(() => sql('reset role'))).rows[0].seconds;
  }
  const pass = (seconds: number) =>
    sql(
      `update pgaf.lease set held_since = held_since - interval '${seconds} s', ends_at = ends_at - interval '${seconds} s'`,
    );
  const set = (id: number, change: string) => stage(`update pgautofailover.node set ${change} where nodeid = ${id}`);
  const report = async (id: number, state: string, lsn = '0/100') =>
    (
      await sql(
        `select * from pgautofailover.node_active('default', ${id}, 0, '${state}', true, 1, '${lsn}', 'quorum')`,
      )
    ).rows[0].assigned_group_state;

  /** The goal state of a winner that reports its promotion at once. */
  async function promote(loser = 'join_secondary'): Promise<string> {
    await set(
      1,
      "goalstate = 'demote_timeout', statechangetime = now(), reporttime = now() - interval '1 min', health = 0",
    );
    await set(2, "goalstate = 'stop_replication', reportedstate = 'stop_replication'");
    await set(3, `goalstate = '${loser}', reportedstate = '${loser}'`);
    return report(2, 'stop_replication', '0/200');
  }

  test.each<[string, () => Promise<unknown>, string]>([
    ['it has ended', () => pass(9), 'wait_primary'],
    [
      'a standby has got WAL before it was overdue',
      () =>
        pass(2)
          .then(() => report(3, 'secondary', '0/180'))
          .then(() => pass(7)),
      'wait_primary',
    ],
    ['it has not ended', () => pass(7), 'stop_replication'],
    [
      'a standby has got WAL since it was overdue',
      () =>
        pass(4)
          .then(() => report(3, 'secondary', '0/180'))
          .then(() => pass(5)),
      'stop_replication',
    ],
    [
      'its process has died, and pg_autoctl went on reporting',
      () =>
        pass(4)
          .then(() => report(1, 'primary'))
          .then(() => pass(5)),
      'stop_replication',
    ],
    ['the primary has not confirmed it', () => renew(null).then(() => pass(9)), 'stop_replication'],
    ['the primary has confirmed it late', () => renew('3 s').then(() => pass(9)), 'stop_replication'],
    ['the primary has never asked for one', () => sql('delete from pgaf.lease'), 'stop_replication'],
  ])('if %s, the winner gets the goal state that fits', async (_, happen, goal) => {
    expect([await renew(null), await renew()]).toEqual([7, 7]);
    await happen();
    expect(await promote()).toBe(goal);
  });

  test('a node that may still follow the old primary keeps the long wait', async () => {
    expect([await renew(null), await renew()]).toEqual([7, 7]);
    await pass(9);
    expect(await promote('catchingup')).toBe('stop_replication');
  });

  test.each<[string, () => Promise<unknown>, number | null]>([
    ['in the state wait_primary', () => set(1, "goalstate = 'wait_primary'"), 0],
    ['without a standby', () => set(1, "reportedrepstate = 'unknown'"), 0],
    ['with a longer primary_demote_timeout', () => waitFor(12), 0],
    ['that is being replaced', () => set(1, "goalstate = 'draining'"), null],
  ])('a primary %s gets no lease', async (_, happen, answer) => {
    await happen();
    expect(await renew()).toBe(answer);
  });

  test('wake_nodes notifies a keeper that listens after a decision, and nobody at rest', async () => {
    const payloads: unknown[] = [];
    monitor.client.on('notification', ({payload}) => payloads.push(JSON.parse(payload ?? '')));
    await sql('listen state');
    const [keeper, holder] = [await monitor.server.client(), await monitor.server.client()];
    onTestFinished(async () => void (await Promise.all([keeper.end(), holder.end()])));
    const decide =
      "update pgautofailover.node set goalstate = 'report_lsn', statechangetime = now(), reporttime = now() where nodeid = 2";
    // The keeper begins to listen within the transaction, so the time of this test does not count.
    const wake = async (statement: string, listens: boolean) => {
      const isWaiting = "select exists (select from pg_locks where locktype = 'advisory' and not granted) as is_so";
      await holder.query('select pg_advisory_lock(1)');
      const call = sql(`do $$ begin set local session_replication_role = replica; ${statement};
        perform pg_advisory_xact_lock(1); call pgaf.wake_nodes(); end $$`);
      await expect.poll(async () => (await holder.query(isWaiting)).rows[0].is_so).toBe(true);
      await keeper.query(listens ? 'LISTEN "state"' : 'select 1');
      await holder.query('select pg_advisory_unlock(1)');
      await call;
    };
    await wake('null', true);
    await wake(decide, false);
    expect(payloads).toEqual([]);
    await wake(decide, true);
    await sql('unlisten state');
    expect(payloads).toMatchObject([{type: 'state', name: 'n2', goalState: 'report_lsn', health: 'good'}]);
  });
});
