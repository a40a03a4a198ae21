import {expect, test} from 'vitest';
import {statusText} from '../../../source/commands/status/status-text.ts';
import {play} from '../../cluster/play.ts';

test.each([
  ['node', / 316 MB /],
  ['monitor', / ~316 MB /],
] as const)('the lag that the %s reports is printed as in the console', (lagSource, cell) => {
  const {snapshot, ...assessment} = play([], 3).at(-1) ?? expect.unreachable();
  const nodes = assessment.nodes.map(node => ({...node, lagSource, lagBytes: 316 * 1024 * 1024}));
  expect(statusText(snapshot, {...assessment, nodes})).toMatch(cell);
});

test('a role that the monitor no longer confirms is marked as old', () => {
  const {snapshot, ...assessment} = play([], 3).at(-1) ?? expect.unreachable();
  const nodes = assessment.nodes.map(node => ({...node, statesCurrent: false}));
  expect(statusText(snapshot, {...assessment, nodes})).toMatch(/pg_node1 +primary \(old\) +\* good/);
});
