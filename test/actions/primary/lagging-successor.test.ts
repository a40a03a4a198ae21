import {describe, expect, test} from 'vitest';
import {finishElection} from '../../../source/actions/primary/finish-election.ts';
import {actionKinds} from '../../../source/actions/registry.ts';
import {mayRun, openAction} from '../../../source/actions/run/action-run.ts';
import {lsnAt} from '../../../source/cluster/lsn.ts';
import {startScriptRevision} from '../../../source/cluster/readings/containers/start-script-revision.ts';
import {current} from '../../../source/cluster/sample.ts';
import type {MonitorNode} from '../../../source/cluster/servers/monitor-reading.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {fixOffer} from '../../../source/triage/fix-action.ts';
import {at, replicationRow} from '../../snapshots/snapshot.ts';
import {checksOf, cluster, sentenceOf, situationOf} from '../situation.ts';

const megabytes = (count: number) => lsnAt(BigInt(count * 1024 ** 2));
const both = (state: MonitorNode['reportedState']) => ({reportedState: state, assignedState: state});
const request = {node: 'pg_node2'};

/** pg_node1 was lost 100 MB ahead of its standbys. pg_node2 has the higher priority. */
function lostDuringImport(primary: Partial<MonitorNode> = {}, standbys: Partial<MonitorNode> = {}): Snapshot {
  const waiting = {...both('report_lsn'), lsn: megabytes(100), stateAgeSeconds: 20, ...standbys};
  const lost = {assignedState: 'draining', health: 'bad', reportAgeSeconds: 40, lsn: megabytes(200)} as const;
  return cluster({
    nodes: {1: {...lost, ...primary}, 2: waiting, 3: {...waiting, candidatePriority: 10}},
    streaming: null,
    numberSyncStandbys: standbys.replicationQuorum === false ? 0 : 1,
  });
}

function withTwoNodes(of: Snapshot): Snapshot {
  const reading = current(of.monitor);
  if (reading === undefined) throw new Error('the snapshot has no monitor');
  const value = {
    ...reading,
    nodes: reading.nodes.slice(0, 2),
    formation: {...reading.formation, numberSyncStandbys: 0},
  };
  return {
    ...of,
    monitor: {value, at, source: 'monitor'},
    hosts: of.hosts.map(host => (host.name === 'vm3' ? {...host, node: undefined} : host)),
  };
}

const findingOf = (of: Snapshot, code: string) => situationOf(of).assessment.findings.find(each => each.code === code);

describe('a failover that only the lag of the standbys prevents', () => {
  test.each([
    ['three nodes', lostDuringImport()],
    ['two nodes', withTwoNodes(lostDuringImport({assignedState: 'primary'}, both('secondary')))],
  ])('is named with %s, and the key ! lets it go ahead', (_, snapshot) => {
    const situation = situationOf(snapshot);
    expect(findingOf(snapshot, 'R08')?.title).toContain('is 100 MB behind pg_node1');
    expect(situation.assessment.verdict.summary).not.toContain('fails over');
    expect(fixOffer(situation, actionKinds).action).toMatchObject({kind: finishElection, request});
    expect(checksOf(finishElection, request, snapshot)).toEqual({failed: [], warned: []});
    expect(finishElection.of(request).plan(situation).meaning.join()).toContain('100 MB of WAL that only pg_node1 has');
  });

  test.each([
    ['committed without a standby', lostDuringImport(both('wait_primary'))],
    ['no standby is synchronous', lostDuringImport({}, {replicationQuorum: false})],
  ])('says that commits can be lost: %s', (words, snapshot) => {
    expect(findingOf(snapshot, 'R08')?.remedy).toContain('can lose acknowledged commits');
    expect(sentenceOf(finishElection, request, snapshot, 'synchronous')).toContain(words);
  });

  test('is first left to the automatic repair', () => {
    expect(findingOf(lostDuringImport({}, {stateAgeSeconds: 3}), 'R08')).toBeUndefined();
  });

  test.each([
    ['a node that the monitor would not choose', 'pg_node3', lostDuringImport()],
    ['a primary that reports', 'pg_node2', lostDuringImport({reportAgeSeconds: 1})],
    ['standbys on another timeline', 'pg_node2', lostDuringImport({timeline: 9})],
    ['silent standbys', 'pg_node2', lostDuringImport({}, {reportAgeSeconds: 30})],
  ])('is not forced with %s', (_, node, snapshot) => {
    expect(mayRun(openAction(finishElection.of({node}), situationOf(snapshot), true))).toBe(false);
  });
});

test.each([
  [{gateRevision: startScriptRevision}, false],
  [{gateRevision: startScriptRevision, repairsAreOff: true}, true],
  [{gateRevision: startScriptRevision - 1}, true],
] as const)('with the start script %j, a finding says that a large lag prevents a failover: %s', (script, prevents) => {
  const of = cluster({postgres: {replication: [2, 3].map(id => replicationRow(id, {replayLagBytes: 1e8}))}});
  const monitorDisk = {
    value: {filesystems: [], walBytes: 0, logBytes: 0, leftovers: [], ...script},
    at,
    source: 'test',
  };
  const snapshot = {...of, hosts: of.hosts.map(host => (host.monitor === undefined ? host : {...host, monitorDisk}))};
  expect(findingOf(snapshot, 'R24') !== undefined).toBe(prevents);
});

test('the fix for a read-only primary without standbys is a standby, not making it writable', () => {
  const silent = {assignedState: 'catchingup', health: 'bad', reportAgeSeconds: 60} as const;
  const snapshot = cluster({nodes: {2: silent, 3: silent}, streaming: [], postgres: {readOnly: true}});
  const {verdict, findings} = situationOf(snapshot).assessment;
  expect(verdict).toMatchObject({level: 'blocked', writable: false});
  expect(findings[0]).toMatchObject({code: 'R03', title: 'pg_node1 is read-only: no synchronous standby is left'});
  expect(findings.map(({code}) => code)).not.toContain('read-only');
});
