import {expect, test} from 'vitest';
import {nodeInLine, windowLines} from '../../source/screens/window-text.ts';
import {at} from '../snapshots/snapshot.ts';
import {healthy} from './fixtures/assessments.ts';
import {seenWithEvents} from './fixtures/snapshots.ts';
import {consoleState} from './fixtures/states.ts';

const terminal = {screen: {columns: 100, rows: 30}, capabilities: {unicode: true}};

test('the window as text has what it shows, without colours, and without the prompt that copies it', () => {
  const state = consoleState(seenWithEvents, healthy, {
    prompt: {typed: 'copy', candidates: [], entries: [{usage: 'copy', help: 'copy the screen'}], chosen: undefined},
    notice: {text: 'a notice', tone: 'info', at},
  });
  const text = windowLines(state, undefined, terminal).join('\n');
  expect(text).toContain('HEALTHY');
  expect(text).toMatch(/pg_node2 +secondary/);
  expect(text).not.toMatch(/\u001B|a notice|copy the screen/);
});

test.each([
  ['▶pg_node1  primary', 'pg_node1'],
  [' pg_node10  secondary', 'pg_node10'],
  ['   └ pg_node1 does not answer', undefined],
  [' 03:12:47  pg_node1  primary', undefined],
  ['', undefined],
])('%j is the row of %s', (line, expected) => {
  const nodes = ['pg_node1', 'pg_node10'].map(name => ({name}));
  expect(nodeInLine(line, nodes)).toBe(expected);
});

test('a node whose name is shortened in the table is found by its row', () => {
  const name = 'orders-db-europe-west-frankfurt-02';
  const nodes = healthy.nodes.map((node, index) => (index === 1 ? {...node, name} : node));
  const lines = windowLines(consoleState(seenWithEvents, {...healthy, nodes}), undefined, terminal);
  expect(nodeInLine(lines.find(line => line.includes('frankfurt-02')) ?? '', nodes)).toBe(name);
});
