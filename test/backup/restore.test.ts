import {describe, expect, test} from 'vitest';
import {noChoices} from '../../source/bootstrap/files/choices.ts';
import type {DesiredCluster} from '../../source/bootstrap/files/desired-cluster.ts';
import {checksAndPlan} from '../../source/bootstrap/plan/checks-and-plan.ts';
import {backupId, withRestore} from '../../source/bootstrap/plan/restore.ts';
import {titleOf, withoutSecrets} from '../../source/bootstrap/plan/step.ts';
import type {HostSurvey, VolumeSurvey} from '../../source/bootstrap/survey/host/facts.ts';
import type {MonitorReading} from '../../source/cluster/servers/monitor-reading.ts';
import {bareHost, hosts, madeHost, orders} from '../bootstrap/fixtures.ts';
import {monitorReading} from '../snapshots/snapshot.ts';
import {description} from './description.ts';

const backup = {name: '2026-01-15T031247Z', folder: '/backups/2026-01-15T031247Z', description};
const fresh = {
  monitorPassword: 'monitor',
  replicationPassword: 'replication',
  applicationPassword: 'applicationPassword',
};
const docker = new Map(hosts.map(host => [host, ['docker']]));
const halfRestored: VolumeSurvey = {
  ...{exists: true, hasData: false, isEmpty: false, isOwn: true, systemIdentifier: undefined, isRestoring: true},
};
const restored = {...halfRestored, isRestoring: false, hasData: true, systemIdentifier: description.systemIdentifier};

function look(
  surveys: readonly HostSurvey[],
  more: {
    restoredFrom?: string;
    monitor?: MonitorReading;
    cluster?: DesiredCluster;
    keepPassword?: boolean;
    isUnfinished?: boolean;
    source?: Parameters<typeof withRestore>[2];
  } = {},
) {
  const {cluster = orders, monitor, restoredFrom, keepPassword, isUnfinished = false, source = backup} = more;
  const found = checksAndPlan(cluster, {surveys, monitor, hosts: []}, noChoices, docker, fresh);
  const {checks, plan} = withRestore(found, cluster, source, {
    surveys,
    monitor,
    docker,
    restoredFrom,
    keepPassword,
    isUnfinished,
  });
  return {
    faults: checks.filter(({result}) => result === 'fail').map(({evidence}) => evidence),
    titles: plan.steps.map(titleOf),
    steps: plan.steps,
    notes: plan.notes,
  };
}

const withFirstVolume = (volume: VolumeSurvey) =>
  hosts.map(host => bareHost(host, host === 'vm1' ? {volumes: new Map([['pg_node1', volume]])} : {}));

