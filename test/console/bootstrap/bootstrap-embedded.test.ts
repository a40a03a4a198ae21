import {randomBytes} from 'node:crypto';
import {expect, onTestFinished, test, vi} from 'vitest';
import {good} from '../../../source/cluster/problem.ts';
import {openBootstrap} from '../../../source/console/bootstrap/bootstrap-run.ts';
import {startConsole} from '../../../source/console/console.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';
import {bootstrapProgram} from './bootstrap-program.ts';

test('B creates a cluster on three bare machines, and goes on while its screen is left', async () => {
  const scenario = scenarioNamed('bare');
  if (scenario === undefined) throw new Error('no such scenario');
  const cluster = await startEmbedded({scenario, speed: 10});
  onTestFinished(() => cluster.close());
  const {program, records} = bootstrapProgram(randomBytes);
  const running = startConsole(cluster.configuration, {
    ...{now: Date.now, random: Math.random, readOnly: false, time: cluster.time},
    operator: {user: 'ann', sudoUser: undefined, machine: 'bastion', sshConnection: undefined},
    record: () => good(undefined),
    recordSession: () => good(undefined),
    bootstrap: (...about) => openBootstrap(...about, program),
  });
  onTestFinished(() => running.close());
  running.setVisibilityCheck(() => true);
  const state = () => running.store.getState();
  const press = (key: string) => running.press({kind: 'key', key, text: key.length === 1 ? key : ''});
  const see = (look: () => void) => vi.waitFor(look, {timeout: 280_000, interval: 20});

  await see(() => expect(state().assessment.verdict.summary).toMatch(/^nothing is created yet: press B/));
  press('B');
  await see(() => expect(state().bootstrap).toMatchObject({phase: 'plan', armed: true, refusal: undefined}));
  expect(state().bootstrap).toMatchObject({
    sentences: expect.arrayContaining(['Start pg_node2 on vm2, pg_node3 on vm3, which join as standbys.']),
  });
  press('B');
  expect(state().bootstrap).toMatchObject({phase: 'plan', typed: 'B'});
  press('backspace');
  press('y');
  press('enter');
  expect(state().bootstrap).toMatchObject({phase: 'running'});

  press('escape');
  press('q');
  expect(state().question?.lines.join(' ')).toContain('run `pgaf bootstrap`');
  press('escape');
  press('B');
  expect(state().screens.at(-1)).toEqual({name: 'bootstrap'});

  await see(() => expect(state().bootstrap).toMatchObject({phase: 'ended'}));
  expect(state().bootstrap).toMatchObject({outcome: {ok: true}});
  expect(state().assessment.nodes.map(({reportedState}) => reportedState)).toEqual([
    'primary',
    'secondary',
    'secondary',
  ]);
  expect(records.map(({ended}) => ended?.how.kind)).toEqual([undefined, 'done']);
});
