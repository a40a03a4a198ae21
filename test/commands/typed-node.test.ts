import {assert, expect, test} from 'vitest';
import {bootstrapContextFor} from '../../source/commands/bootstrap/bootstrap-context.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';

test.each([
  ['PG_NODE2', 'pg_node2'],
  ['pg_node9', 'pg_node9'],
])('replace-node %s means %s', async (typed, node) => {
  const context = await bootstrapContextFor(clusterOf({}), {verb: 'replace-node', node: typed}, assert.fail);
  expect(context).toMatchObject({value: {choices: {node}}});
});

test.each([
  ['PG_NODE2', true],
  ['VM2', true],
  ['pg_node9', false],
])('add-node %s names a node of the configuration: %s', async (node, isKnown) => {
  expect((await bootstrapContextFor(clusterOf({}), {verb: 'add-node', node}, assert.fail)).ok).toBe(isKnown);
});
