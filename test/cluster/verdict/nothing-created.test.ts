import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import type {Container, HostSnapshot} from '../../../source/cluster/snapshot.ts';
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
  newestBackup: number | null = null,
) {
  const hosts = snapshot().hosts.map(
    (host): HostSnapshot => ({
      ...host,
      ...{containers: {value: containers, at, source}, postgres: missing, nodeDisk: missing, monitorDisk: missing},
      ...more,
    }),
  );
  return assess({...snapshot(), hosts, monitor: missing, events: [], newestBackup}, at).verdict;
}

test('hosts whose Docker has nothing of a cluster are said to be new, not down', () => {
  expect(verdictWith([other])).toMatchObject({
    isCreated: false,
    summary: expect.stringMatching(/^nothing is created yet: press B/),
  });
});

test('with a backup on this machine, they have lost the cluster, and the restore is offered', () => {
  const verdict = verdictWith([], {}, at - 13 * 60_000);
  expect(verdict).toMatchObject({
    level: 'down',
    summary: expect.stringMatching(/gone.* 13 min old.*pgaf restore latest/),
  });
  expect(verdict.isCreated).toBeUndefined();
});

test.each([
  ['a node under another name', verdictWith([{...other, image: 'citusdata/pg_auto_failover:15'}])],
  [
    'an image of its own that runs pg_autoctl',
    verdictWith([{...other, making: {command: 'run', dataDirectory: undefined, network: 'host'}}]),
  ],
  ['a host whose Docker does not answer', verdictWith([], {containers: missing})],
])('%s may be the cluster', (_what, verdict) => {
  expect(verdict.isCreated).toBeUndefined();
});
