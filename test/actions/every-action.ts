import {afterAll, afterEach, beforeAll, beforeEach, expect, test} from 'vitest';
import type {ActionKind, Request} from '../../source/actions/action.ts';
import {containerRestart} from '../../source/actions/containers/container-restart.ts';
import {containerStart} from '../../source/actions/containers/container-start.ts';
import {containerStop} from '../../source/actions/containers/container-stop.ts';
import {maintenanceOff, maintenanceOn} from '../../source/actions/maintenance/maintenance.ts';
import {outageBegin} from '../../source/actions/maintenance/outage.ts';
import {outageEnd} from '../../source/actions/maintenance/outage-end.ts';
import {reload} from '../../source/actions/maintenance/reload.ts';
import {restart} from '../../source/actions/maintenance/restart.ts';
import {restartAutoctl} from '../../source/actions/maintenance/restart-autoctl.ts';
import {drop} from '../../source/actions/members/drop.ts';
import {reclone} from '../../source/actions/members/reclone.ts';
import {rejoin} from '../../source/actions/members/rejoin.ts';
import {failover} from '../../source/actions/primary/failover.ts';
import {finishElection} from '../../source/actions/primary/finish-election.ts';
import {promotion} from '../../source/actions/primary/promotion.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {coldStart} from '../../source/actions/procedures/cold-start.ts';
import {coldStop} from '../../source/actions/procedures/cold-stop.ts';
import {rollingRestart} from '../../source/actions/procedures/rolling-restart.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {cancel, cancelLike, terminate, terminateIdle, terminateLike} from '../../source/actions/sessions/signal.ts';
import {setPriority} from '../../source/actions/settings/set-priority.ts';
import {setQuorum} from '../../source/actions/settings/set-quorum.ts';
import {setSyncStandbys} from '../../source/actions/settings/set-sync-standbys.ts';
import {silence} from '../../source/actions/silence.ts';
import {holdRestartScript} from '../../source/docker/pg-autoctl/keeper-process.ts';
import {primaryOf, witness} from '../lab/clients/witness.ts';
import {isSettled} from '../lab/cluster.ts';
import {expectToSettle} from '../lab/expect-to-settle.ts';
import {inNode, whileStuck} from '../lab/faults/stale-timeline.ts';
import type {Lab, LabServer} from '../lab/lab.ts';
import {openShop} from '../lab/truth/shop.ts';
import {waitUntil} from '../lab/wait.ts';
import {pictures} from '../robot/driver/robot.ts';
import {type Hands, openHands} from './hands.ts';

const minutes = 60_000;
const timeout = 15 * minutes;

/**
 * Runs every action of the registry once on a real cluster, by the console's keys. Each test looks at the effect without pgaf, and
 * at the containers that Docker touched. The last test compares the audit log with the registry, so a new action fails until it is run here.
 */
