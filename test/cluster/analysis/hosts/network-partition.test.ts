import {expect, test} from 'vitest';
import {assess} from '../../../../source/cluster/assess.ts';
import type {KeeperInspection} from '../../../../source/cluster/readings/containers/keeper-inspection.ts';
import type {MonitorNode} from '../../../../source/cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../../../source/cluster/snapshot.ts';
import {cluster, failedSample, host, monitorNode, now, sample} from '../../example-cluster.ts';
import {dead, seeing} from '../../verdict/verdict-case.ts';

/** The monitor neither hears from pg_node2 nor connects to it, while its container runs. */
function findingsOf(second: HostSnapshot, states: Partial<MonitorNode> = {}): readonly string[] {
  const nodes = [monitorNode(1), {...dead(2), ...states}, monitorNode(3)];
  const {findings} = assess(cluster({nodes, hosts: [seeing([3]), second, host(3)]}), now);
  return findings.filter(({node}) => node === 'pg_node2').map(({code, title}) => `${code} ${title}`);
}

test('a network partition is diagnosed when PostgreSQL of the standby answers pgaf', () => {
  expect(findingsOf(host(2))).toContainEqual(
    expect.stringMatching(/^node-silent the network between ubuntu24\.04-2 and ubuntu24\.04-3 is cut: pg_node2 runs/),
  );
});

test('a late report means a network partition only if the monitor cannot connect either', () => {
  const late = (health: MonitorNode['health']) =>
    findingsOf(host(2), {reportAgeSeconds: 8, healthAgeSeconds: 4, health});
  expect(late('bad')).toContainEqual(expect.stringMatching(/^node-silent the network /));
  expect(late('good')).toEqual([]);
});

test.each<[string, Partial<MonitorNode>]>([
  ['PostgreSQL of the standby is down too', {}],
  ['an old primary rewinds its data', {reportedState: 'demoted', assignedState: 'catchingup'}],
])('the network is not blamed when %s', (_case, states) => {
  const found = findingsOf(host(2, {postgres: failedSample('postgres-down', 'no server running')}), states);
  expect(found.filter(text => text.includes('network'))).toEqual([]);
  expect(found).toContainEqual(expect.stringMatching(/^postgres-down /));
});

test.each<[KeeperInspection, string | undefined]>([
  [{stall: 'zombie', idleSeconds: 1, reachesMonitor: true}, 'the postmaster is a zombie'],
  [{stall: 'shutdown', idleSeconds: 20, reachesMonitor: true}, 'PostgreSQL cannot stop'],
  [{stall: 'idle', idleSeconds: 40, reachesMonitor: true}, 'pg_autoctl does nothing'],
  [{stall: 'idle', idleSeconds: 40, reachesMonitor: false}, undefined],
  [{stall: 'idle', idleSeconds: 20, reachesMonitor: true}, undefined],
  [{stall: 'work', idleSeconds: 400, reachesMonitor: true}, undefined],
])('pgaf advises a restart of the container only if it has seen pg_autoctl hang: %j', (look, evidence) => {
  const second = host(2, {postgres: failedSample('postgres-down', 'no server running'), keeperLook: sample(look)});
  const nodes = [monitorNode(1), dead(2), monitorNode(3)];
  const {findings} = assess(cluster({nodes, hosts: [seeing([3]), second, host(3)]}), now);
  const hangs = findings.filter(({title}) => title.startsWith('pg_autoctl of pg_node2 hangs'));
  expect(hangs.map(finding => finding.evidence[0])).toEqual(evidence ? [expect.stringContaining(evidence)] : []);
  expect(findings[0]?.remedy.includes(':container restart pg_node2')).toBe(evidence !== undefined);
});

test('pg_autoctl does not hang if it has reported since pgaf saw it idle', () => {
  const keeperLook = sample<KeeperInspection>(
    {stall: 'idle', idleSeconds: 90, reachesMonitor: true},
    {at: now - 20_000},
  );
  const second = host(2, {postgres: failedSample('postgres-down', 'no server running'), keeperLook});
  expect(findingsOf(second, {reportAgeSeconds: 90}).join()).toContain('pg_autoctl of pg_node2 hangs');
  expect(findingsOf(second, {reportAgeSeconds: 12}).join()).not.toContain('hangs');
});