describe('`restore`', () => {
  test('puts the data into the first node before any container starts', () => {
    const {faults, titles} = look(hosts.map(host => bareHost(host)));
    expect(faults).toEqual([]);
    expect(titles.slice(-11)).toEqual([
      'vm1: create the volume orders_pg_node1',
      `vm1: restore the backup ${backup.name} into pg_node1`,
      'vm3: start pg_monitor',
      'vm3: pg_hba.conf of pg_monitor',
      'vm1: start pg_node1',
      'vm1: pg_hba.conf of pg_node1',
      'vm1: parameters of pg_node1',
      'vm2: start pg_node2',
      'vm3: start pg_node3',
      'vm3: install the election guard on pg_monitor',
      'number-sync-standbys: not known yet -> 1',
    ]);
  });

  test('writes application.env before it sets that password, and never prints it', () => {
    const database = {name: 'shop', user: 'shopper', from: ['samenet']};
    const cluster = {...orders, settings: {...orders.settings, database}};
    const {titles, steps} = look(
      hosts.map(host => bareHost(host)),
      {cluster},
    );
    const restore = titles.findIndex(title => title.includes('restore the backup'));
    expect(titles.findLastIndex(title => title.includes('how the application connects'))).toBeLessThan(restore);
    expect(steps[restore]).toMatchObject({applications: [{user: 'shopper', password: fresh.applicationPassword}]});
    expect(JSON.stringify(steps.map(withoutSecrets))).not.toContain(fresh.applicationPassword);
  });

  test('says that the application gets a new password, unless it should keep the old one', () => {
    const database = {name: 'shop', user: 'shopper', from: ['samenet']};
    const cluster = {...orders, settings: {...orders.settings, database}};
    const bare = hosts.map(host => bareHost(host));
    expect(look(bare, {cluster}).notes).toEqual([
      expect.stringMatching(/^shopper gets a new password.*--keep-password/),
    ]);
    const {notes, steps} = look(bare, {cluster, keepPassword: true});
    expect(notes).toEqual([]);
    expect(JSON.stringify(steps)).not.toContain(fresh.applicationPassword);
  });

  test.each([
    ['its own backup', backup, false],
    ['the backup of another cluster', {...backup, description: {...description, cluster: 'production'}}, true],
    ['its own archive', {id: '', stanza: undefined, time: undefined}, false],
    ['one of its own stanzas', {id: '', stanza: 'orders-20261220-104100', time: undefined}, false],
    ['the stanza of another cluster', {id: '', stanza: 'production-20261220-104100', time: undefined}, true],
  ])('disables subscriptions and pg_cron jobs only in a copy, and says so: %s', (_what, source, isCopy) => {
    const {steps, notes = []} = look(
      hosts.map(host => bareHost(host)),
      {source},
    );
    expect([
      steps.some(step => step.kind === 'restore' && step.argv.includes('PGAF_IS_COPY=yes')),
      notes.some(note => /pg_cron jobs .* disabled.*disabled\.sql/.test(note)),
    ]).toEqual([isCopy, isCopy]);
  });

  test.each([
    ['a container', hosts.map(madeHost), /there is the container/],
    ['data', withFirstVolume({...restored, systemIdentifier: '7000000000000000002'}), /there is data of pg_node1/],
  ])('is refused where there is %s', (_what, surveys, fault) => {
    expect(look(surveys).faults).toContainEqual(expect.stringMatching(fault));
  });

  test('begins the restore again after it was interrupted, and a bootstrap without it is refused', () => {
    const surveys = withFirstVolume(halfRestored);
    const again = look(surveys, {restoredFrom: backupId(backup)});
    expect([again.faults, again.titles]).toEqual([
      [],
      expect.arrayContaining([expect.stringContaining('restore the')]),
    ]);
    const {checks} = checksAndPlan(orders, {surveys, monitor: undefined, hosts: []}, noChoices, docker, fresh);
    expect(checks.filter(({result}) => result === 'fail')).toMatchObject([
      {evidence: expect.stringContaining('half restored')},
    ]);
  });

  test('continues with the nodes once the data is there', () => {
    const {faults, titles} = look(withFirstVolume(restored), {restoredFrom: backupId(backup)});
    expect(faults).toEqual([]);
    expect(titles.filter(title => title.includes('restore'))).toEqual([]);
    expect(titles).toContain('vm1: start pg_node1');
  });

  test('refuses to restore the same backup into its running cluster', () => {
    const {faults} = look(hosts.map(madeHost), {restoredFrom: backupId(backup), monitor: monitorReading()});
    expect(faults).toEqual(['orders was restored from this backup already, and runs']);
  });

  test('continues a killed restore before its volume is marked, and after all nodes have joined', () => {
    const unmarked = withFirstVolume({...halfRestored, isRestoring: false});
    expect(look(unmarked, {isUnfinished: true}).faults).toEqual([]);
    expect(look(withFirstVolume(restored), {isUnfinished: true}).faults).toHaveLength(1);
    const joined = {restoredFrom: backupId(backup), monitor: monitorReading(), isUnfinished: true};
    expect(look(hosts.map(madeHost), joined).faults).toEqual([]);
  });

  test('is refused where the data is that of another backup', () => {
    const {faults} = look(withFirstVolume(restored), {restoredFrom: 'another'});
    expect(faults).toContainEqual(expect.stringContaining('there is data of pg_node1'));
  });

  test('is refused with an image of another major version', () => {
    const {faults} = look(
      hosts.map(host => bareHost(host)),
      {cluster: {...orders, image: 'pgaf-postgres:17'}},
    );
    expect(faults).toContainEqual(expect.stringContaining('the backup is of PostgreSQL 15'));
  });

  test('needs disk space for the data on every host of a node', () => {
    const surveys = hosts.map(host => bareHost(host, host === 'vm2' ? {freeBytes: 1_000_000} : {}));
    expect(look(surveys).faults).toContainEqual(expect.stringContaining('the backup needs 1.0 MB'));
  });
});
