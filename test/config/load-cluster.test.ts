import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {loadConfiguredCluster} from '../../source/config/load-cluster.ts';

test('only the hosts of the chosen cluster are looked up in ssh_config', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'pgaf-clusters-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const config = path.join(folder, 'pgaf.yaml');
  const cluster = (name: string, jump: string) =>
    `  - name: ${name}\n    hosts: [{name: vm1, address: 192.0.2.1, jump: ${jump}}]\n`;
  writeFileSync(config, `clusters:\n${cluster('orders', 'none')}${cluster('billing', 'no host')}`);
  expect(await loadConfiguredCluster({config, cluster: 'orders'})).toMatchObject({value: {name: 'orders'}});
  expect(await loadConfiguredCluster({config, cluster: 'billing'})).toMatchObject({
    problem: {message: expect.stringMatching(/pgaf\.yaml:5:\d+: the jump host `no host` of vm1 is not valid/)},
  });
  expect(await loadConfiguredCluster({config})).toMatchObject({
    problem: {message: `${config} has several clusters: \`orders\`, \`billing\``},
  });
});
