import {describe, expect, it} from 'vitest';
import type {Request, Situation} from '../../source/actions/action.ts';
import {
  isSecondary,
  locateServer,
  monitorOf,
  nodeNamed,
  primaryOf,
  streams,
} from '../../source/actions/checks/cluster-facts.ts';
import {actionKind, actionKinds} from '../../source/actions/registry.ts';
import type {ActionRun} from '../../source/actions/run/action-run.ts';
import type {World} from '../../source/simulator/model/world.ts';
import {accepted} from '../simulator/settled-world.ts';
import {clusterWithOperator} from './cluster-with-operator.ts';
import {outcomeOf, type TestOperator} from './operator.ts';

/** How an action ends: its outcome, and a part of its message. */
type Ending = [kind: string, request: Request, outcome: 'done' | 'refused', words: string];

const primary = {node: 'pg_node1'};
const standby = {node: 'pg_node2'};
const monitor = {node: 'pg_monitor'};

/** Each row runs on its own cluster, one action after the other. */
const endings: readonly (readonly Ending[])[] = [
  [
    ['switchover', {}, 'done', 'pg_node2 is the primary'],
    ['switchover', primary, 'done', 'pg_node1 is the primary'],
  ],
  [['promote', standby, 'done', 'pg_node2 is the primary']],
  [['failover', {}, 'done', 'pg_node2 is the primary']],
  [
    ['silence', {value: '2h'}, 'done', 'alerts are silenced until'],
    ['silence', {value: 'off'}, 'done', 'alerts are on'],
  ],
  [
    ['maintenance-on', primary, 'refused', 'its maintenance needs a failover'],
    [
      'maintenance-on',
      {...primary, options: ['allow-failover']},
      'done',
      'pg_node1 is in maintenance (:maintenance off',
    ],
    ['promote', primary, 'refused', 'pg_node2 has no standby that could take over'],
    ['container-stop', monitor, 'done', 'stopped'],
    ['container-start', monitor, 'done', 'the monitor answers'],
    ['maintenance-off', primary, 'done', 'pg_node1 is secondary'],
  ],
  [
    ['maintenance-on', standby, 'done', 'pg_node2 is in maintenance'],
    ['container-restart', standby, 'done', 'pg_node2 is in maintenance'],
    ['cold-stop', {}, 'done', 'all 3 containers are stopped'],
    ['cold-start', {}, 'done', 'in maintenance: pg_node2'],
    ['maintenance-off', standby, 'done', 'pg_node2 is secondary'],
  ],
  [
    ['set-priority', {...standby, value: '70'}, 'done', 'is 70'],
    ['set-quorum', {...standby, value: 'off'}, 'done', 'is off'],
    ['set-quorum', {...standby, value: 'on'}, 'done', 'is on'],
    ['set-sync-standbys', {value: '1'}, 'refused', 'needs 2 healthy standbys'],
  ],
  [
    ['restart', standby, 'done', 'pg_node2 is secondary'],
    ['reload', standby, 'done', 'has reloaded its files'],
    ['restart-autoctl', standby, 'done', 'was restarted, and reports again'],
    ['restart', primary, 'done', 'on the monitor'],
  ],
  [['container-restart', standby, 'done', 'pg_node2 is secondary']],
  [['container-restart', primary, 'done', 'on the monitor']],
  [['container-stop', standby, 'refused', ':maintenance on pg_node2 first']],
  [['drop', standby, 'refused', 'is the only standby']],
  [['drop', primary, 'refused', ':switchover']],
  [['reclone', standby, 'refused', 'is the only standby']],
  [
    ['outage-begin', standby, 'done', 'pg_autoctl enable maintenance'],
    ['outage-end', standby, 'done', 'pg_node2 is secondary'],
  ],
  [['rolling-restart', {}, 'done', '2 containers were restarted']],
];

const forgotten = {...primary, value: '4711'};

/** Each of these actions is tried on a forgotten transaction. */
const signals: readonly Ending[] = [
  ['cancel', forgotten, 'refused', 'terminate'],
  ['cancel-like', forgotten, 'refused', 'terminate'],
  ['terminate', forgotten, 'done', 'session 4711 is gone'],
  ['terminate-like', forgotten, 'done', 'the sessions are gone'],
  ['terminate-idle', {...primary, value: '0'}, 'done', 'the sessions are gone'],
];

