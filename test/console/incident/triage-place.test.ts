import {expect, test} from 'vitest';
import type {PastState} from '../../../source/console/incident/past-state.ts';
import {nothingPast} from '../../../source/console/incident/past-state.ts';
import type {ConsoleState, Screen} from '../../../source/console/store.ts';
import {drawFrame} from '../../../source/screens/frame.ts';
import {degraded} from '../../screens/fixtures/assessments.ts';
import {appearance} from '../../screens/fixtures/frame-text.ts';
import {eventful} from '../../screens/fixtures/past.ts';
import {partlyDown} from '../../screens/fixtures/snapshots.ts';
import {consoleState} from '../../screens/fixtures/states.ts';

const size = {columns: 80, rows: 24};
const line = {until: 0, times: 1, source: 'docker', about: null, tone: 'plain'} as const;

function withMore(past: PastState): PastState {
  const {lines, failovers} = past.story;
  const more = lines.map(each => ({...line, at: each.at + 1, text: `more after ${each.text}`}));
  return {...past, story: {lines: [...lines, ...more].sort((one, other) => one.at - other.at), failovers}};
}

function drawn(screen: Screen, past: PastState) {
  const state: ConsoleState = consoleState(partlyDown, degraded, {screens: [{name: 'cluster'}, screen], past});
  const frame = drawFrame(state, undefined, size, appearance());
  return {rows: frame.body, place: frame.place};
}

test('what arrives while triage is read does not move the row at the top of the window', () => {
  const before = drawn({name: 'triage', scroll: 45}, {...eventful, missing: []});
  const after = drawn({name: 'triage', ...before.place, scroll: before.place?.scroll ?? 0}, withMore(eventful));
  expect(after.rows[2]).toBe(before.rows[2]);
  expect(after.place?.scroll).toBeGreaterThanOrEqual(before.place?.scroll ?? 0);
});

test('the first rows of triage are the same before and after the hosts have answered', () => {
  const [before, after] = [nothingPast, eventful].map(past => drawn({name: 'triage', scroll: 0}, past).rows);
  expect(after?.slice(2, 12)).toEqual(before?.slice(2, 12));
});

test('what arrives while the story is read does not move the marked event', () => {
  const before = drawn({name: 'events', scroll: 2}, eventful);
  const after = drawn({name: 'events', ...before.place, scroll: before.place?.scroll ?? 0}, withMore(eventful));
  const marked = (rows: readonly string[]) => rows.find(row => row.startsWith('>'));
  expect(marked(before.rows)).toBeDefined();
  expect(marked(after.rows)).toBe(marked(before.rows));
  expect(after.place?.scroll).toBeGreaterThan(before.place?.scroll ?? 0);
});
