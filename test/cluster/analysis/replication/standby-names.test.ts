import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {synchronousStandbyNames} from '../../../../source/cluster/analysis/replication/standby-names.ts';
import {parseSynchronousStandbyNames} from '../../../../source/cluster/analysis/replication/synchronous.ts';
import {canTakeWrites, type ReplicationState, replicationStates} from '../../../../source/cluster/replication-state.ts';

type Member = Parameters<typeof synchronousStandbyNames>[0][number];

/** `states` is one state, such as `primary`, or `reported/assigned`. */
function member(id: number, states: string, changes: Partial<Member> = {}): Member {
  const [reported, assigned = reported] = states.split('/');
  const state = (name: string | undefined): ReplicationState => {
    const known = replicationStates.find(each => each === name);
    if (known === undefined) throw new Error(`no state ${name}`);
    return known;
  };
  return {
    id,
    reportedState: state(reported),
    assignedState: state(assigned),
    candidatePriority: 50,
    replicationQuorum: true,
    ...changes,
  };
}

const standby = (id: number) => `pgautofailover_standby_${id}`;

test.each<[string, Member[], number, string]>([
  ['no node', [], 1, ''],
  ['a single node', [member(1, 'single')], 1, ''],
  ['two nodes', [member(1, 'primary'), member(2, 'secondary')], 0, `ANY 1 (${standby(2)})`],
  ['two nodes, the second is the primary', [member(1, 'secondary'), member(2, 'primary')], 0, `ANY 1 (${standby(1)})`],
  [
    'two nodes: number_sync_standbys does not count',
    [member(1, 'primary'), member(2, 'secondary')],
    3,
    `ANY 1 (${standby(2)})`,
  ],
  ['two nodes, the standby copies', [member(1, 'wait_primary'), member(2, 'catchingup')], 0, ''],
  [
    'two nodes, the standby is about to serve',
    [member(1, 'wait_primary'), member(2, 'catchingup/secondary')],
    0,
    `ANY 1 (${standby(2)})`,
  ],
  ['two nodes, the standby in maintenance', [member(1, 'wait_primary'), member(2, 'maintenance')], 0, ''],
  [
    'two nodes, the standby outside the quorum',
    [member(1, 'primary'), member(2, 'secondary', {replicationQuorum: false})],
    0,
    '',
  ],
  ['two nodes, none takes writes', [member(1, 'primary/draining'), member(2, 'secondary/prepare_promotion')], 0, ''],
  [
    'two nodes and one being dropped',
    [member(1, 'primary'), member(2, 'secondary'), member(3, 'secondary/dropped')],
    1,
    `ANY 1 (${standby(2)})`,
  ],
  [
    'three nodes',
    [member(1, 'primary'), member(2, 'secondary'), member(3, 'secondary')],
    1,
    `ANY 1 (${standby(2)}, ${standby(3)})`,
  ],
  [
    'three nodes in any order of rows',
    [member(3, 'secondary'), member(2, 'secondary'), member(1, 'primary')],
    1,
    `ANY 1 (${standby(2)}, ${standby(3)})`,
  ],
  [
    'number_sync_standbys 0 asks for one',
    [member(1, 'primary'), member(2, 'secondary'), member(3, 'secondary')],
    0,
    `ANY 1 (${standby(2)}, ${standby(3)})`,
  ],
  [
    'number_sync_standbys 2',
    [member(1, 'primary'), member(2, 'secondary'), member(3, 'secondary'), member(4, 'secondary')],
    2,
    `ANY 2 (${standby(2)}, ${standby(3)}, ${standby(4)})`,
  ],
  [
    'the highest priority first',
    [member(1, 'primary'), member(2, 'secondary', {candidatePriority: 10}), member(3, 'secondary')],
    1,
    `ANY 1 (${standby(3)}, ${standby(2)})`,
  ],
  [
    'one of three in maintenance stays listed',
    [member(1, 'primary'), member(2, 'maintenance'), member(3, 'secondary')],
    1,
    `ANY 1 (${standby(2)}, ${standby(3)})`,
  ],
  [
    'one of three outside the quorum',
    [member(1, 'primary'), member(2, 'secondary', {replicationQuorum: false}), member(3, 'secondary')],
    1,
    `ANY 1 (${standby(3)})`,
  ],
  [
    'no quorum standby',
    [
      member(1, 'primary'),
      member(2, 'secondary', {replicationQuorum: false}),
      member(3, 'secondary', {replicationQuorum: false}),
    ],
    0,
    '',
  ],
  [
    'three nodes, the primary is alone',
    [member(1, 'wait_primary'), member(2, 'catchingup'), member(3, 'catchingup')],
    0,
    '',
  ],
  [
    'three nodes, the primary is about to be alone',
    [member(1, 'primary/wait_primary'), member(2, 'catchingup'), member(3, 'catchingup')],
    0,
    `ANY 1 (${standby(2)}, ${standby(3)})`,
  ],
  ['three nodes, none takes writes', [member(1, 'draining'), member(2, 'report_lsn'), member(3, 'report_lsn')], 1, ''],
])('the expected synchronous_standby_names: %s', (_title, members, numberSyncStandbys, expected) => {
  expect(synchronousStandbyNames(members, numberSyncStandbys)).toBe(expected);
});

const state = fc.constantFrom(...replicationStates);
const group = fc.uniqueArray(
  fc.record({
    id: fc.integer({min: 1, max: 99}),
    reportedState: state,
    assignedState: state,
    candidatePriority: fc.integer({min: -51, max: 151}),
    replicationQuorum: fc.boolean(),
  }),
  {selector: node => node.id, maxLength: 9},
);

test('synchronous_standby_names has each quorum standby of a writable group once, the highest priority first', async () => {
  await fc.assert(
    fc.property(group, fc.nat({max: 4}), (members, numberSyncStandbys) => {
      const asked = parseSynchronousStandbyNames(synchronousStandbyNames(members, numberSyncStandbys));
      if (asked === undefined) return;
      const listed = asked.names.map(name => members.find(node => name === standby(node.id)));
      const writable = members.filter(node => canTakeWrites(node.assignedState));
      expect(writable.length).toBeGreaterThan(0);
      expect(new Set(asked.names).size).toBe(asked.names.length);
      expect(listed.every(node => node?.replicationQuorum === true && node.assignedState !== 'dropped')).toBe(true);
      expect(listed).not.toContain(writable.toSorted((one, other) => one.id - other.id)[0]);
      const priorities = listed.map(node => node?.candidatePriority ?? 0);
      expect(priorities).toEqual(priorities.toSorted((one, other) => other - one));
    }),
  );
});

test('synchronous_standby_names does not depend on the order of the rows, or on nodes that are being dropped', async () => {
  await fc.assert(
    fc.property(group, fc.nat({max: 4}), (members, numberSyncStandbys) => {
      const names = synchronousStandbyNames(members, numberSyncStandbys);
      const kept = members.filter(node => node.assignedState !== 'dropped');
      expect(synchronousStandbyNames(members.toReversed(), numberSyncStandbys)).toBe(names);
      expect(synchronousStandbyNames(kept, numberSyncStandbys)).toBe(names);
    }),
  );
});
