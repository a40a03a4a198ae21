import {expect, test} from 'vitest';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import {orderFor, suffixOf, type UndoChoice, type UndoComparison} from '../../source/undo/revert/choices.ts';
import {undoAction} from '../../source/undo/revert/undo-action.ts';
import {refreshed} from '../actions/primary/steered-switchover.ts';
import {forcedRefusal, steered} from '../actions/run/stepwise.ts';
import {cluster, situationOf} from '../actions/situation.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {accident, moment, preview} from '../screens/fixtures/undo.ts';
import {at, snapshot} from '../snapshots/snapshot.ts';

const gigabyte = 1024 ** 3;
const previewed = (more: Partial<typeof preview>) => ({
  compared: good({accident, preview: {...preview, ...more}, taken: []}),
});

function orderOf(choice: UndoChoice, more: Partial<UndoComparison> = {}) {
  const look: UndoComparison = {moment, bytes: 8192, databases: ['shop'], ...previewed({}), ...more};
  const servers = {copy: () => expect.unreachable(), primary: () => expect.unreachable()};
  return orderFor(choice, look, servers, {cluster: clusterOf({}), collector: {host: () => undefined}});
}

test.each<UndoChoice>(['usual', 'new database'])('the undo "%s" runs on a healthy cluster', choice => {
  expect(forcedRefusal(undoAction(orderOf(choice)), snapshot())).toBeUndefined();
});

test.each<[string, UndoChoice, Partial<UndoComparison>, string]>([
  ['its new database exists', 'new database', {databases: ['shop', `shop${suffixOf(moment.at)}`]}, 'exists already'],
  ['the tables were not compared', 'usual', {compared: bad('query', 'no dump')}, 'cannot compare the tables'],
  ['the line does not explain the loss', 'usual', previewed({missing: 500}), "may be the application's"],
  ['no table has lost a row', 'new name', {}, 'has changed no row'],
  ['it would leave 3 % of a disk', 'new database', {bytes: 27 * gigabyte}, 'free some space first'],
  ['its temporary tables would fill the primary', 'usual', previewed({bytes: 12 * gigabyte}), 'vm1 has 57'],
])('not even --force lets an undo run if %s', (_, choice, look, reason) => {
  expect(forcedRefusal(undoAction(orderOf(choice, look)), snapshot())).toContain(reason);
});

test('an undo is refused without a primary, and in read-only mode', () => {
  const action = undoAction(orderOf('usual'));
  const checks = action.preflight(situationOf(cluster({postgres: {inRecovery: true}})));
  expect(checks.filter(({result}) => result === 'fail')).toMatchObject([{id: 'writable'}]);
  const readOnly: Snapshot = snapshot({cluster: {...snapshot().cluster, readOnly: true}});
  expect(action.available(situationOf(readOnly)).available).toBe(false);
});

test('the host checks that its node is still the primary before an undo writes', () => {
  const situation = situationOf(snapshot());
  const [step] = undoAction(orderOf('usual')).plan(situation).steps;
  expect(step?.proof?.(situation).forbidden).toEqual(['role=standby']);
});

test('an undo that has left a difference is not done', async () => {
  const run = steered(
    undoAction({...orderOf('usual'), work: async () => good({isComplete: false, message: '3 rows'})}),
  );
  await run.after(31, refreshed(snapshot(), at + 30_000));
  expect((await run.ended).outcome).toMatchObject({kind: 'failed', message: expect.stringContaining('3 rows')});
});
