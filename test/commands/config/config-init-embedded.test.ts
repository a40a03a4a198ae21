import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {loadConfiguration} from '../../../source/config/load-configuration.ts';
import {resolveHost} from '../../../source/config/ssh-config/resolve-host.ts';
import {optionsReader} from '../../../source/config/ssh-config/ssh-client.ts';
import {connectionAdapters} from '../../../source/init/connection-adapters.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';
import {answerInit, placesIn} from './answer-init.ts';

test('config init finds the simulated cluster with nothing but Enter, and all checks of its file pass', async () => {
  const thread = await startEmbedded();
  onTestFinished(() => thread.close());
  const directory = mkdtempSync(join(tmpdir(), 'pgaf-init-embedded-'));
  onTestFinished(() => rmSync(directory, {recursive: true, force: true}));
  const {hosts} = thread.configuration;
  const entries = hosts.map(({name, ssh}) =>
    [
      `Host ${name}`,
      `  HostName ${ssh.address}`,
      `  Port ${ssh.port}`,
      `  User ${ssh.user}`,
      ...ssh.identityFiles.map(file => `  IdentityFile ${file}`),
      '  IdentitiesOnly yes',
      '  IdentityAgent none',
      ...ssh.knownHostsFiles.map(file => `  UserKnownHostsFile ${file}`),
    ].join('\n'),
  );
  const load = placesIn(directory);
  writeFileSync(load.sshConfigFile, `${entries.join('\n')}\n`);
  const context = {...load, readOptions: await optionsReader(load), directory};
  const {status, printed} = await answerInit(
    {},
    {},
    {
      directory,
      aliases: hosts.map(({name}) => name),
      real: {
        load,
        adapters: connectionAdapters(askNobody),
        resolve: (name, given) => resolveHost(name, given, context),
      },
    },
  );
  expect(printed).toContain('checks passed');
  expect(status).toBe(0);
  const found = await loadConfiguration(load);
  const placed = (all: typeof hosts) =>
    all.map(({name, ssh: {address, port}, node, monitor}) => [name, address, port, node, monitor?.container]);
  expect(found.ok && placed(found.value.clusters[0]?.hosts ?? [])).toEqual(placed(hosts));
});
