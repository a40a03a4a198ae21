import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {failed} from '../../../source/cluster/sample.ts';
import type {Container, HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {at, snapshot} from '../../snapshots/snapshot.ts';

const source = 'test';
const missing = {error: {kind: 'container-missing' as const, message: 'there is no such container'}, at, source};
const other: Container = {
  ...{id: '1', name: 'web', image: 'nginx', state: 'running', exitCode: undefined, restarts: 0},
  ...{startedAt: at, finishedAt: undefined, outOfMemory: false, health: undefined},
};

/** The verdict for the usual cluster when its hosts have only these containers. */
function verdictWith(
  containers: readonly Container[],
  more: Partial<HostSnapshot> = {},
  known: Partial<Snapshot> = {},
) {
  const hosts = snapshot().hosts.map(
    (host): HostSnapshot => ({
      ...host,
      ...{containers: {value: containers, at, source}, postgres: missing, nodeDisk: missing, monitorDisk: missing},
      ...more,
    }),
  );
  return assess({...snapshot(), hosts, monitor: missing, events: [], newestBackup: null, ...known}, at).verdict;
}

test('hosts without containers of the cluster are reported as new, not as down', () => {
  expect(verdictWith([other])).toMatchObject({
    isCreated: false,
    summary: expect.stringMatching(/^nothing is created yet: press B/),
  });
});

test('the temporary container in which a bootstrap checks a host is no cluster that is down', () => {
  expect(verdictWith([{...other, image: 'pgaf-postgres:15', isTemporary: true}]).isCreated).toBe(false);
});

test('empty hosts and a backup on this machine mean that the cluster is gone, and the restore is offered', () => {
  const verdict = verdictWith([], {}, {newestBackup: at - 13 * 60_000});
  expect(verdict).toMatchObject({
    level: 'down',
    summary: expect.stringMatching(/gone.* 13 min old.*pgaf restore latest/),
  });
  expect(verdict.isCreated).toBeUndefined();
});

const withConfiguration = (more: Partial<Snapshot['cluster']>) => ({cluster: {...snapshot().cluster, ...more}});
const [noBackup, ofArchive] = ['No backup with data is on this machine', 'Restore its archive: `pgaf restore latest`'];

test.each<[string, Partial<Snapshot>, string]>([
  ['only the backup of the bootstrap', {localBackups: {starts: []}}, noBackup],
  ['only a serial in the configuration', withConfiguration({hasExisted: true}), noBackup],
  ['a serial and an archive', withConfiguration({hasExisted: true, hasArchive: true}), ofArchive],
  ['the first backup and an archive', {...withConfiguration({hasArchive: true}), localBackups: {}}, ofArchive],
  ['a console that has seen the monitor', {monitor: failed(snapshot().monitor, missing.error, at, source)}, noBackup],
])('empty VMs and %s mean that the cluster is gone', (_what, known, advice) => {
  expect(verdictWith([], {}, known)).toMatchObject({level: 'down', summary: `the cluster is gone. ${advice}`});
  expect(verdictWith([], {}, known).isCreated).toBeUndefined();
});

test('an archive in a configuration without a serial may be that of a first user, who gets B and the restore', () => {
  expect(verdictWith([], {}, withConfiguration({hasArchive: true}))).toMatchObject({
    isCreated: false,
    summary: 'a new cluster: press B. A lost one: `pgaf restore latest`',
  });
});

test.each([
  ['a node under another name', verdictWith([{...other, image: 'citusdata/pg_auto_failover:15'}])],
  [
    'an image of its own that runs pg_autoctl',
    verdictWith([{...other, making: {command: 'run', dataDirectory: undefined, network: 'host'}}]),
  ],
  ['a host whose Docker does not answer', verdictWith([], {containers: missing})],
])('a host with %s is not taken for empty', (_what, verdict) => {
  expect(verdict.isCreated).toBeUndefined();
});
