import {describe, expect, test} from 'vitest';
import {scrollTo} from '../../../source/console/incident/marked-event.ts';
import {frameText} from '../../screens/fixtures/frame-text.tsx';
import {eventful} from '../../screens/fixtures/past.ts';
import {partlyDown} from '../../screens/fixtures/snapshots.ts';
import {at, container, host, snapshot} from '../../snapshots/snapshot.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

/** A snapshot without any finding, not even the one that the monitor shares its machine with a node. */
const calm = snapshot({hosts: snapshot().hosts.map(each => ({...each, monitor: undefined}))});
const ended = container('pg_node2', {state: 'exited', exitCode: 137, finishedAt: at - 20_000});
const stopped = snapshot({
  hosts: [
    host(1),
    host(2, {
      containers: {value: [ended], at: at - 800, source: 'docker vm2'},
      postgres: {error: {kind: 'postgres-down', message: 'not there'}, at: at - 400, source: 'psql pg_node2@vm2'},
    }),
    host(3),
  ],
});

describe('tab on the first screen', () => {
  test('selects the first finding and its node, and then goes back to the nodes', () => {
    const {press, state} = consoleOnSnapshots({snapshot: stopped});
    press('tab');
    expect(state().chosenFinding?.index).toBe(0);
    expect(state().selectedNode).toBe('pg_node2');
    press('tab', 'g');
    expect(state().chosenFinding).toBeUndefined();
    expect(state().selectedNode).toBe('pg_node1');
  });

  test('says that there are no findings', () => {
    const {press, state} = consoleOnSnapshots({snapshot: calm});
    press('tab');
    expect(state().notice?.text).toBe('there are no findings');
  });

  test('goes through all findings with j and k, and stops at the ends', () => {
    const {press, state} = consoleOnSnapshots({snapshot: stopped});
    const {findings} = state().assessment;
    expect(findings.length).toBeGreaterThan(1);
    press('tab', ...findings.map(() => 'j'));
    expect(state().chosenFinding?.index).toBe(findings.length - 1);
    press('g');
    expect(state().chosenFinding?.index).toBe(0);
  });

  test('ends when a node is clicked, which enter then opens', () => {
    const {press, running, state} = consoleOnSnapshots({snapshot: stopped});
    running.setRowLookup(() => 'pg_node3');
    press('tab');
    running.press({kind: 'click', column: 3, row: 8, text: ''});
    press('enter');
    expect(state().screens.at(-1)).toMatchObject({name: 'node', node: 'pg_node3'});
  });

  test('ends when the findings are gone', () => {
    const {press, see, state} = consoleOnSnapshots({snapshot: stopped});
    press('tab');
    see(calm);
    press('j');
    expect(state().chosenFinding).toBeUndefined();
  });
});

describe('the screen of a finding', () => {
  test('opens its action, its logs and its events, and escape comes back', () => {
    const {press, state, screen} = consoleOnSnapshots({snapshot: stopped});
    press('tab', 'enter');
    expect(frameText(state(), {columns: 80, rows: 24})).toMatch(
      /EVIDENCE[\s\S]*TO DO[\s\S]*! {2}Start of the container/,
    );
    press('!');
    expect(state().action?.action.kind.id).toBe('container-start');
    press('escape', 'l');
    expect(screen()).toBe('log');
    press('escape', 'e');
    expect(screen()).toBe('events');
    press('escape');
    expect(screen()).toBe('finding');
  });

  test('stays open when the finding is over, and says that it is', () => {
    const {press, see, state} = consoleOnSnapshots({snapshot: stopped});
    press('tab', 'enter');
    see(snapshot());
    expect(frameText(state(), {columns: 80, rows: 24})).toContain('over now');
  });

  test('says so when pgaf has no action for the finding', () => {
    const {press, state} = consoleOnSnapshots({snapshot: partlyDown});
    const {findings} = state().assessment;
    const index = findings.findIndex(({code}) => code === 'host-unreachable');
    press('tab', ...findings.slice(0, index).map(() => 'j'), 'enter', '!');
    expect(state().notice?.text).toContain('names no action');
  });
});

test('the events of a finding end with what happened when it began', () => {
  const {state} = consoleOnSnapshots({snapshot: snapshot()});
  expect(scrollTo(at - 600_000, {...state(), past: eventful})).toBe(2);
  expect(scrollTo(at, {...state(), past: eventful})).toBe(0);
});
