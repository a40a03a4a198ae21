import {expect, it} from 'vitest';
import {monitorOf, nodeNamed, primaryOf} from '../../source/actions/checks/cluster-facts.ts';
import {maintenanceOff, maintenanceOn} from '../../source/actions/maintenance/maintenance.ts';
import {promotion} from '../../source/actions/primary/promotion.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {rollingRestart} from '../../source/actions/procedures/rolling-restart.ts';
import {clusterWithOperator} from './cluster-with-operator.ts';
import {outcomeOf} from './operator.ts';

const citus = {groups: 2, nodesPerGroup: 2};

it('in a formation of several groups, an election sees only its own group', async () => {
  const {operator} = await clusterWithOperator(citus);
  const primaries = () => [0, 1].map(group => primaryOf(monitorOf(operator.situation()) ?? never(), group)?.name);
  expect(primaries()).toEqual(['pg_node1', 'pg_node3']);

  // Maintenance in one group does not affect the other group.
  expect(outcomeOf(await operator.act(maintenanceOn, {node: 'pg_node2'}))).toMatchObject({kind: 'done'});
  expect(outcomeOf(await operator.act(promotion, {node: 'pg_node4'}))).toMatchObject({
    kind: 'done',
    said: expect.stringContaining('pg_node4 is the primary'),
  });
  expect(outcomeOf(await operator.act(switchover, {group: '1'}))).toMatchObject({kind: 'done'});
  expect(primaries()).toEqual(['pg_node1', 'pg_node3']);
  expect(outcomeOf(await operator.act(maintenanceOff, {node: 'pg_node2'}))).toMatchObject({kind: 'done'});
  expect(nodeNamed(operator.situation(), 'pg_node2')?.reportedState).toBe('secondary');
});

it('a rolling restart goes through all groups', async () => {
  const {operator} = await clusterWithOperator(citus);
  expect(outcomeOf(await operator.act(rollingRestart, {}))).toMatchObject({
    kind: 'done',
    said: expect.stringContaining('4 containers were restarted; pg_node2 and pg_node4 are the primaries'),
  });
});

function never(): never {
  throw new Error('the monitor does not answer');
}
