import {expect, test} from 'vitest';
import {monitorOf} from '../../source/actions/checks/cluster-facts.ts';
import {silence} from '../../source/actions/silence.ts';
import {statusDocument} from '../../source/cluster/status-document.ts';
import {statusText} from '../../source/commands/status/status-text.ts';
import {clusterWithOperator} from './cluster-with-operator.ts';
import {outcomeOf} from './operator.ts';

test('alerts are silenced without the monitor and the primary, status says so, and `off` ends it', {
  timeout: 200_000,
}, async () => {
  const {world, operator} = await clusterWithOperator();
  for (const container of ['pg_monitor', 'pg_node1']) world.faults.kill(container);
  await operator.sees('the outage', now => monitorOf(now) === undefined && now.assessment.verdict.writable !== true);
  const status = () => {
    const {snapshot, assessment, now} = operator.situation();
    return [statusText(snapshot, assessment, undefined, now), statusDocument(snapshot, assessment, now).silence];
  };
  const run = await operator.act(silence, {value: '1h30m'});
  expect([outcomeOf(run).kind, run.withoutWritesSeconds], outcomeOf(run).said).toEqual(['done', null]);
  expect(status()).toEqual([
    expect.stringMatching(/^alerts are SILENCED by somebody until .* UTC; to end that: pgaf silence off$/m),
    {by: 'somebody', until: expect.any(String)},
  ]);
  expect((await operator.act(silence, {value: 'off'})).outcome).toEqual({kind: 'done', message: 'alerts are on'});
  expect(status()).toEqual([expect.not.stringContaining('SILENCED'), undefined]);
});
