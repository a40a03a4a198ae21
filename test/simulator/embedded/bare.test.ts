import {spawn} from 'node:child_process';
import {expect, onTestFinished, test} from 'vitest';
import {writeAccess} from '../../../source/commands/demo/demo-access.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import {consoleProgram} from '../../robot/driver/console-program.ts';
import {startEmbedded} from './start-embedded.ts';

test('pgaf bootstrap creates the cluster of the scenario bare, a second run has nothing to do, and teardown removes it', async () => {
  const scenario = scenarioNamed('bare');
  if (scenario === undefined) throw new Error('no such scenario');
  const cluster = await startEmbedded({scenario, speed: 10});
  onTestFinished(() => cluster.close());
  const program = new URL(`file://${consoleProgram.bundle}`);
  const {command} = writeAccess(cluster.folder, cluster.configuration, program);
  const pgaf = (...argv: string[]) => run(command, argv);

  const made = await pgaf('bootstrap', '--yes');
  expect(made.text).toMatch(
    /pull citusdata\/pg_auto_failover:15[\s\S]*done after .*: 3 nodes and their monitor are up/,
  );
  expect(made.text).toMatch(/^Connecting to vm\d, vm\d, vm\d\nChecking Docker, ports/);
  expect((await pgaf('status')).text).toMatch(/HEALTHY/);
  expect((await pgaf('bootstrap', '--plan')).text).toContain('Nothing to do');
  expect((await pgaf('apply', '--dry-run')).text).toContain('Nothing to do');
  expect(await pgaf('add-node', 'pg_node9')).toMatchObject({
    status: 78,
    text: expect.stringContaining('has no node pg_node9'),
  });
  expect(await pgaf('add-node')).toMatchObject({status: 64, text: expect.stringContaining('pgaf add-node needs NODE')});
  expect((await pgaf('teardown', 'other', '--yes')).status).toBe(64);
  expect((await pgaf('teardown', 'demo', '--yes')).status).toBe(0);
  expect((await pgaf('bootstrap', '--yes')).text).toContain(': 3 nodes and their monitor are up');

  await cluster.ask({ask: 'command', line: 'poweroff vm2'});
  const blind = await pgaf('apply', '--yes', '--force');
  expect(blind).toMatchObject({status: 4, text: expect.stringContaining('cannot plan without an answer from vm2')});
  expect(blind.text).not.toMatch(/^ +1\. /m);
});

function run(command: string, argv: readonly string[]): Promise<{status: number | null; text: string}> {
  const child = spawn(command, argv, {stdio: ['ignore', 'pipe', 'pipe']});
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', chunk => {
      text += String(chunk);
    });
  return new Promise(resolve => child.on('close', status => resolve({status, text})));
}
