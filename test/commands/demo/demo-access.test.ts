import {mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {preparedCommands} from '../../../source/commands/console/prepared-commands.ts';
import {enterDemo, inDemo, isDemoFile, writeAccess} from '../../../source/commands/demo/demo-access.ts';
import {hasEnded, writeKeys} from '../../../source/config/demo-folder.ts';
import {loadConfiguration, locationsOfProcess} from '../../../source/config/load-configuration.ts';
import {nameOf} from '../../../source/console/actions/prepared-command.ts';
import {demoConfiguration} from '../../../source/simulator/embedded/demo-configuration.ts';

const hosts = [
  {
    name: 'vm1',
    address: '127.0.0.1',
    port: 4001,
    hostKey: 'ssh-ed25519 AAAA',
    node: {container: 'pg_node1', port: 5432},
    monitor: undefined,
  },
  {
    name: 'vm2',
    address: '127.0.0.1',
    port: 4002,
    hostKey: 'ssh-ed25519 BBBB',
    node: {container: 'pg_node2', port: 5433},
    monitor: {container: 'pg_monitor', port: 6000},
  },
];

/** The folder of a simulated cluster that runs until the test ends, and the files for a second terminal in it. */
function running() {
  const folder = writeKeys('the private key', hosts);
  onTestFinished(() => folder.forget());
  const cluster = demoConfiguration(hosts, folder);
  return {folder, cluster, access: writeAccess(folder.path, cluster, new URL('file:///opt/pgaf/cli.js'))};
}

test('the configuration file of a simulated cluster leads to the same hosts as its own console', async () => {
  const {cluster, access} = running();
  const loaded = await loadConfiguration({...locationsOfProcess(access.file), sshConfigFile: 'none'});
  if (!loaded.ok) throw new Error(loaded.problem.message);
  const [read] = loaded.value.clusters;
  expect(read?.name).toBe(cluster.name);
  for (const [index, host] of cluster.hosts.entries()) {
    const {agentSocket: _, ...ssh} = host.ssh;
    expect(read?.hosts[index]).toMatchObject({name: host.name, ssh, docker: host.docker});
    expect(read?.hosts[index]?.node).toEqual(host.node);
    expect(read?.hosts[index]?.monitor).toEqual(host.monitor);
  }
});

test('only its user can read the files of a simulated cluster', () => {
  const {access} = running();
  expect(statSync(dirname(access.file)).mode & 0o777).toBe(0o700);
  expect(statSync(access.file).mode & 0o777).toBe(0o600);
  expect(readFileSync(access.command, 'utf8')).toContain(` /opt/pgaf/cli.js --config ${access.file} "$@"`);
});

test('the audit log of a simulated cluster is kept in its own folder', () => {
  const {folder, access} = running();
  const environment: Record<string, string | undefined> = {XDG_STATE_HOME: '/home/me/state'};
  expect(enterDemo(access.file, environment)).toBeUndefined();
  expect(environment.XDG_STATE_HOME).toMatch(new RegExp(`^${folder.path}/`));
});

test('a second terminal is told that a simulated cluster has nothing to undo', () => {
  const {file} = running().access;
  expect(enterDemo(file, {}, 'undo')?.message).toMatch(/^pgaf undo needs a real cluster/);
  expect(enterDemo(file, {}, 'status')).toBeUndefined();
  expect([file, '/etc/pgaf.yaml'].map(isDemoFile)).toEqual([true, false]);
});

test('the configuration of a simulated cluster that has ended is refused, and the message says how to get a new one', () => {
  const {folder, access} = running();
  folder.forget();
  const environment = {};
  expect(enterDemo(access.file, environment)).toMatchObject({
    message: `the simulated cluster of ${access.file} has ended`,
    remedy: expect.stringContaining('pgaf demo'),
  });
  expect(environment).toEqual({});
});

test('a folder that a killed demo left behind counts as ended', () => {
  const {folder} = running();
  expect(hasEnded(folder.path)).toBe(false);
  const owner = join(folder.path, 'owner');
  // No process has this pid: Linux pids end at 4,194,304.
  writeFileSync(owner, readFileSync(owner, 'utf8').replace(/\d+\n$/, '99999999\n'));
  expect(hasEnded(folder.path)).toBe(true);
});

test('a configuration that no demo wrote is left alone, also when it does not exist', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pgaf-own-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const environment = {};
  mkdirSync(join(folder, 'pgaf-demo-notes'));
  for (const file of ['pgaf.yaml', 'pgaf-demo-notes/pgaf.yaml', 'missing/pgaf.yaml'])
    expect(enterDemo(join(folder, file), environment)).toBeUndefined();
  expect(environment).toEqual({});
});

test("the demo's console keeps only the changes that its VMs can run", () => {
  const kept = preparedCommands({}).filter(command => inDemo(command) === command);
  expect(kept.map(nameOf)).toEqual(['bootstrap', 'apply', 'add-node', 'teardown']);
});