/** These tests follow a cluster in real time, on machines that may be busy. */
const patience = {timeout: 150_000};

describe('with two data nodes', patience, () => {
  it.each(endings.map(row => [row.map(([kind, {node = ''}]) => `${kind} ${node}`.trim()).join(', '), row] as const))(
    'an action: %s',
    async (_title, row) => {
      const {operator} = await clusterWithOperator({nodesPerGroup: 2});
      await endAsSaid(operator, row);
    },
  );

  it('the container of the primary is stopped and started: the other node takes over, and has no standby meanwhile', async () => {
    const {world, operator} = await clusterWithOperator({nodesPerGroup: 2});
    const stopped = await stopPrimary(world, operator);
    expect(outcomeOf(stopped)).toMatchObject({
      kind: 'done',
      said: expect.stringContaining(':container start pg_node1'),
    });
    const started = await operator.act(kindOf('container-start'), primary);
    expect(outcomeOf(started)).toMatchObject({kind: 'done', said: expect.stringContaining('pg_node1 is secondary')});
  });

  it('the last node that accepts writes is stopped with --force: nobody takes over, and the action ends', async () => {
    const {operator} = await clusterWithOperator({nodesPerGroup: 2});
    await endAsSaid(operator, [
      ['maintenance-on', standby, 'done', 'in maintenance'],
      ['container-stop', primary, 'refused', ':maintenance off pg_node2'],
    ]);
    const stopped = await operator.act(kindOf('container-stop'), primary, {force: true});
    expect(outcomeOf(stopped)).toMatchObject({kind: 'done', said: expect.stringContaining('nobody can write until')});
    const started = await operator.act(kindOf('container-start'), primary);
    expect(outcomeOf(started)).toMatchObject({kind: 'done', said: expect.stringContaining('pg_node1 is wait_primary')});
  });

  it('the standby is dropped with --force, joins again, and is recloned', async () => {
    const {operator} = await clusterWithOperator({nodesPerGroup: 2});
    const dropped = await operator.act(kindOf('drop'), standby, {force: true});
    expect(outcomeOf(dropped)).toMatchObject({kind: 'done'});
    expect(nodeNamed(operator.situation(), 'pg_node1')?.reportedState).toBe('single');
    await endAsSaid(operator, [['rejoin', standby, 'done', 'pg_node2 is secondary']]);
    await operator.sees('rest before reclone', isAtRest);
    const copied = await operator.act(kindOf('reclone'), standby, {force: true});
    expect(outcomeOf(copied)).toMatchObject({kind: 'done', said: expect.stringContaining('pg_node2 is secondary')});
  });

  it.each(signals)('%s of a forgotten transaction', async (kind, request, outcome, words) => {
    const {world, operator} = await clusterWithOperator({nodesPerGroup: 2});
    world.faults.forget('pg_node1', true);
    const run = await operator.act(kindOf(kind), request);
    expect(outcomeOf(run)).toMatchObject({kind: outcome, said: expect.stringContaining(words)});
  });

  it('`finish-election` refuses, because there is no election', async () => {
    const {operator} = await clusterWithOperator({nodesPerGroup: 2});
    expect(kindOf('finish-election').of(standby).available(operator.situation())).toEqual({
      available: false,
      reason: 'no election waits for pg_node2 to fetch WAL',
    });
  });

  it('the tests above cover every action', () => {
    // The simulated cluster has no pool to renew, and has the election guard.
    const tried = new Set([
      ...[...endings.flat(), ...signals].map(([kind]) => kind),
      'rejoin',
      'finish-election',
      'renew-pools',
      'install-guard',
    ]);
    expect(actionKinds.map(kind => kind.id).filter(id => !tried.has(id))).toEqual([]);
  });
});

