import {describe, expect, test} from 'vitest';
import {containerRestart} from '../../source/actions/containers/container-restart.ts';
import {containerStop} from '../../source/actions/containers/container-stop.ts';
import {failover} from '../../source/actions/primary/failover.ts';
import {assess} from '../../source/cluster/assess.ts';
import {current} from '../../source/cluster/sample.ts';
import {defaultMonitorSettings, type MonitorSettings} from '../../source/cluster/servers/monitor-reading.ts';
import {withShortSetups} from '../../source/cluster/setup/recorded-setups.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {type Changes, cluster, sentenceOf, situationOf} from '../actions/situation.ts';
import {quickSettings} from '../snapshots/quick-settings.ts';
import {parameter, type SetupChanges, setupReading} from '../snapshots/setup.ts';
import {at, postgresReading} from '../snapshots/snapshot.ts';

const standardNode = {partitionSeconds: 20, server: {walSenderSeconds: 30}};
const quickNode = {partitionSeconds: 2, server: {walSenderSeconds: 8}};

/** Three nodes with these setups; the first one counts for those that are left out. */
function timed(settings: MonitorSettings, setups: readonly SetupChanges[], changes: Changes = {}): Snapshot {
  const snapshot = cluster(changes);
  const reading = current(snapshot.monitor);
  return {
    ...snapshot,
    monitor: reading && {value: {...reading, settings}, at, source: 'the test'},
    hosts: snapshot.hosts.map((host, index) => ({
      ...host,
      nodeSetup: {value: setupReading(at - 86_400_000, setups[index] ?? setups[0]), at, source: 'the test'},
    })),
  };
}

const finding = (of: Snapshot) => assess(of, at).findings.find(({code}) => code === 'unsafe-timeouts');

describe('timeouts that do not fit each other', () => {
  test('are no finding with the defaults, nor with `failover: quick`', () => {
    expect(finding(timed(defaultMonitorSettings, [standardNode]))).toBeUndefined();
    expect(finding(timed(quickSettings, [quickNode]))).toBeUndefined();
  });

  test('are found when only the monitor is quick, also in a recording', () => {
    const snapshot = timed(quickSettings, [standardNode]);
    expect(finding(snapshot)).toMatchObject({
      severity: 'info',
      evidence: expect.arrayContaining([
        'an isolated primary may run for 54 s, but another node accepts writes after 14 s',
      ]),
      remedy: expect.stringContaining("alter system set pgautofailover.primary_demote_timeout = '47s'"),
    });
    expect(finding(withShortSetups(snapshot, at))).toEqual(finding(snapshot));
    expect(finding(timed({...quickSettings, primaryDemoteTimeout: 47_000}, [standardNode]))).toBeUndefined();
  });

  test('are found on a standby, which can become the primary', () => {
    const found = finding(timed(quickSettings, [quickNode, quickNode, {...quickNode, partitionSeconds: 20}]));
    expect(found?.evidence).toContain('pg_node3: wal_sender_timeout 8 s, network_partition_timeout 20 s');
  });

  test('are found when wal_sender_timeout is switched off', () => {
    const found = finding(timed(defaultMonitorSettings, [{...standardNode, server: {walSenderSeconds: 0}}]));
    expect(found?.remedy).toContain('wal_sender_timeout = 30s');
  });

  test.each([
    ['a name in DNS', {usesDns: true, deadPeerSeconds: 2}, 'asks DNS for the name of the monitor, so it may need 20 s'],
    ['a TCP timeout of 15 s', {usesDns: false, deadPeerSeconds: 15}, 'has long TCP timeouts, so it may need 17 s'],
  ])('are found with `failover: quick` and %s, but not with the defaults', (_, monitorReach, words) => {
    const snapshot = timed(quickSettings, [quickNode, {...quickNode, monitorReach}]);
    expect(finding(snapshot)?.evidence.join('\n')).toContain(`pg_autoctl of pg_node2 ${words}`);
    expect(finding(snapshot)?.remedy).toContain('tcp_user_timeout=2000');
    expect(finding(withShortSetups(snapshot, at))).toEqual(finding(snapshot));
    expect(finding(timed(defaultMonitorSettings, [{...standardNode, monitorReach}]))).toBeUndefined();
  });

  test('are found when wal_sender_timeout is less than two rounds of pg_autoctl', () => {
    const found = finding(timed(quickSettings, [{...quickNode, server: {walSenderSeconds: 7}}]));
    expect(found?.evidence[0]).toContain('may never stop with a wal_sender_timeout of 7 s');
  });

  test('are a warning where commits do not wait for a standby', () => {
    const local = {server: {walSenderSeconds: 30, parameters: {synchronous_commit: parameter('local')}}};
    expect(finding(timed(quickSettings, [local]))?.severity).toBe('warning');
  });
});

describe('with `failover: quick`', () => {
  const quick = (changes?: Changes) => timed(quickSettings, [quickNode], changes);

  test('the stop of a primary names the shorter outage', () => {
    expect(sentenceOf(containerStop, {node: 'pg_node1'}, quick(), 'outage')).toContain('about 20 s (R02)');
    expect(containerStop.of({node: 'pg_node1'}).plan(situationOf(quick())).meaning.join()).not.toContain('55 s');
  });

  test('a failover names the shorter demote timeout', () => {
    expect(failover.of({}).plan(situationOf(quick())).meaning.join()).toContain('up to 7 s longer');
  });

  test('a restart of the monitor says how soon a primary without standbys stops', () => {
    const alone = quick({
      hosts: {1: {postgres: {value: postgresReading(1, {replication: []}), at, source: 'the test'}}},
    });
    expect(sentenceOf(containerRestart, {node: 'pg_monitor'}, alone, 'streaming')).toContain('after 2 s (R19)');
  });

  test('the countdown to the failover begins at 7 s', () => {
    const {countdown} = assess(quick({nodes: {1: {reportAgeSeconds: 5, health: 'bad'}}}), at).verdict;
    expect(countdown).toMatchObject({kind: 'failover', secondsLeft: 2});
  });
});
