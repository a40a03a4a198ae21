import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {LogPane} from '../../../source/console/log/log-pane.ts';
import {LogScreen} from '../../../source/screens/log/log-screen.tsx';
import {consoleOnSnapshots} from '../../console/console-on-snapshots.ts';
import {anEntry} from '../../logs/an-entry.ts';
import {healthy} from '../fixtures/assessments.ts';
import {frameLines} from '../fixtures/frame-text.tsx';
import {logOf} from '../fixtures/log-lines.ts';
import {show, showRunning} from '../fixtures/show.tsx';
import {seenWithEvents} from '../fixtures/snapshots.ts';
import {consoleState, logPaneState} from '../fixtures/states.ts';

const size = {columns: 80, rows: 8};
const onLog = (logPane = logPaneState()) => consoleState(seenWithEvents, healthy, {screens: [{name: 'log'}], logPane});

function shown(message: string, match: string): string {
  const log = logOf({texts: [message], count: 1, names: ['pg_node1'], match});
  return (
    frameLines(onLog(), size, {log})
      .find(line => line.includes('pg_node1 INFO'))
      ?.trimEnd() ?? ''
  );
}

test('a match beyond the edge of the window is in sight, and so is the beginning of its line', () => {
  const message =
    'Active node 3 found failover candidate node 2 being promoted, although the group has waited for it for a long time';
  expect(shown(message, 'Active')).toMatch(/Active node 3 found failover candidate node 2 being pro…$/);
  expect(shown(message, 'waited')).toMatch(/Active node 3 found failover candidate node 2 …waited/);
});

test('every match that has space is in sight', async () => {
  const word = fc.stringMatching(/^[a-z]{1,12}$/);
  await fc.assert(
    fc.property(fc.array(word, {maxLength: 60}), fc.array(word, {maxLength: 60}), (before, behind) => {
      expect(shown([...before, 'NEEDLE', ...behind].join(' '), 'NEEDLE')).toContain('NEEDLE');
    }),
    {seed: 4},
  );
});

test('where nothing shows, the log says which keys bring the lines back', () => {
  const subject = {node: 'pg_node1', host: 'vm1', container: 'pg_node1', sources: ['pg_autoctl', 'PostgreSQL']};
  const pane = new LogPane({...subject, showsNames: false}, () => undefined);
  pane.setConnection(undefined);
  const remark = () => show(onLog(pane.state()), <LogScreen />, size, {log: pane}).lines()[2];
  expect(remark()).not.toContain('no line fits');
  pane.add(anEntry(1), 0, false);
  expect(remark()).not.toContain('no line fits');
  pane.toggleSource(0);
  expect(remark()).toBe(' all lines are hidden: 0 shows all sources');
  pane.choose(filters => {
    filters.hidden.clear();
    filters.level = 'error';
    filters.add(true, 'x');
  });
  expect(remark()).toBe(' all lines are hidden: v changes the level, esc switches the filters off');
});

test('l follows the log of a node, k scrolls back, and & leaves the lines that fit', async () => {
  const {running, press} = consoleOnSnapshots();
  const window = showRunning(running);
  press('l');
  for (let index = 1; index <= 50; index += 1)
    running.logPane()?.add(anEntry(index, {message: `entry ${index}.`}), 0, false);
  await window.shows(/following[\s\S]*entry 50\./);
  press('k');
  await window.shows(/scrolled back[\s\S]*\d>INFO {2}entry 49\./);
  press('&', ...'y 7');
  await window.shows(/entry 7\.\n+ filter: y 7 /);
  expect(window.text()).not.toContain('entry 49');
});
