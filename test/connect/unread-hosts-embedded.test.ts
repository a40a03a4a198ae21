import {generateKeyPairSync} from 'node:crypto';
import {readdirSync, writeFileSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {connectionPage} from '../../source/commands/console/connection-page.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {collect} from '../../source/watch/collect.ts';
import {clusterWithFile} from '../commands/cluster-with-file.ts';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';

const errorOfEachHost = /^ *vm1 \(.*key.*^ *vm2 \(.*key.*^ *vm3 \(.*key/ms;

async function clusterWithWrongKey() {
  const cluster = await clusterWithFile();
  const {privateKey} = generateKeyPairSync('ec', {namedCurve: 'P-256'});
  const [file = ''] = cluster.thread.configuration.hosts.flatMap(({ssh}) => ssh.identityFiles);
  writeFileSync(file, privateKey.export({type: 'sec1', format: 'pem'}));
  return cluster;
}

test.each(['node', '--router', '--tunnel'])(
  "`pgaf connect %s` prints each host's error and writes no router when every SSH login is refused",
  async argument => {
    const {config} = await clusterWithWrongKey();
    const home = temporaryFolder();
    expect(await ended(startPgafAt(home, '--config', config, 'connect', argument))).toEqual({
      exitCode: 69,
      stdout: '',
      stderr: expect.stringMatching(errorOfEachHost),
    });
    expect(readdirSync(home).filter(name => name.endsWith('-router'))).toEqual([]);
  },
);

test('`:connect node` refuses, and copies no setting, when every SSH login is refused', async () => {
  const cluster = (await clusterWithWrongKey()).thread.configuration;
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: askNobody, readOnly: true});
  onTestFinished(collector.close);
  await collector.settled(60_000);
  const context = {
    ...{cluster, collector, ask: askNobody, signal: new AbortController().signal},
    copy: () => expect.fail('a setting was copied'),
    addresses: () => expect.fail('the page of --all was shown'),
  };
  const request = {framework: 'node', reader: false, tunnel: false};
  expect(await connectionPage(request, context, {})).toMatchObject({
    ok: false,
    problem: {detail: expect.stringMatching(errorOfEachHost)},
  });
});
