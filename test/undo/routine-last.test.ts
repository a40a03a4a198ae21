import {expect, test} from 'vitest';
import {confirmationOf} from '../../source/actions/run/action-run.ts';
import {parseLsn} from '../../source/cluster/lsn.ts';
import {bad} from '../../source/outcome/outcome.ts';
import {lossOf, type ObjectChange, routineLast} from '../../source/undo/loss.ts';
import {undoAction} from '../../source/undo/revert/undo-action.ts';
import {cluster, situationOf} from '../actions/situation.ts';

function loss(kind: ObjectChange['kind'], name: string, rows: number, {commits = 1, alike = 0} = {}) {
  const lsn = parseLsn('0/1') ?? expect.unreachable();
  const commit = {transactions: [1], at: 0, lsn, whole: lsn, changes: [{kind, oid: 1, name, rows}], additions: []};
  const all = Array.from({length: commits}, () => commit);
  return lossOf('shop', all, alike) ?? expect.unreachable();
}

test("an UPDATE of 20,000 rows and a single small DELETE come before a job queue's newer routine", () => {
  const listed = routineLast([
    loss('DELETE', 'jobs', 2, {alike: 800}),
    loss('UPDATE', 'jobs', 1, {commits: 3000}),
    loss('UPDATE', 'queue', 3),
    loss('UPDATE', 'queue', 1),
    loss('DELETE', 'coupons', 3),
    loss('UPDATE', 'orders', 20_000),
  ]);
  expect(listed.map(({changes}) => changes[0]?.name)).toEqual(['coupons', 'orders', 'jobs', 'jobs', 'queue', 'queue']);
});

test.each([
  [true, 'orders'],
  [false, 'y'],
])('an undo with needsName %s is confirmed with `%s`, also outside production', (needsName, word) => {
  const words = {title: '', value: '', database: 'shop', stepTitle: '', meaning: [], bytes: 0, obstacle: undefined};
  const action = undoAction({...words, needsName, work: async () => bad('internal', 'it does not run')});
  const run = {action, plan: action.plan(situationOf(cluster({}))), checks: []};
  expect(confirmationOf(run, {name: 'orders', environment: 'staging'})).toBe(word);
});
