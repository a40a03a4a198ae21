import {execFileSync} from 'node:child_process';
import {expect, onTestFinished, test, vi} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {formatUfwRules} from '../../source/cluster/fixes/firewall-fix.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import {current} from '../../source/cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {good} from '../../source/outcome/outcome.ts';
import {watchPorts} from '../../source/watch/watch-ports.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';
import {cluster, deadHost, failedSample, host, monitorNode, now, sample} from '../cluster/example-cluster.ts';

const router = {container: 'router', port: 5000, readPort: 5001, pool: {port: 5002, size: 20}};
const address = (id: number) => monitorNode(id).host;

/** A VM with a router, whose containers pgaf has created. */
function vm(id: number, more: Partial<HostSnapshot> = {}, network = 'host'): HostSnapshot {
  const making = {command: 'create', dataDirectory: undefined, network} as const;
  const containers = current(host(id).containers)?.map(each => ({...each, mounts: [startScriptPath], making}));
  return host(id, {router, containers: sample(containers ?? []), ...more});
}

/** Watches a cluster in which packets from other VMs to each `ADDRESS PORT` in `dropped` get no answer. */
function watch(hosts: readonly HostSnapshot[] = [vm(1), vm(2), vm(3)], once = false) {
  vi.useFakeTimers();
  const state: {snapshot: Snapshot; dropped: readonly string[]; commands: number} = {
    snapshot: cluster({hosts}),
    dropped: [],
    commands: 0,
  };
  const vms = clusterOf({}).hosts.map((configuration, index) => {
    const {name} = host(index + 1);
    const isDropped = (target: string) => state.dropped.includes(target) && !target.startsWith(address(index + 1));
    const run = async (argv: readonly string[]) => {
      state.commands += 1;
      const lines = argv.slice(4).map((target, number) => `pgaf_port ${number} ${isDropped(target) ? 124 : 0} \n`);
      return good({exitCode: 0, signal: null, stdout: lines.join(''), stderr: ''});
    };
    return {configuration: {...configuration, name}, connection: {name, run}};
  });
  const ports = watchPorts(
    vms,
    () => state.snapshot,
    {now: () => Date.now(), once},
    closedPorts => {
      state.snapshot = {...state.snapshot, closedPorts};
    },
  );
  onTestFinished(() => {
    ports.close();
    vi.useRealTimers();
  });
  const findings = () => assess(state.snapshot, now).findings.filter(({code}) => code === 'network-fault');
  return {state, ports, findings, pass: (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000)};
}

test('ports of a router and a pool that close later are a finding with the ufw line, until they open again', async () => {
  const {state, findings, pass} = watch();
  await pass(30);
  expect(findings()).toEqual([]);
  state.dropped = [`${address(2)} 5000`, `${address(2)} 5002`];
  await pass(300);
  const rules = [1, 3].map(id => `sudo ufw allow proto tcp from ${address(id)} to any port 5000,5002`).join('; ');
  expect(findings()).toMatchObject([
    {
      severity: 'warning',
      title: 'a firewall closes the ports 5000, 5002 of ubuntu24.04-2 to other VMs',
      remedy: expect.stringContaining(`on ubuntu24.04-2: ${rules}`),
    },
  ]);
  state.dropped = [];
  await pass(10);
  expect(findings()).toEqual([]);
});

test('open ports cost one command on each VM in five minutes', async () => {
  const {state, pass} = watch();
  await pass(3600);
  expect(state.commands).toBe(3 * 12);
});

test("`status` finds the monitor's closed port on a VM without the monitor, and tries nothing afterwards", async () => {
  const {state, ports, findings, pass} = watch(undefined, true);
  state.dropped = [`${address(1)} 6000`];
  await ports.tryOnce();
  expect(findings()).toMatchObject([{title: expect.stringContaining('port 6000 of ubuntu24.04-1')}]);
  await pass(3600);
  expect(state.commands).toBe(6);
});

test.each([
  ['that pgaf did not create', [host(1), host(2), host(3)]],
  ['with published ports', [1, 2, 3].map(id => vm(id, {}, 'bridge'))],
  ['with an unwell node', [vm(1), vm(2, {postgres: failedSample('postgres-down', 'no server running')}), vm(3)]],
])('no port is tried in a cluster %s', async (_what, hosts) => {
  const {state, pass} = watch(hosts);
  await pass(600);
  expect(state.commands).toBe(0);
});

test('the ports of a lost VM are no finding, and those of the others still are', async () => {
  const {state, pass} = watch([vm(1), deadHost(2), vm(3)]);
  state.dropped = [`${address(2)} 5000`, `${address(3)} 5001`];
  await pass(30);
  expect(state.snapshot.closedPorts).toMatchObject([{from: 'ubuntu24.04-1', host: 'ubuntu24.04-3', port: 5001}]);
});

test('the ufw line resolves a name, because ufw takes only addresses', () => {
  const tools = 'sudo() { echo "$@"; }; getent() { echo "10.0.0.7 STREAM $2"; echo "10.0.0.7 DGRAM"; }';
  const output = execFileSync('sh', ['-c', `${tools}; ${formatUfwRules(['db1'], [5000])}`], {encoding: 'utf8'});
  expect(output).toBe('ufw allow proto tcp from 10.0.0.7 to any port 5000\n');
});