describe('with three data nodes, one of them dropped', patience, () => {
  it('a lost and dropped node blocks no action', async () => {
    const {world, operator} = await clusterWithOperator();
    world.docker.stop('vm3', 'pg_node3');
    accepted(world, {call: 'remove_node', nodeId: 3, force: false});
    await operator.sees('number-sync-standbys 0', now => syncStandbysOf(now) === 0 && isAtRest(now));
    await endAsSaid(operator, [
      ['outage-end', standby, 'done', 'pg_node2 is secondary'],
      ['maintenance-on', {...primary, options: ['allow-failover']}, 'done', 'It has no standby now'],
      ['maintenance-off', primary, 'done', 'pg_node1 is secondary'],
      ['rolling-restart', {}, 'done', '2 containers were restarted'],
    ]);
  });

  it('number-sync-standbys still 1: what would block commits is refused until it is 0', async () => {
    const {world, operator} = await clusterWithOperator();
    world.docker.stop('vm3', 'pg_node3');
    accepted(world, {call: 'remove_node', nodeId: 3, force: true});
    await operator.sees('two nodes', now => monitorOf(now)?.nodes.length === 2 && isAtRest(now));
    await endAsSaid(operator, [
      ['maintenance-on', standby, 'refused', 'set sync-standbys 0 first'],
      ['container-restart', standby, 'refused', 'every commit would wait'],
      ['rolling-restart', {}, 'refused', ':set sync-standbys 0 first'],
      ['maintenance-on', {...primary, options: ['allow-failover']}, 'done', 'It has no standby now'],
      ['maintenance-off', primary, 'done', 'pg_node1 is secondary'],
      ['set-sync-standbys', {value: '0'}, 'done', 'is 0'],
      ['maintenance-on', primary, 'done', 'pg_node1 is in maintenance'],
    ]);
  });
});

it('with a single data node, actions that need a standby are unavailable', patience, async () => {
  const {operator} = await clusterWithOperator({nodesPerGroup: 1});
  await endAsSaid(operator, [
    ['switchover', {}, 'refused', 'no other node is registered'],
    ['failover', {}, 'refused', 'no other node is registered'],
    ['maintenance-on', {...primary, options: ['allow-failover']}, 'refused', 'no other node is registered'],
    ['rolling-restart', {}, 'refused', ':container restart pg_node1'],
    ['container-restart', primary, 'done', 'pg_node1 is single'],
    ['container-restart', monitor, 'done', 'the monitor answers'],
    ['cold-stop', {}, 'done', 'all 2 containers are stopped'],
    ['cold-start', {}, 'done', 'pg_node1 is the primary'],
  ]);
});

async function endAsSaid(operator: TestOperator, row: readonly Ending[]): Promise<void> {
  for (const [id, request, outcome, words] of row) {
    await operator.sees(`rest before ${id}`, isAtRest);
    const run = await actWhenFree(operator, id, request);
    expect(outcomeOf(run), id).toMatchObject({kind: outcome, said: expect.stringContaining(words)});
  }
}

/** After a restart of the monitor, the lock of the previous action may be held a moment longer. */
async function actWhenFree(operator: TestOperator, id: string, request: Request): Promise<ActionRun> {
  const run = await operator.act(kindOf(id), request);
  return outcomeOf(run).said.includes('its action has just ended, so try again')
    ? actWhenFree(operator, id, request)
    : run;
}

function kindOf(id: string) {
  const kind = actionKind(id);
  if (kind === undefined) throw new Error(`there is no action ${id}`);
  return kind;
}

/** The monitor takes 50 s to replace a stopped primary. The simulation skips that time. */
async function stopPrimary(world: World, operator: TestOperator): Promise<ActionRun> {
  const running = operator.act(kindOf('container-stop'), primary);
  await operator.sees('it is down', now => locateServer(now, 'pg_node1')?.inspected?.state === 'exited');
  world.advance(60_000);
  return running;
}

function syncStandbysOf(situation: Situation): number | undefined {
  return monitorOf(situation)?.formation.numberSyncStandbys;
}

/** Whether every node is healthy, reports and is in its assigned state, and the standbys stream. A stopped cluster also counts. */
function isAtRest(situation: Situation): boolean {
  const reading = monitorOf(situation);
  if (reading === undefined) return locateServer(situation, 'pg_monitor')?.inspected?.state === 'exited';
  return reading.nodes
    .filter(node => node.assignedState !== 'dropped')
    .every(
      node =>
        node.reportedState === node.assignedState &&
        (node.health === 'good' || node.reportedState === 'maintenance') &&
        node.reportAgeSeconds < 3 &&
        !(isSecondary(node) && streams(situation, primaryOf(reading), node) === false),
    );
}
