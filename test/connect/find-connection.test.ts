import {expect, test} from 'vitest';
import {connectionDetailsOf} from '../../source/connect/connection-details.ts';
import {findConnection} from '../../source/connect/find-connection.ts';
import {bad, good} from '../../source/outcome/outcome.ts';
import type {HostConnection} from '../../source/ssh/host-connection.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {snapshot} from '../snapshots/snapshot.ts';

const cluster = clusterOf({database: {name: 'shop', user: 'shopper', from: ['samenet']}});

/** The details of a cluster whose hosts have no file of the application. `isLate` selects the commands that time out. */
async function detailsWhen(isLate: (argv: readonly string[]) => boolean) {
  const unused = () => Promise.reject(new Error('not used'));
  const host: HostConnection = {
    ...{name: 'vm1', link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{stream: unused, session: unused, forward: unused, close: () => Promise.resolve()},
    async run(argv) {
      if (isLate(argv)) return bad('timeout', 'no answer within 8 s');
      const stdout = argv.includes('folder') ? 'folder /opt/pgaf\n' : '';
      return good({exitCode: stdout === '' ? 1 : 0, signal: null, stdout, stderr: ''});
    },
  };
  const facts = await findConnection(cluster, snapshot(), () => host);
  return connectionDetailsOf(cluster, facts);
}

test.each(['folder', 'read'])('`connect` does not call the password missing when `%s` times out', async late => {
  const {problem, notes} = await detailsWhen(argv => argv.includes(late));
  expect(problem?.detail).toContain('vm1: no answer within 8 s');
  expect(notes).toContain('vm1: no answer within 8 s');
  expect(notes.join('\n')).not.toContain('change-application-password');
});

test('`connect` calls the password missing when the hosts answer without its file', async () => {
  const {problem, notes} = await detailsWhen(() => false);
  expect(problem).toBeUndefined();
  expect(notes).toEqual([expect.stringContaining('No host has /opt/pgaf/application.env')]);
});
