import {expect, test} from 'vitest';
import type {ActionKind, Situation} from '../../../source/actions/action.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {act} from '../../../source/commands/act/act.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {clusterWithFile} from '../cluster-with-file.ts';

/** Returns the action with a shorter time budget. */
function withBudget(kind: ActionKind, budgetSeconds: number): ActionKind {
  return {
    ...kind,
    of(request) {
      const action = kind.of(request);
      return {...action, plan: (situation: Situation) => ({...action.plan(situation), budgetSeconds})};
    },
  };
}

test('if the connection is cut while an action runs, the outcome is unknown and the exit status is 3', async () => {
  const {thread} = await clusterWithFile();
  const {configuration} = thread;
  const hosts = configuration.hosts.map(host => ({
    ...host,
    ssh: {...host.ssh, timing: {keepaliveMs: 1000, keepaliveMisses: 3}},
  }));
  const written = {stdout: '', stderr: ''};
  let cut: Promise<unknown> | undefined;
  const exitStatus = await act(
    {...configuration, hosts},
    {kind: withBudget(switchover, 3), request: {}},
    {dryRun: false, yes: true, force: false, json: true, readOnly: false},
    {
      stdout(text) {
        written.stdout += text;
      },
      stderr(text) {
        written.stderr += text;
        // The command has begun; a state that lasts a moment may never be seen.
        if (/\d s +vm3: Switchover/.test(written.stderr)) cut ??= thread.ask({ask: 'command', line: 'partition vm3'});
      },
      ask: askNobody,
      signal: new AbortController().signal,
      sleep: () => Promise.resolve(),
    },
    {
      operator: {user: 'ann', sudoUser: undefined, machine: 'bastion', sshConnection: undefined},
      record: () => good(undefined),
    },
  );
  expect(await cut).toMatchObject({ok: true});
  expect(exitStatus).toBe(3);
  expect(written.stderr).toContain('it may still succeed');
  expect(JSON.parse(written.stdout)).toMatchObject({
    outcome: 'unknown',
    steps: [...Array.from({length: 4}, () => ({state: 'succeeded'})), {state: 'unknown', exitCode: null}],
  });
});
