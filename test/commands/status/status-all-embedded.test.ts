import {expect, test} from 'vitest';
import {manyClusters} from '../../simulator/many-clusters.ts';
import {runPgaf} from '../run-pgaf.ts';

test('status --all has a line for each cluster, the worst first, and the exit status of the worst', async () => {
  const {config} = await manyClusters(2, '2:kill pg_node3');
  const text = await runPgaf('status', '--all', '--config', config);
  expect(text.stderr).toBe('');
  const [head, first, second, ...more] = text.stdout.trimEnd().split('\n');
  expect(head).toMatch(/CLUSTER +VERDICT +FOR +PRIMARY +WORST FINDING/);
  expect(first).toMatch(/STAGING +c02 +DEGRADED .*pg_node1 +\S/);
  expect(second).toMatch(/PROD +c01 +HEALTHY .*pg_node1$/);
  expect(more).toEqual([]);
  expect(text.exitCode).toBe(1);

  const json = await runPgaf('status', '--all', '--json', '--config', config);
  const {clusters} = JSON.parse(json.stdout);
  expect(clusters).toMatchObject([
    {environment: 'staging', cluster: 'c02', verdict: {level: 'degraded'}},
    {environment: 'production', cluster: 'c01', verdict: {level: 'healthy'}},
  ]);
  const wrong = await runPgaf('status', '--all', '--watch', '--config', config);
  expect(wrong).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringContaining('--all cannot be combined with'),
  });
});
