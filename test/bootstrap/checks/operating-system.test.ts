import {execFileSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {hostChecks} from '../../../source/bootstrap/checks/preflight.ts';
import {
  type HostSurvey,
  hostFactsScript,
  parseHostFacts,
  passingNamesLine,
} from '../../../source/bootstrap/survey/host/facts.ts';
import {watcherProgramChecks} from '../../../source/bootstrap/watchers/program-check.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {bareHost, hosts, orders} from '../fixtures.ts';

function doubts(more: Partial<HostSurvey>, cluster = orders) {
  const surveys = hosts.map(host => bareHost(host, host === 'vm1' ? more : {}));
  return hostChecks(cluster, surveys, undefined).filter(({result}) => result !== 'pass');
}

function factsOf(script: string, PATH = '/usr/bin:/bin') {
  return parseHostFacts(execFileSync('sh', ['-c', script, 'survey', '/'], {encoding: 'utf8', env: {PATH}}), 0, 0);
}

test("a bootstrap warns if the cluster's address is from DHCP, and not of another interface", () => {
  const folder = temporaryFolder();
  const doubtsWith = (first: string, second: string) => {
    const lines = `2: eth0 inet 10.0.0.11/24 scope global ${first} eth0\n3: eth1 inet 10.9.0.5/24 scope global ${second} eth1`;
    writeFileSync(join(folder, 'ip'), `#!/bin/sh\necho '${lines}'\n`, {mode: 0o755});
    const {leasedAddresses = []} = factsOf(hostFactsScript, `${folder}:/usr/bin:/bin`);
    return doubts({leasedAddresses});
  };
  expect(doubtsWith('dynamic', '')).toMatchObject([{id: 'leased-address', result: 'warn'}]);
  expect(doubtsWith('', 'dynamic')).toEqual([]);
});

test('a bootstrap warns of the names that cloud-init removes from /etc/hosts', () => {
  const etc = temporaryFolder();
  mkdirSync(join(etc, 'cloud/templates'), {recursive: true});
  writeFileSync(join(etc, 'cloud/templates/hosts.debian.tmpl'), '127.0.1.1 {{hostname}}\n10.0.0.13 vm3\n');
  const nodes = orders.nodes.map(node => ({...node, address: node.host}));
  const doubtsWith = (comment: string) => {
    writeFileSync(join(etc, 'hosts'), `# ${comment}\n127.0.1.1 vm1\n10.0.0.12 vm2 # db\n10.0.0.13 vm3\n`);
    const {passingNames = []} = factsOf(passingNamesLine(etc));
    return doubts({passingNames}, {...orders, nodes, monitor: {...orders.monitor, address: 'vm3'}});
  };
  expect(doubtsWith("Your system has configured 'manage_etc_hosts' as True.")).toMatchObject([
    {result: 'warn', fault: 'cloud-init removes vm2 from /etc/hosts at the next boot'},
  ]);
  expect(doubtsWith('written manually')).toEqual([]);
});

test('a clock that is right now, but not synchronized, gets the advice for any time service', () => {
  const {isClockUnsynchronized = expect.fail('not parsed')} = parseHostFacts('synchronized no', 0, 0);
  expect(doubts({isClockUnsynchronized})).toMatchObject([
    {result: 'warn', remedy: expect.stringContaining('set-ntp true')},
  ]);
});

test.each([
  ['docker-down', 'snap start docker'],
  ['docker-permission', 'addgroup --system docker'],
] as const)('%s has the fix for a snap', (kind, fix) => {
  const docker = {problem: bad(kind, 'no', {remedy: 'systemctl'}).problem};
  expect(doubts({docker, isDockerSnap: true})).toMatchObject([{id: 'docker', remedy: expect.stringContaining(fix)}]);
});

test('a bootstrap on arm64 is refused if their Node cannot be downloaded, and asks for none on the same system', async () => {
  const program = vi.fn(async () => bad('configuration', 'cannot download it'));
  const checksOn = (architecture: string) =>
    watcherProgramChecks([{host: 'vm1', architecture}], {program}, 'linux-x64');
  expect([await checksOn('x86_64'), program.mock.calls]).toEqual([[], []]);
  expect(await checksOn('aarch64')).toMatchObject([{result: 'fail', fault: 'cannot download it'}]);
});

test('a full /var/lib/containerd refuses a new image, although the volumes have disk space', () => {
  const {folder: usual = expect.fail('no folder')} = bareHost('vm1');
  const folder = {...usual, imageStore: {path: '/var/lib/containerd', freeBytes: 600 * 1024 ** 2}};
  const fault = expect.stringContaining('600 MB is free in /var/lib/containerd');
  expect(doubts({folder, image: undefined})).toMatchObject([{id: 'image-disk', result: 'fail', fault}]);
  expect(doubts({folder})).toMatchObject([{id: 'image-disk', result: 'warn'}]);
  expect(doubts({folder, freeBytes: folder.imageStore.freeBytes})).toMatchObject([{id: 'disk'}]);
});
