import {describe, expect, it} from 'vitest';
import type {ActionKind, Situation} from '../../../source/actions/action.ts';
import {locateServer, monitorOf, nodeNamed} from '../../../source/actions/checks/cluster-facts.ts';
import {drop} from '../../../source/actions/members/drop.ts';
import {reclone} from '../../../source/actions/members/reclone.ts';
import {rejoin} from '../../../source/actions/members/rejoin.ts';
import {moveAsideScript} from '../../../source/docker/data/move-aside.ts';
import type {World} from '../../../source/simulator/model/world.ts';
import {clusterWithOperator} from '../cluster-with-operator.ts';
import {isHealthy, outcomeOf, statesOf} from '../operator.ts';

const done = {kind: 'done', said: expect.any(String)};

it('a reclone that fails after the drop reports the lowered durability, and its advice restores number_sync_standbys', async () => {
  const {operator} = await clusterWithOperator({});
  const failing: ActionKind = {
    ...reclone,
    of: request => ({
      ...reclone.of(request),
      plan(situation) {
        const plan = reclone.of(request).plan(situation);
        return {
          ...plan,
          steps: plan.steps.map(step =>
            step.argv?.includes(moveAsideScript) ? {kind: 'command', host: step.host, argv: ['false']} : step,
          ),
        };
      },
    }),
  };
  expect((await operator.act(failing, {node: 'pg_node2'})).outcome).toEqual({
    kind: 'failed',
    message: expect.stringMatching(
      /\nDurability is lower now: .*number_sync_standbys is 0 instead of 1.*:rejoin pg_node2$/,
    ),
  });
  expect(outcomeOf(await operator.act(rejoin, {node: 'pg_node2'}))).toEqual(done);
  expect(monitorOf(operator.situation())?.formation.numberSyncStandbys).toBe(1);
});

describe.each(['run', 'create'] as const)('a container whose command is %s', nodeCommand => {
  it('stays down after `drop`, and keeps its data at `rejoin`', async () => {
    const {world, operator} = await clusterWithOperator({nodeCommand});
    const dropped = await operator.act(drop, {node: 'pg_node3'});
    expect(outcomeOf(dropped)).toEqual(done);
    expect(dropped.outcome?.message).toContain('number-sync-standbys went from 1 to 0');
    world.advance(120_000);
    expect(world.monitor.nodes().map(row => row.nodename)).toEqual(['pg_node1', 'pg_node2']);
    expect(containerOf(world, 'vm3')).toMatchObject({state: 'exited', restartPolicy: 'no'});
    expect(dropped.undo).toEqual({kind: 'rejoin', request: {node: 'pg_node3'}});

    const back = await operator.act(rejoin, dropped.undo?.request ?? {});
    expect(outcomeOf(back)).toEqual(done);
    expect(nodeNamed(operator.situation(), 'pg_node3')).toMatchObject({reportedState: 'secondary', id: 3});
    expect(containerOf(world, 'vm3')).toMatchObject({state: 'running', restartPolicy: 'unless-stopped'});
    await operator.sees('all well', isHealthy);
  });

  it.each([70, 70 - 101])('is recloned with the priority %i, and keeps its own settings', async shown => {
    const {world, operator} = await clusterWithOperator({nodeCommand});
    world.monitor.call({call: 'set_node_candidate_priority', formation: 'default', node: 'pg_node2', priority: 70});
    await operator.sees('applied', now => nodeNamed(now, 'pg_node2')?.candidatePriority === 70 && isHealthy(now));
    Object.assign(world.monitor.nodes()[1] ?? {}, {candidatepriority: shown});
    await operator.sees('the priority', now => nodeNamed(now, 'pg_node2')?.candidatePriority === shown);
    const run = await operator.act(reclone, {node: 'pg_node2'});
    expect(outcomeOf(run)).toEqual(done);
    expect(run.steps.map(step => step.title)).toEqual(
      expect.arrayContaining([
        'keep the old data in /var/lib/postgres/pgaf.replaced until the new copy streams',
        'delete the old data, unless it has commits that the primary lacks',
      ]),
    );
    await operator.sees('all well', isHealthy);
    expect(nodeNamed(operator.situation(), 'pg_node2')?.candidatePriority).toBe(70);
    expect(monitorOf(operator.situation())?.formation.numberSyncStandbys).toBe(1);
    expect(world.truth().groups[0]?.lostWrites).toBe(0);
  });
});

