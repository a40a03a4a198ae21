import {expect, test} from 'vitest';
import {containerRestart} from '../../source/actions/containers/container-restart.ts';
import {maintenanceOn} from '../../source/actions/maintenance/maintenance.ts';
import {openAction, refusalReason} from '../../source/actions/run/action-run.ts';
import {withNamesOfNow} from '../../source/commands/target/load-cluster.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {isSettled} from '../../source/watch/settled.ts';
import {openOperator} from '../actions/operator.ts';
import {serveWorld} from '../simulator/embedded/serve-world.ts';
import {settledWorld} from '../simulator/settled-world.ts';
import {closeAfterTest} from '../ssh/hosts.ts';

test('a node whose pattern fits containers of two projects is shown with them, and only it is left alone', async () => {
  const world = settledWorld(1, {addresses: 'loopback'});
  const labels = {'com.docker.compose.project': 'test'};
  const role = {kind: 'node', nodeName: 'other', command: 'run'} as const;
  expect(world.docker.create('vm2', {name: 'pg_node2_test', port: 5433, labels, role})).toBeUndefined();
  const {configuration} = closeAfterTest(await serveWorld(world, 1));
  const hosts = configuration.hosts.map(host =>
    host.name === 'vm2' ? {...host, node: {container: 'pg_node2*', port: 5432}} : host,
  );
  const named = await withNamesOfNow({...configuration, hosts}, 'watch', askNobody);
  if (!named.ok) throw new Error(named.problem.message);
  const operator = closeAfterTest(await openOperator(named.value, {readMs: 200}));

  const {snapshot, assessment} = operator.situation();
  expect(isSettled(snapshot)).toBe(true);
  expect(assessment.verdict).toMatchObject({writable: true, primary: 'pg_node1'});
  expect(assessment.findings.filter(({node}) => node === 'pg_node2')).toEqual([
    expect.objectContaining({
      code: 'configuration',
      title: expect.stringMatching(/^pg_node2\* fits .* on vm2: .*pg_node2_test \(test\)/),
      remedy: expect.stringContaining('write more of the name'),
    }),
  ]);
  const refusal = (node: string) => refusalReason(openAction(maintenanceOn.of({node}), operator.situation(), true));
  expect(refusal('pg_node2')).toContain('write more of the name');
  expect(refusal('pg_node3')).toBeUndefined();
  expect(containerRestart.of({node: 'pg_node2'}).available(operator.situation()).available).toBe(false);

  // As soon as only one container is left, it counts as the node.
  world.docker.remove('vm2', 'pg_node2_test', true);
  await operator.sees('pg_node2 answers', now => now.assessment.findings.every(({code}) => code !== 'configuration'));
  expect(refusal('pg_node2')).toBeUndefined();
});
