import {expect, test} from 'vitest';
import type {ActionKind} from '../../../source/actions/action.ts';
import {check} from '../../../source/actions/checks/check.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {act} from '../../../source/commands/act/act.ts';
import {good} from '../../../source/outcome/outcome.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {clusterWithFile} from '../cluster-with-file.ts';

/** An action whose only check fails until it has seen this many readings of a node's files. */
function needingReadings(count: number): ActionKind {
  const seen = new Set<unknown>();
  return {
    ...switchover,
    of: request => ({
      ...switchover.of(request),
      preflight({snapshot}) {
        seen.add(snapshot.hosts.find(({node}) => node !== undefined)?.nodeSetup);
        return [check('setup-timeline', seen.size >= count, 'the files were read', '')];
      },
    }),
  };
}

test.each([
  ['runs if they pass then', 2, 0],
  ['refuses if they still fail', Infinity, 4],
])('a command reads the files of the servers again before it refuses for them, and %s', async (_, count, status) => {
  const {thread} = await clusterWithFile();
  const ignore = () => undefined;
  const exitStatus = await act(
    thread.configuration,
    {kind: needingReadings(count), request: {}},
    {dryRun: true, yes: true, force: false, json: false, readOnly: false},
    {
      stdout: ignore,
      stderr: ignore,
      ask: askNobody,
      signal: new AbortController().signal,
      sleep: async () => undefined,
    },
    {
      operator: {user: 'oncall', sudoUser: undefined, machine: 'bastion', sshConnection: undefined},
      record: () => good(undefined),
    },
  );
  expect(exitStatus).toBe(status);
});
