import {assert, expect, test} from 'vitest';
import {resetParameter} from '../../../source/actions/settings/reset-parameter.ts';
import {parseParameters} from '../../../source/postgres/setup/node-parameters.ts';
import {cluster, situationOf} from '../situation.ts';

function reset(name: string, context = 'sighup') {
  const on = (node: string, file: string) => ({
    node,
    parameters: parseParameters({}, [JSON.stringify({name, context, file, written: 'off'})]),
  });
  return resetParameter(name, [on('pg_node1', 'postgresql.conf'), on('pg_node2', 'postgresql.auto.conf')]);
}

test('a value of ALTER SYSTEM is reset only on the node that has it', () => {
  const action = reset('fsync');
  assert(action.ok);
  expect(action.value.plan(situationOf(cluster({}))).steps.map(({argv}) => argv?.join(' '))).toEqual([
    expect.stringMatching(/pg_node2 psql .* alter system reset "fsync" -c select pg_reload_conf\(\)$/),
  ]);
});

test.each([
  ['synchronous_standby_names', 'sighup'],
  ['archive_command', 'sighup'],
  ['max_connections', 'postmaster'],
])('%s is not reset', (name, context) => {
  expect(reset(name, context).ok).toBe(false);
});