describe('a dead node', () => {
  it('is dropped without confirming it, stays registered until `drop --lost`, and can be recloned later', async () => {
    const {world, operator} = await clusterWithOperator();
    world.faults.kill('pg_node2');
    world.advance(30_000);
    await operator.sees('given up', now => nodeNamed(now, 'pg_node2')?.assignedState === 'catchingup');
    const early = await operator.act(drop, {node: 'pg_node2', options: ['lost']});
    expect(outcomeOf(early)).toMatchObject({
      kind: 'refused',
      said: expect.stringContaining('it counts as lost after 60 s; wait until then'),
    });
    const run = await operator.act(drop, {node: 'pg_node2'});
    expect(outcomeOf(run)).toEqual(done);
    expect(run.outcome?.message).toContain(':drop pg_node2 --lost (R38)');
    expect(nodeNamed(operator.situation(), 'pg_node2')?.assignedState).toBe('dropped');
    world.advance(60_000);
    await operator.sees('silent, and writes', isLost('pg_node2'));
    const lost = await operator.act(drop, {node: 'pg_node2', options: ['lost']});
    expect(outcomeOf(lost)).toEqual(done);
    expect(nodeNamed(operator.situation(), 'pg_node2')).toBeUndefined();
    expect(operator.situation().assessment.verdict.writable).toBe(true);

    const again = await operator.act(reclone, {node: 'pg_node2'});
    expect(outcomeOf(again)).toEqual(done);
    await operator.sees('all well', isHealthy);
  });

  it('that was the primary is dropped after the failover, and removed from the monitor', async () => {
    const {world, operator} = await clusterWithOperator();
    world.faults.kill('pg_node1');
    await operator.sees('marked', now => nodeNamed(now, 'pg_node1')?.health === 'bad', 60_000);
    const refused = await operator.act(drop, {node: 'pg_node1', options: ['lost']}, {force: true});
    expect(outcomeOf(refused)).toMatchObject({kind: 'refused', said: expect.stringContaining('is the primary')});
    world.advance(40_000);
    await operator.sees('failed over', now => statesOf(now).includes(' primary/primary'));
    world.advance(60_000);
    await operator.sees('silent, and writes', isLost('pg_node1'));
    const run = await operator.act(drop, {node: 'pg_node1', options: ['lost']});
    expect(outcomeOf(run)).toEqual(done);
    expect(nodeNamed(operator.situation(), 'pg_node1')).toBeUndefined();
    await operator.sees('writes', now => now.assessment.verdict.writable === true);
  });
});

it('`rejoin` advises a reclone for diverged data, and the reclone repairs the node', async () => {
  const {world, operator} = await clusterWithOperator({nodeCommand: 'create'});
  // From now on, the primary's writes reach no standby.
  world.faults.partition('vm1', 'vm2');
  world.faults.partition('vm1', 'vm3');
  await operator.sees('writes wait', now => now.assessment.verdict.writable !== true);
  world.faults.kill('pg_node1');
  world.advance(60_000);
  await operator.sees('failed over', now => statesOf(now).includes(' primary/primary'));
  world.faults.heal();
  world.advance(60_000);
  await operator.sees('silent, and writes', isLost('pg_node1'));
  expect(outcomeOf(await operator.act(drop, {node: 'pg_node1', options: ['lost']}))).toEqual(done);
  const run = await operator.act(rejoin, {node: 'pg_node1'});
  expect(outcomeOf(run)).toMatchObject({kind: 'failed', said: expect.stringContaining(':reclone pg_node1')});
  const mended = await operator.act(reclone, {node: 'pg_node1'});
  expect(outcomeOf(mended)).toEqual(done);
  await operator.sees('all well', isHealthy);
});

function containerOf(world: World, host: string) {
  return world.containers(host).find(each => each.role === 'node');
}

/** Whether a node has been silent long enough to count as lost, while the others keep reporting. */
function isLost(name: string): (situation: Situation) => boolean {
  return now =>
    (nodeNamed(now, name)?.reportAgeSeconds ?? 0) > 60 &&
    locateServer(now, name)?.inspected?.state === 'exited' &&
    now.assessment.verdict.writable === true;
}
