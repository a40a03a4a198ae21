import {existsSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {withNodesLocked} from '../../../source/actions/commands.ts';
import {freePrimaryStatement} from '../../../source/monitor/free-primary.ts';
import {serverPrograms, startPrimary} from '../../connect/postgres-pair.ts';

const programs = serverPrograms() ?? '';
const hasExtension = existsSync(`${programs}/../lib/pgautofailover.so`);

test.skipIf(!hasExtension)(
  'the real monitor sends a primary that is stuck in apply_settings to wait_primary',
  async () => {
    const login = {user: 'autoctl', password: 'x', database: 'pg_auto_failover'};
    const {primary: monitor, close} = await startPrimary(
      programs,
      login,
      "shared_preload_libraries = 'pgautofailover'",
    );
    onTestFinished(close);
    const client = await monitor.client();
    onTestFinished(() => client.end());
    // The nodes have the monitor's own address, so its health checks succeed and go nowhere else.
    await client.query(`create extension pgautofailover cascade;
    alter table pgautofailover.node drop constraint node_nodehost_nodeport_key;
    insert into pgautofailover.node (nodeid, groupid, nodename, nodehost, nodeport, sysidentifier, goalstate, reportedstate)
    select id, 0, 'n' || id, '127.0.0.1', ${monitor.port}, 1, state, state
      from unnest('{wait_primary,maintenance,maintenance}'::pgautofailover.replication_state[]) with ordinality as t (state, id);
    update pgautofailover.formation set number_sync_standbys = 0`);
    const setTo = (standbys: number) =>
      client.query("select pgautofailover.set_formation_number_sync_standbys('default', $1)", [standbys]);
    async function goalAfter(reported: string) {
      const report =
        "select assigned_group_state from pgautofailover.node_active('default', 1, 0, $1, true, 1, '0/1000', '')";
      return (await client.query(report, [reported])).rows[0].assigned_group_state;
    }

    await setTo(1);
    expect(await goalAfter('apply_settings')).toBe('primary');
    await expect(setTo(0)).rejects.toThrow('cannot set number_sync_standbys');
    expect(await goalAfter('apply_settings')).toBe('primary');
    await client.query(withNodesLocked(freePrimaryStatement('default', {name: 'n1', candidatePriority: 100})));
    expect(await goalAfter('apply_settings')).toBe('wait_primary');
    expect(await goalAfter('wait_primary')).toBe('wait_primary');
    await expect(setTo(0)).resolves.toMatchObject({rowCount: 1});
  },
);
