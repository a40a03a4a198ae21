import {expect, test} from 'vitest';
import {actionKinds} from '../../source/actions/registry.ts';
import {doneInActionsTest, doneInMembersTest, doneInSessionsTest, doneInStuckElectionTest} from './done-on-lab.ts';

test('every action is done on the lab, from the keyboard and by command', () => {
  expect(
    new Set([...doneInActionsTest, ...doneInMembersTest, ...doneInSessionsTest, ...doneInStuckElectionTest]),
  ).toEqual(new Set(actionKinds.map(kind => kind.id)));
});
