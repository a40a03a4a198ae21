import {expect, test} from 'vitest';
import type {NotifiedEvent} from '../../../source/cluster/readings/notified-event.ts';
import {frameLines} from '../../screens/fixtures/frame-text.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

const draining: NotifiedEvent = {
  ...{at, nodeId: 1, nodeName: 'pg_node1', reportedState: 'primary', assignedState: 'draining'},
  description: 'after a user-initiated failover',
};
const asRead = {
  ...draining,
  id: 9,
  group: 0,
  timeline: 1,
  lsn: undefined,
  candidatePriority: 50,
  replicationQuorum: true,
};

function start(first = snapshot()) {
  const console = consoleOnSnapshots({snapshot: first});
  const lines = () => frameLines(console.state(), {columns: 120, rows: 35});
  return {
    ...console,
    lines,
    rowOf: (name: string) =>
      lines()
        .slice(3)
        .find(line => line.slice(1).startsWith(name)),
    eventRows: () => lines().filter(line => line.includes(draining.description)),
  };
}

test('a notification changes the role in the table and adds its event, before the monitor is read', () => {
  const {notified, rowOf, eventRows} = start();
  notified([draining]);
  expect(rowOf('pg_node1')).toContain('primary → draining');
  expect(rowOf('pg_node2')).toMatch(/ secondary {2}/);
  expect(eventRows()).toEqual([expect.stringMatching(/pg_node1 +primary → draining/)]);
});

test('a notification changes nothing that a key, a hook or an alarm goes by', () => {
  const {notified, state, lines} = start();
  const [before, header] = [state(), lines().slice(0, 3)];
  notified([draining]);
  expect(state().assessment).toBe(before.assessment);
  expect(state().snapshot).toBe(before.snapshot);
  expect(lines().slice(0, 3)).toEqual(header);
});

test('the next answer of the monitor replaces a notification that was not true', () => {
  const {notified, see, rowOf, eventRows} = start();
  notified([draining]);
  see(snapshot());
  expect(rowOf('pg_node1')).not.toContain('draining');
  expect(eventRows()).toEqual([]);
});

test('a notification stays while only the nodes answer', () => {
  const first = snapshot();
  const {notified, see, rowOf} = start(first);
  notified([draining]);
  see({...first, hosts: snapshot().hosts});
  expect(rowOf('pg_node1')).toContain('primary → draining');
});

test('a notification that arrives after the read of its event does not show it twice', () => {
  const {notified, eventRows} = start({...snapshot(), events: [asRead]});
  notified([draining]);
  expect(eventRows()).toHaveLength(1);
});

test('a notification that is older than an event that was read does not bring its state back', () => {
  const {notified, rowOf} = start({...snapshot(), events: [asRead]});
  notified([{...draining, assignedState: 'apply_settings', description: 'older'}, draining]);
  expect(rowOf('pg_node1')).not.toContain('apply_settings');
});

test('the same states for another reason are a new event', () => {
  const {notified, eventRows} = start({...snapshot(), events: [{...asRead, description: 'after it became unhealthy'}]});
  notified([draining]);
  expect(eventRows()).toHaveLength(1);
});

test('control sequences in a notification do not reach the terminal', () => {
  const {notified, lines} = start();
  notified([{...draining, nodeName: 'pg\u001B[2J1', description: 'one\u001B]0;title\u0007two'}]);
  expect(lines().join('\n')).toMatch(/pg1 .*onetwo/);
});
