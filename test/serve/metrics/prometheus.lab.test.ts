import {spawnSync} from 'node:child_process';
import {join} from 'node:path';
import {beforeAll, expect, test} from 'vitest';
import {movePrimary} from '../../lab/faults/move-primary.ts';
import type {Lab} from '../../lab/lab.ts';
import {installPackages} from '../../lab/machines/packages.ts';
import {builtProgram} from '../../lab/program/built-program.ts';
import {sharedLab} from '../../lab/shared-lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {startServe} from '../run-serve.ts';
import {rulesFile, startPrometheus} from './prometheus.ts';
import {addressOf} from './served-address.ts';

const minutes = 60_000;
let lab: Lab;

beforeAll(async () => {
  await installPackages(console.error, [['promtool', 'prometheus']]);
  await builtProgram(console.error);
  lab = await sharedLab();
});

function expectAccepted(words: readonly string[], input = ''): void {
  const {status, stdout, stderr} = spawnSync('promtool', words, {input, encoding: 'utf8'});
  expect(status, stdout + stderr).toBe(0);
}

const serveLab = () => addressOf(startServe(temporaryFolder(), lab.configFile, '--listen', '0'));
const scrape = async (address: URL) => (await fetch(new URL('/metrics', address))).text();

test('promtool accepts the rules, and they fire when they should', () => {
  expectAccepted(['check', 'rules', '--lint=all', rulesFile]);
  expectAccepted(['test', 'rules', join(import.meta.dirname, 'rules-cases.yaml')]);
});

test('promtool accepts the metrics of a real cluster', async () => {
  const address = await serveLab();
  const wanted = ['writable', 'node_lag_seconds', 'node_timeline', 'node_connections', 'node_disk_free_bytes'];
  const metrics = await waitUntil(`there are values for ${wanted}`, 2 * minutes, async () => {
    const text = await scrape(address);
    return wanted.every(name => text.includes(`\npgaf_${name}{`)) && text;
  });
  expectAccepted(['check', 'metrics'], metrics);
});

test(
  'the alerts of a real Prometheus fire at a power cut, and end',
  async () => {
    await movePrimary(lab, 'pg_node1');
    const address = await serveLab();
    const query = await startPrometheus(address);
    const finds = async (text: string) => (await query(text)).length > 0;
    const firing = (name: string) => finds(`ALERTS{alertname="${name}",alertstate="firing",cluster="${lab.name}"}`);
    await waitUntil('Prometheus sees that writes work', 2 * minutes, () => finds('pgaf_writable == 1'));
    expect(await query('ALERTS{alertstate="firing"}')).toEqual([]);
    try {
      await lab.fault('poweroff', 'vm1');
      const began = performance.now();
      const seconds = () => Math.round((performance.now() - began) / 1000);
      await waitUntil('PgafWritesDown fires', 2 * minutes, () => firing('PgafWritesDown'));
      const fired = seconds();
      expectAccepted(['check', 'metrics'], await scrape(address));
      await waitUntil('PgafWritesDown ends', 2 * minutes, async () => !(await firing('PgafWritesDown')));
      console.log(`PgafWritesDown fired ${fired} s after the power cut, and ended after ${seconds()} s`);
      expect(await finds('pgaf_writable == 1')).toBe(true);
      expect(await query('{__name__=~"pgaf_node_(timeline|connections|lag_.*|disk_.*)",node="pg_node1"}')).toEqual([]);
      await waitUntil('PgafFinding fires for the lost node', 3 * minutes, () => firing('PgafFinding'));
    } finally {
      await lab.restore();
    }
    await waitUntil('no alert is left', 3 * minutes, async () => !(await finds('ALERTS{alertstate="firing"}')));
  },
  12 * minutes,
);