export function runsEveryAction(lab: Lab): void {
  let hands: Hands;
  let primary: LabServer;
  let standby: LabServer;

  beforeAll(async () => {
    await lab.restore();
    hands = await openHands(lab);
    // The dialog of a re-clone needs more than 35 rows.
    hands.keys.robot.resize(120, 50);
  }, timeout);
  beforeEach(async () => {
    primary = await primaryOf(lab);
    [standby = primary] = lab.nodes.filter(({name}) => name !== primary.name);
  }, timeout);
  afterEach(async ({task}) => {
    if (task.result?.state === 'fail') console.error(pictures());
    await expectToSettle(lab);
  }, timeout);
  afterAll(() => hands.close());

  const done = (kind: ActionKind, request: Request = {}) => hands.keys.done(kind, request);
  const settled = () => lab.waitFor(rows => isSettled(rows, lab.nodes.length), 3 * minutes);
  const rowOf = async ({name}: LabServer) => (await lab.showState()).find(({nodename}) => nodename === name);
  const ask = (node: LabServer, sql: string) => inNode(lab, node, `psql -XAt -d postgres -c "${sql}"`);
  const startOf = (node: LabServer) => ask(node, 'select pg_postmaster_start_time()');
  const isRunning = async ({host, container}: LabServer) =>
    (await lab.exec(host, ['docker', 'inspect', '--format', '{{.State.Running}}', container])).stdout === 'true\n';

  /** Does the work under an application that writes. No acknowledged row may be lost, and Docker may touch only these containers. */
  async function touching(servers: readonly LabServer[], work: () => Promise<void>): Promise<void> {
    const {touched, lostRows} = await witness(lab, work);
    expect(new Set(touched)).toEqual(new Set(servers.map(({host, container}) => `${host}/${container}`)));
    expect(lostRows).toBe(0);
  }

  test('`set` changes and reverts the settings, and `reload` rereads the files', {timeout}, () =>
    touching([], async () => {
      const node = standby.name;
      await done(setPriority, {node, value: '90'});
      await done(setSyncStandbys, {value: '0'});
      await done(setQuorum, {node, value: 'off'});
      expect(await rowOf(standby)).toMatchObject({candidate_priority: 90, replication_quorum: false});
      await done(setQuorum, {node, value: 'on'});
      await done(setSyncStandbys, {value: '1'});
      await done(setPriority, {node, value: '50'});
      const loaded = await ask(standby, 'select pg_conf_load_time()');
      await done(reload, {node});
      expect(await ask(standby, 'select pg_conf_load_time()')).not.toBe(loaded);
    }),
  );

  test('a switchover, a promotion and a failover each move the primary', {timeout}, () =>
    touching([], async () => {
      const first = primary.name;
      await done(switchover);
      await settled();
      expect((await primaryOf(lab)).name).not.toBe(first);
      await done(promotion, {node: first});
      await settled();
      expect((await primaryOf(lab)).name).toBe(first);
      await done(failover);
      await settled();
      expect((await primaryOf(lab)).name).not.toBe(first);
    }),
  );

  test('a standby goes through maintenance, a restart of PostgreSQL and a planned outage', {timeout}, () =>
    touching([], async () => {
      const node = standby.name;
      await done(maintenanceOn, {node});
      expect(await rowOf(standby)).toMatchObject({current_group_state: 'maintenance'});
      await done(maintenanceOff, {node});
      await settled();
      const started = await startOf(standby);
      await done(restart, {node});
      expect(await startOf(standby)).not.toBe(started);
      await settled();
      await done(outageBegin, {node});
      expect(await rowOf(standby)).toMatchObject({replication_quorum: false});
      await done(outageEnd, {node});
      expect(await rowOf(standby)).toMatchObject({replication_quorum: true});
    }),
  );

  test('the container of a standby is stopped, started and restarted, and then its pg_autoctl', {timeout}, () =>
    touching([standby], async () => {
      const node = standby.name;
      await done(containerStop, {node});
      expect(await isRunning(standby)).toBe(false);
      await done(containerStart, {node});
      await settled();
      const first = await startOf(standby);
      await done(containerRestart, {node});
      await settled();
      const second = await startOf(standby);
      expect(second).not.toBe(first);
      // The health check restarts the same service once after the start of the container.
      await inNode(lab, standby, holdRestartScript);
      const pid = () => inNode(lab, standby, 'pgrep -f "pg_autoctl: node activ[e]"').catch(() => undefined);
      const keeper = () => waitUntil('the service node-active runs', 2 * minutes, pid);
      const before = await keeper();
      await done(restartAutoctl, {node});
      expect(await keeper()).not.toBe(before);
      expect(await startOf(standby)).toBe(second);
    }),
  );

  test('`cancel` ends statements in two ways, and `terminate` ends sessions in three', {timeout}, async () => {
    const shop = await openShop(lab, primary);
    try {
      for (const kind of [cancel, cancelLike, terminate, terminateLike, terminateIdle]) {
        const isCancel = kind === cancel || kind === cancelLike;
        const session = await shop.open();
        const {rows} = await session.query('select pg_backend_pid() as pid');
        const errorOf = (sql: string) => session.query(sql).then(() => 'no error', String);
        const slept = isCancel ? errorOf('select pg_sleep(600)') : undefined;
        await done(kind, {node: primary.name, value: kind === terminateIdle ? '0' : String(rows[0].pid)});
        expect(await (slept ?? errorOf('select 1')), kind.id).toMatch(isCancel ? /canceling/ : /connection/);
      }
    } finally {
      await shop.closeAll();
      await shop.remove();
    }
  });

  test('`finish-election` ends a stuck election', {timeout}, async () => {
    const testimony = await whileStuck(lab, async winner => {
      await done(finishElection, {node: winner.name});
      expect(await primaryOf(lab)).toEqual(winner);
    });
    expect(testimony).toMatchObject({touched: [], lostRows: 0});
  });

  test('`drop`, `rejoin` and `reclone` work on a standby', {timeout}, () =>
    touching([standby], async () => {
      const node = standby.name;
      const policy = ['docker', 'inspect', '--format', '{{.HostConfig.RestartPolicy.Name}}', standby.container];
      const syncStandbys = () => lab.monitorQuery('select number_sync_standbys from pgautofailover.formation');
      const before = await syncStandbys();
      await done(drop, {node});
      expect(await rowOf(standby)).toBeUndefined();
      expect((await lab.exec(standby.host, policy)).stdout).toBe('no\n');
      await done(rejoin, {node});
      await settled();
      expect((await lab.exec(standby.host, policy)).stdout).toBe('unless-stopped\n');
      expect(await syncStandbys()).toEqual(before);
      await inNode(lab, standby, 'touch "$PGDATA/of-the-old-copy"');
      await done(reclone, {node});
      await settled();
      expect(await inNode(lab, standby, 'ls "$PGDATA"')).not.toContain('of-the-old-copy');
    }),
  );

  test('a rolling restart starts every node again', {timeout}, () =>
    touching(lab.nodes, async () => {
      await done(rollingRestart);
      await settled();
    }),
  );

  test('a cold stop and a cold start keep the primary', {timeout}, () =>
    touching([...lab.nodes, lab.monitor], async () => {
      await done(coldStop);
      expect(await Promise.all([...lab.nodes, lab.monitor].map(isRunning))).not.toContain(true);
      await done(coldStart);
      await settled();
      expect(await primaryOf(lab)).toEqual(primary);
    }),
  );

  test('a silence and its end are stored on every node', {timeout}, () =>
    touching([], async () => {
      const ends = () =>
        Promise.all(lab.nodes.map(async node => JSON.parse(await ask(node, 'show pgaf.silence')).until > Date.now()));
      await done(silence, {value: '2h'});
      await expect.poll(ends).toEqual(lab.nodes.map(() => true));
      await done(silence, {value: 'off'});
      await expect.poll(ends).toEqual(lab.nodes.map(() => false));
    }),
  );

  // This lab has no pool, and has the election guard. router/router.lab.test.ts and lab/foreign.lab.test.ts run those two actions.
  test('the audit log has every other action of the registry as done', () => {
    const elsewhere = ['renew-pools', 'install-guard'];
    expect(hands.recordedAsDone()).toEqual(new Set(actionKinds.flatMap(({id}) => (elsewhere.includes(id) ? [] : id))));
  });
}
