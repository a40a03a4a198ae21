import {existsSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {executeStep} from '../../../source/actions/run/execute-step.ts';
import {actionSteps} from '../../../source/bootstrap/apply/action-steps.ts';
import type {BootstrapStep} from '../../../source/bootstrap/plan/step.ts';
import {monitorGuard, standbyGuard} from '../../../source/bootstrap/plan/step-guards.ts';
import type {IdentityGuard} from '../../../source/docker/guarded-command.ts';
import {situationAt} from '../../actions/run/stepwise.ts';
import {fakeDocker} from '../../docker/fake-docker.ts';
import {openLocalHost} from '../../docker/local-host.ts';
import {monitorNode, snapshot} from '../../snapshots/snapshot.ts';
import {clusterOf, orders} from '../fixtures.ts';
import {adaptersWithout} from '../work-adapters.ts';

/** Applies one step, `docker restart db`, on a host whose container reports this identity. */
async function restarted(identity: string, proofOf: (docker: readonly string[]) => IdentityGuard) {
  const docker = fakeDocker(
    `case $1 in restart) echo restarted >"$folder/done";; *) echo "pgaf_identity ${identity} name=db";; esac`,
  );
  const host = openLocalHost();
  onTestFinished(async () => {
    await host.close();
    docker.remove();
  });
  const step: BootstrapStep = {
    ...{kind: 'command', host: 'vm1', title: 'restart db'},
    argv: [...docker.docker, 'restart', 'db'],
    proof: proofOf(docker.docker),
  };
  const configuration = clusterOf({});
  const adapters = adaptersWithout(configuration, {
    host: () => host,
    snapshot,
    subscribe: () => () => {},
    refresh() {},
  });
  const [restart] = actionSteps(orders, [step], {configuration, adapters});
  if (restart?.kind !== 'command') throw new Error('the plan does not begin with the restart');
  const lines: string[] = [];
  const ended = await executeStep(host, restart, line => lines.push(line), restart.proof?.(situationAt()));
  const isRestarted = existsSync(docker.path('done'));
  expect(ended).toMatchObject({value: {exitCode: isRestarted ? 0 : 97}});
  return isRestarted ? 'restarted' : lines.join('\n');
}

const standby = (docker: readonly string[]) => standbyGuard(docker, 'db', monitorNode(2));
const monitor = (docker: readonly string[]) => monitorGuard(docker, 'db');
const system = 'system=7277694203142172922';

test.each([
  ['a standby that is still one', `node=2 ${system} role=standby`, standby, 'restarted'],
  ['a standby that is the primary now', `node=2 ${system} role=primary`, standby, 'refused: db has become the primary'],
  [
    'another node in a container of that name',
    `node=3 ${system} role=standby`,
    standby,
    'refused: db is not node 2 of the monitor',
  ],
  ['the monitor', 'node= system=5 role=primary', monitor, 'restarted'],
  [
    'a data node that has the name of the monitor',
    `node=1 ${system} role=primary`,
    monitor,
    'refused: db is not the monitor, but data node 1',
  ],
])(
  'a bootstrap verifies the identity of a container before it restarts or stops it: %s',
  async (_, identity, proof, words) => {
    expect(await restarted(identity, proof)).toBe(words);
  },
);
