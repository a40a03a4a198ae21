import {rmSync, utimesSync, writeFileSync} from 'node:fs';
import {afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test} from 'vitest';
import {stagedContainer} from '../programs/staged-container.ts';
import {monitorPrograms, type RealMonitor, startMonitor} from './real-monitor.ts';

describe.skipIf(monitorPrograms === undefined)('a failover with a damaged standby, on the real extension', () => {
  let monitor: RealMonitor;
  beforeAll(async () => {
    monitor = await startMonitor();
  });
  afterAll(() => monitor.close());
  // The primary is lost, and both standbys have voted. The monitor prefers pg_node2.
  beforeEach(async () => {
    await monitor.client.query(`drop schema if exists pgaf cascade; delete from pgautofailover.node;
      update pgautofailover.formation set number_sync_standbys = 1;
      insert into pgautofailover.node (nodeid, groupid, nodename, nodehost, nodeport, sysidentifier, reportedstate, goalstate, candidatepriority,
        health, reportedlsn, reportedpgisrunning, reporttime, statechangetime)
      select id, 0, 'pg_node' || id, 'vm' || id, 5432, 1, reported::pgautofailover.replication_state, goal::pgautofailover.replication_state, priority,
        health, '0/1000', true, now() - age::interval, now() - interval '1 min'
      from (values (1, 'primary', 'draining', 50, 0, '1 h'), (2, 'report_lsn', 'report_lsn', 50, 1, '2 s'), (3, 'report_lsn', 'report_lsn', 40, 1, '2 s'))
        as given (id, reported, goal, priority, health, age)`);
    await monitor.install();
  });

  /** Runs the health check of pg_node2, whose own PostgreSQL is the monitor's server too. */
  function checkHealth(): void {
    const {write, program, check} = stagedContainer();
    write('data/standby.signal');
    const psql = `${monitorPrograms}/psql -h ${monitor.client.host} -p ${monitor.server.port} -d pg_auto_failover`;
    program(
      'psql',
      `case $1 in -p) shift 4; exec ${psql} -U docker "$@";; *) shift; exec ${psql} -U autoctl_node "$@";; esac`,
    );
    check();
  }

  async function winner(): Promise<string> {
    await monitor.client.query(
      "select pgautofailover.node_active('default', 3, 0, 'report_lsn', true, 1, reportedlsn) from pgautofailover.node where nodeid = 3",
    );
    const {rows} = await monitor.client.query(
      "select string_agg(nodename || ' ' || goalstate, ', ') as won from pgautofailover.node where pgaf.has_won(goalstate::text)",
    );
    return rows[0].won;
  }

  test("the monitor's choice stands while no node is damaged", async () => {
    checkHealth();
    expect(await winner()).toBe('pg_node2 prepare_promotion');
  });

  test.each([
    ['the sound standby wins', 'health = 1 where nodeid = 3', 'pg_node3 prepare_promotion'],
    [
      'a sound standby that is behind fetches the WAL',
      "reportedlsn = '0/800' where nodeid = 3",
      'pg_node3 fast_forward',
    ],
    [
      'the damaged standby wins if no other may',
      'candidatepriority = 0 where nodeid = 3',
      'pg_node2 prepare_promotion',
    ],
    [
      'the damaged standby wins if the sound one is unhealthy',
      'health = 0 where nodeid = 3',
      'pg_node2 prepare_promotion',
    ],
    ['the target of a switchover wins', 'candidatepriority = 151 where nodeid = 2', 'pg_node2 prepare_promotion'],
  ])('%s', async (_, change, expected) => {
    const [note, later] = [`${monitor.server.data}.damage`, Date.now() / 1000 + 2];
    writeFileSync(note, 'a page has a wrong checksum');
    onTestFinished(() => rmSync(note));
    // A note counts only if it is from a later second than the data.
    utimesSync(note, later, later);
    await monitor.client.query(`update pgautofailover.node set ${change}`);
    checkHealth();
    expect(await winner()).toBe(expected);
  });
});
