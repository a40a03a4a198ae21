import {expect, test} from 'vitest';
import {followActions} from '../../source/serve/alerts/recorded-actions.ts';
import {auditEntry} from '../audit/audit-entry.ts';

const planned = {by: 'oncall', beganAt: 0, endedAt: 30_000, primary: 'pg_node1', hasFailed: false};

test('a failed reclone stays known when the next reading of the audit log gets no answer', async () => {
  const begun = [auditEntry(0, {title: 'Re-clone pg_node2', event: 'begin', outcome: null})];
  const failed = [auditEntry(30_000, {title: 'Re-clone pg_node2', outcome: 'failed'})];
  const answers = [begun, failed, []];
  const actionsAt = followActions(async () => answers.shift() ?? []);
  const known = [];
  for (const at of [30_000, 33_000, 36_000, 39_000]) {
    known.push(actionsAt(planned, at, at));
    await Promise.resolve();
  }
  expect(known).toEqual(['reading', begun, failed, failed]);
});
