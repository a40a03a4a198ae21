import {expect, test} from 'vitest';
import {probePlans} from '../../../../source/cluster/analysis/nodes/probe-plans.ts';
import {assess} from '../../../../source/cluster/assess.ts';
import type {NodeProbes, PeerFailure} from '../../../../source/cluster/readings/machine/node-probes.ts';
import type {HostSnapshot} from '../../../../source/cluster/snapshot.ts';
import {
  cluster,
  deadHost,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  sample,
  serverTime,
  standbyReading,
} from '../../example-cluster.ts';
import {both, dead, seeing} from '../../verdict/verdict-case.ts';

const peer = (id: number) => ({host: `ubuntu24.04-${id}`, address: monitorNode(id).host, port: 5432});
const large = (id: number): PeerFailure => ({...peer(id), fault: 'large-packets'});
const probed = (before: HostSnapshot, probes: Partial<NodeProbes>, at = now - 2000) => ({
  ...before,
  probes: sample({peers: [], ...probes}, {at}),
});
const waiting = (id: number) => host(id, {postgres: sample(standbyReading({receiverStatus: undefined}))});
const down = (id: number) => host(id, {postgres: failedSample('postgres-down', 'no server running')});
const findingsOf = (...given: Parameters<typeof cluster>) =>
  assess(cluster(...given), now).findings.filter(({severity}) => severity !== 'info');

test('no probe runs in a healthy cluster, for a lost VM, or for a node in maintenance', () => {
  expect(probePlans(cluster()).size).toBe(0);
  const nodes = [monitorNode(1), dead(2), monitorNode(3)];
  expect(probePlans(cluster({nodes, hosts: [seeing([3]), deadHost(2), host(3)]})).size).toBe(0);
  const resting = nodes.with(1, monitorNode(2, both('maintenance')));
  expect(probePlans(cluster({nodes: resting, hosts: [seeing([3]), down(2), host(3)]})).size).toBe(0);
});

test('all nodes probe the servers that run, and only the unwell node tries a write', () => {
  expect([...probePlans(cluster({hosts: [seeing([3]), down(2), host(3)]})).values()]).toEqual([
    {triesWrite: false, peers: [peer(3)]},
    {triesWrite: true, peers: [peer(1), peer(3)]},
    {triesWrite: false, peers: [peer(1)]},
  ]);
});

test('lost large packets come before the waiting commits, and no fix restarts or drops a node', () => {
  const hosts = [probed(seeing([], 4), {peers: [large(2), large(3)]}), waiting(2), waiting(3)];
  const findings = findingsOf({nodes: [monitorNode(1), dead(2, {health: 'good'}), dead(3, {health: 'good'})], hosts});
  expect(findings[0]).toMatchObject({
    code: 'network-fault',
    severity: 'critical',
    node: 'pg_node1',
    title: 'the network between ubuntu24.04-1 and both ubuntu24.04-2 and ubuntu24.04-3 loses large packets (MTU)',
  });
  expect(findings.map(({code}) => code)).toEqual(['network-fault', 'R03']);
  expect(findings.map(({remedy}) => remedy).join('\n')).not.toMatch(/:(?:drop|container|restart|reclone)/);
});

test('a connection that times out explains a standby that does not stream', () => {
  const peers = [{...peer(1), fault: 'no-connection', error: 'timed out'}] as const;
  expect(findingsOf({hosts: [seeing([3]), probed(waiting(2), {peers}), host(3)]})).toMatchObject([
    {
      code: 'network-fault',
      evidence: [`probe from pg_node2 to ${peer(1).address}:5432: a new connection fails: timed out`],
      remedy: expect.stringContaining(`sudo ufw allow proto tcp from ${peer(2).address} to any port 5432`),
    },
  ]);
});

test.each<[string, HostSnapshot, number]>([
  ['has not answered pgaf since', host(1, {postgres: sample(primaryReading(), {at: now - 3500})}), now - 100],
  ['has just started', host(1, {postgres: sample(primaryReading({startedAt: serverTime - 5000}))}), now - 2000],
  ['was probed a minute ago', seeing([3]), now - 60_000],
])('the network is not blamed if the peer %s', (_case, first, at) => {
  const findings = findingsOf({hosts: [first, probed(waiting(2), {peers: [large(1)]}, at), host(3)]});
  expect(findings.map(({code}) => code)).not.toContain('network-fault');
});

test('a failed write probe explains every finding of its node, and no fix can start at once', () => {
  const hosts = [seeing([3]), probed(down(2), {writeError: 'Input/output error'}), host(3)];
  const findings = findingsOf({nodes: [monitorNode(1), dead(2), monitorNode(3)], hosts});
  expect(findings[0]).toMatchObject({
    code: 'read-only-disk',
    title: 'the file system of pg_node2 on ubuntu24.04-2 refuses writes',
  });
  expect(findings.flatMap(({moves = []}) => moves).filter(({use}) => use === 'now')).toEqual([]);
});

test('an old primary that can neither be demoted nor join on its read-only disk leaves the cluster degraded, not changing', () => {
  const hosts = [seeing([3]), probed(down(2), {writeError: 'Read-only file system'}), host(3)];
  const levelOf = (old: Parameters<typeof monitorNode>[1]) => {
    const nodes = [monitorNode(1), monitorNode(2, {health: 'bad', stateAgeSeconds: 20, ...old}), monitorNode(3)];
    return assess(cluster({nodes, hosts}), now).verdict.level;
  };
  expect(levelOf({reportedState: 'primary', assignedState: 'demoted'})).toBe('degraded');
  expect(levelOf({reportedState: 'demoted', assignedState: 'catchingup'})).toBe('degraded');
});
