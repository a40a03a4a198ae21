import fc from 'fast-check';
import {expect, test} from 'vitest';
import {notifiedEvents} from '../../source/monitor/notifications.ts';

const log = (payload: string, processId = 7) => ({channel: 'log', payload, processId});
const state = (fields: object, processId = 7) => ({
  channel: 'state',
  payload: JSON.stringify({
    ...{type: 'state', formation: 'default', groupId: 0, nodeId: 1, name: 'pg_node1'},
    ...{reportedState: 'primary', goalState: 'draining', health: 'good'},
    ...fields,
  }),
  processId,
});

test('a state and the message before it make one event', () => {
  expect(notifiedEvents([log('older'), log('after a user-initiated failover'), state({})], 'default', 5000)).toEqual([
    {
      ...{at: 5000, nodeId: 1, nodeName: 'pg_node1', reportedState: 'primary', assignedState: 'draining'},
      description: 'after a user-initiated failover',
    },
  ]);
});

test('a message describes all states that its own backend sends after it', () => {
  const events = notifiedEvents(
    [log('of both'), state({}), log('of another backend', 8), state({nodeId: 2}), state({nodeId: 3}, 9)],
    'default',
    0,
  );
  expect(events.map(({description}) => description)).toEqual(['of both', 'of both', '']);
});

test('the nodes of another formation are left out', () => {
  expect(notifiedEvents([state({formation: 'billing'})], 'default', 0)).toEqual([]);
});

test.each([{nodeId: '1'}, {name: null}, {reportedState: 3}, {goalState: undefined}])(
  'a state with %o is left out',
  fields => {
    expect(notifiedEvents([state(fields)], 'default', 0)).toEqual([]);
  },
);

test('no other text on the channel makes an event or an error', () => {
  fc.assert(
    fc.property(fc.oneof(fc.string({unit: 'binary'}), fc.json()), payload => {
      expect(notifiedEvents([{channel: 'state', payload, processId: 7}], 'default', 0)).toEqual([]);
    }),
    {seed: 1, numRuns: 500},
  );
});
