import {expect, test} from 'vitest';
import type {Situation} from '../../source/actions/action.ts';
import {monitorOf} from '../../source/actions/checks/cluster-facts.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {setSyncStandbys} from '../../source/actions/settings/set-sync-standbys.ts';
import {problemOf} from '../../source/cluster/sample.ts';
import {clusterWithOperator} from '../actions/cluster-with-operator.ts';
import {outcomeOf} from '../actions/operator.ts';

test('a monitor whose host forbids tunnels is read, and changed, through its container', async () => {
  const {operator} = await clusterWithOperator({}, undefined, () => true);
  const {snapshot, assessment} = operator.situation();
  expect(snapshot.monitor).toMatchObject({source: 'monitor pg_monitor on vm3, through docker exec'});
  expect(assessment.verdict.level).toBe('healthy');
  expect(outcomeOf(await operator.act(switchover, {}))).toMatchObject({kind: 'done'});
});

test('a monitor whose host does not answer ssh is read through another host', async () => {
  const {world, operator} = await clusterWithOperator();
  world.faults.freeze('vm3', 'sshd');
  await operator.sees('the other way', ({snapshot}) => / through vm[12]$/.test(snapshot.monitor?.source ?? ''), 40_000);
  await operator.sees('the monitor again', situation => monitorOf(situation) !== undefined);
  // A node asks the monitor for the switchover.
  expect(outcomeOf(await operator.act(switchover, {}, {force: true}))).toMatchObject({kind: 'done'});
  expect(outcomeOf(await operator.act(setSyncStandbys, {value: '0'}, {force: true}))).toMatchObject({
    kind: 'refused',
    said: expect.stringContaining('the first command runs on vm3, which pgaf cannot reach'),
  });
});

test('the monitor is read through its own host again once that answers, without a gap', async () => {
  const {world, operator} = await clusterWithOperator();
  const source = ({snapshot}: Situation) => snapshot.monitor?.source ?? '';
  world.faults.freeze('vm3', 'sshd');
  await operator.sees(
    'the other way',
    now => / through vm[12]$/.test(source(now)) && monitorOf(now) !== undefined,
    40_000,
  );
  world.faults.thaw('vm3');
  const problems = new Set<unknown>();
  await operator.sees(
    'the usual way',
    now => {
      problems.add(problemOf(now.snapshot.monitor));
      return /^monitor vm3:\d+$/.test(source(now));
    },
    40_000,
  );
  expect([...problems]).toEqual([undefined]);
});
