import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import type {ActionKind, Situation} from '../../../source/actions/action.ts';
import {drop} from '../../../source/actions/members/drop.ts';
import {failover} from '../../../source/actions/primary/failover.ts';
import {finishElection} from '../../../source/actions/primary/finish-election.ts';
import {monitorTimeline} from '../../../source/triage/timeline/monitor-facts.ts';
import {monitorPrograms, type RealMonitor, startMonitor} from '../../monitor/real-monitor.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {situationOf} from '../situation.ts';

describe.skipIf(monitorPrograms === undefined)("pgaf's statements on the real extension", {timeout: 60_000}, () => {
  let monitor: RealMonitor;
  beforeAll(async () => {
    monitor = await startMonitor();
  }, 120_000);
  afterAll(() => monitor.close());

  const sql = (text: string) => monitor.client.query(text);
  /** Changes rows unseen by the guard, in place of time that passes. */
  const stage = (text: string) => sql(`set local session_replication_role = replica; ${text}`);
  const goals = async () => (await monitor.read()).reading.nodes.map(({assignedState}) => assignedState);
  const age = "reporttime = reporttime - interval '2 s', walreporttime = walreporttime - interval '2 s'";

  /** Each of these nodes reports its goal state a few times. The health checks succeed. */
  async function report(ids: readonly number[], rounds = 6): Promise<void> {
    for (let round = 0; round < rounds; round++)
      for (const id of ids) {
        await stage(
          `update pgautofailover.node set ${age}, statechangetime = statechangetime - interval '2 s', health = 1, healthchecktime = now() where nodeid = ${id}`,
        );
        await sql(
          `select pgautofailover.node_active('default', nodeid, 0, goalstate, true, 1, '0/3000000', 'quorum') from pgautofailover.node where nodeid = ${id}`,
        ).catch(error => expect(String(error)).toContain('pgaf guard refuses'));
      }
  }

  async function create(count: number, isGuarded = true): Promise<void> {
    await sql(`delete from pgautofailover.node; delete from pgautofailover.event; drop schema if exists pgaf cascade;
      update pgautofailover.formation set number_sync_standbys = 0`);
    if (isGuarded) await monitor.install();
    const ids = Array.from({length: count}, (_, index) => index + 1);
    for (const id of ids) {
      await sql(
        `select pgautofailover.register_node('default', '127.0.0.1', ${id}, 'postgres', 'pg_node${id}', 7277694203142172922, ${id}, candidate_priority => ${60 - id})`,
      );
      await report(ids.slice(0, id), id === 1 ? 1 : 7);
    }
    expect(await goals()).toEqual(ids.map(id => (id === 1 ? 'primary' : 'secondary')));
  }

  const lose = (id: number) =>
    stage(`update pgautofailover.node set reporttime = now() - interval '5 min', health = 0 where nodeid = ${id}`);

  /** What pgaf sees when the newest event is 5 s old, which is when a stuck election counts as an outage. */
  async function look(): Promise<Situation> {
    const {reading, events} = await monitor.read();
    const value = {...reading, serverTime: reading.serverTime + 5000};
    const seen = snapshot({monitor: {value, at, source: 'monitor'}, events});
    return situationOf({...seen, hosts: seen.hosts.map(host => ({...host, postgres: undefined}))});
  }

  /** Runs the statements of an action that change the monitor, and returns what its dialog says. */
  async function perform(kind: ActionKind, node?: string): Promise<string> {
    const situation = await look();
    const action = kind.of(node === undefined ? {} : {node});
    expect(action.available(situation)).toEqual({available: true});
    const {steps, meaning} = action.plan(situation);
    for (const statement of steps.flatMap(({argv}) => argv?.at(-1) ?? []))
      if (statement.includes('LOCK TABLE')) await sql(statement);
    return meaning.join('\n');
  }

  async function withStandbyInMaintenance(): Promise<void> {
    await create(4);
    await sql('select pgautofailover.start_maintenance(4)');
    await report([1, 2, 3, 4]);
  }

  test('a standby in maintenance is announced, holds up the failover of four nodes, and finish-election passes', async () => {
    await withStandbyInMaintenance();
    expect((await look()).assessment.findings).toContainEqual(
      expect.objectContaining({code: 'next-failover-blocks', node: 'pg_node4'}),
    );
    await lose(1);
    expect((await look()).assessment.verdict.countdown).toBeUndefined();
    await report([2, 3, 4]);
    const {assessment, snapshot: seen} = await look();
    expect(assessment.verdict.level).toBe('down');
    expect(assessment.findings[0]).toMatchObject({
      code: 'R08',
      title: expect.stringContaining('pg_node4 may have the only copy of a commit'),
      remedy: expect.stringMatching(/:maintenance off pg_node4, which loses nothing.*:finish-election pg_node2$/),
    });
    expect(monitorTimeline(seen.events).filter(({text}) => text.includes('election guard'))).toHaveLength(1);
    expect(await perform(finishElection, 'pg_node2')).toContain('commits that only pg_node4 has are lost');
    await report([2, 3, 4]);
    expect((await goals())[1]).toBe('stop_replication');
    expect((await look()).assessment.findings.map(({code}) => code)).not.toContain('R08');
  });

  test('a primary that committed alone is awaited, and no standby is blamed for its old report', async () => {
    await create(2);
    await sql("select pgaf.set_standing(1, 'alone')");
    await lose(1);
    await report([2]);
    // A health check turns the refusal into an event.
    await sql('update pgautofailover.node set healthchecktime = now()');
    const situation = await look();
    const {findings, verdict} = situation.assessment;
    expect(verdict.summary).toContain('pg_node1 may have the only copy of a commit');
    expect(findings[0]?.evidence).toContainEqual(expect.stringContaining('rolls back the reports of pg_node2'));
    expect(findings.filter(({node, severity}) => node === 'pg_node2' && severity !== 'info')).toEqual([]);
    const checks = finishElection.of({node: 'pg_node2'}).preflight(situation);
    expect(checks.filter(({result}) => result !== 'pass')).toMatchObject([{id: 'decision', result: 'warn'}]);
    await perform(finishElection, 'pg_node2');
    await report([2], 1);
    expect((await goals())[1]).toBe('prepare_promotion');
  });

  test.each([true, false])('drop --force lets an election go on (guard: %s)', async isGuarded => {
    await create(3, isGuarded);
    await lose(1);
    await lose(3);
    await report([2]);
    expect((await perform(drop, 'pg_node3')).includes('overrules the election guard')).toBe(isGuarded);
    await report([2]);
    expect((await goals())[1]).toMatch(/prepare_promotion|stop_replication|wait_primary/);
    expect((await monitor.read()).events.filter(({description}) => description.includes('confirms'))).toEqual([]);
  });

  test('failover --force passes a standby in maintenance if the primary is silent', async () => {
    await withStandbyInMaintenance();
    await lose(1);
    expect(await perform(failover)).toContain('overrules the election guard');
    await report([2, 3, 4]);
    expect((await goals())[1]).toBe('stop_replication');
  });

  test.each([
    ['pg_node2', true, ['prepare_promotion', 'report_lsn']],
    ['pg_node3', true, ['report_lsn', 'prepare_promotion']],
    ['pg_node3', false, ['report_lsn', 'prepare_promotion']],
  ])('finish-election %s ends the fetch of pg_node2 (guard: %s)', async (name, isGuarded, expected) => {
    await create(3, isGuarded);
    await lose(1);
    await stage(`update pgautofailover.node set goalstate = 'draining' where nodeid = 1;
      update pgautofailover.node set reportedstate = 'report_lsn', goalstate = 'report_lsn' where nodeid > 1;
      update pgautofailover.node set goalstate = 'fast_forward' where nodeid = 2`);
    await perform(finishElection, name);
    expect((await goals()).slice(1)).toEqual(expected);
  });

  test('finish-election passes the lag and the guard at once', async () => {
    await withStandbyInMaintenance();
    await lose(1);
    await stage("update pgautofailover.node set reportedlsn = '0/9000000' where nodeid = 1");
    await stage(
      "update pgautofailover.node set reportedstate = 'report_lsn', goalstate = 'report_lsn' where nodeid in (2, 3)",
    );
    await stage("update pgautofailover.node set goalstate = 'draining' where nodeid = 1");
    await report([2, 3, 4]);
    expect(await perform(finishElection, 'pg_node2')).toContain('acknowledged commits can be lost');
    await report([2, 3, 4]);
    expect((await goals())[1]).toBe('stop_replication');
  });

  test("the guard allows R41's correction of a goal state, and the removal of all rows by a rollback", async () => {
    await create(2);
    await stage(
      "update pgautofailover.node set reportedstate = 'demote_timeout', goalstate = 'wait_primary' where nodeid = 1",
    );
    await sql("update pgautofailover.node set goalstate = 'primary' where nodeid = 1");
    expect(await goals()).toEqual(['primary', 'secondary']);
    await sql('delete from pgautofailover.node');
    expect(await goals()).toEqual([]);
  });
});
