import {expect, test} from 'vitest';
import {promotion} from '../../source/actions/primary/promotion.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {helpRows} from '../../source/screens/help-screen.ts';
import {rowWidth} from '../../source/screens/row.ts';
import {healthy} from './fixtures/assessments.ts';
import {seenWithEvents} from './fixtures/snapshots.ts';
import {consoleState} from './fixtures/states.ts';

test('long titles of actions stay in their column, also with the reason why one cannot start', () => {
  const help = 'write the memory, the locks and the longest queries of the node into a file in its container';
  const kinds = [
    {...switchover, key: 'V', title: 'Report', help},
    {...promotion, key: 'W', title: 'Report', help},
  ];
  const view = consoleState(seenWithEvents, healthy, {kinds, selectedNode: 'pg_node1'});
  const {rows} = helpRows(view, {name: 'help', scroll: 0, filter: {text: 'Report', editing: false}}, 80, 24);
  const texts = rows.map(row => row.map(span => span.text).join(''));
  const actions = texts.slice(texts.indexOf(' CHANGE THE CLUSTER') + 1, -1);
  expect(rows.filter(row => rowWidth(row) > 80)).toEqual([]);
  expect(actions.join(' ').replaceAll(/ +/g, ' ')).toContain('(not now: ');
  expect(actions.length).toBeGreaterThan(4);
  expect(actions.flatMap(text => text.slice(0, 27).trim() || [])).toEqual(['V', 'W']);
  expect(actions.filter(text => !/^\S/.test(text.slice(27)))).toEqual([]);
});

test('the help names what can be typed in a log, and finds it by a word', () => {
  const typed = (view: ReturnType<typeof consoleState>) =>
    helpRows(view, {name: 'help', scroll: 0, filter: {text: ':', editing: false}}, 80, 60)
      .rows.map(row => row.map(span => span.text).join(''))
      .flatMap(text => /^ +(:(?:at|since|clocks|save)) /.exec(text)?.[1] ?? []);
  const view = consoleState(seenWithEvents, healthy);
  expect(typed(view)).toEqual([':at', ':since', ':clocks', ':save']);
  expect(typed({...view, snapshot: {...view.snapshot, hosts: []}})).toEqual([':at', ':save']);
});
