import {expect, test} from 'vitest';
import {NodeScreen} from '../../../source/screens/node/node-screen.tsx';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {healthy} from '../fixtures/assessments.ts';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState} from '../fixtures/states.ts';

test('enter shows every source of a node, G its end, and esc the table again', async () => {
  const {running, press} = consoleOnSnapshots();
  const window = showRunning(running);
  press('enter');
  await window.shows(/pg_node1 {2}primary {2}accepts writes +\d+ more below[\s\S]*MONITOR[\s\S]*POSTGRES/);
  press('G');
  await window.shows('EVENTS');
  press('k');
  await window.shows(' 1 more below');
  press('escape');
  await window.shows('▶pg_node1');
});

test('a node that is gone says so', () => {
  const {text} = show(
    consoleState(seenWithEvents, healthy),
    <NodeScreen screen={{name: 'node', node: 'pg_node9', scroll: 0}} />,
  );
  expect(text()).toContain('pg_node9 is not known to the monitor or the configuration any more');
});
