import {expect, test, vi} from 'vitest';
import type {ArchiveBackups} from '../../source/cluster/readings/backups/backup-readings.ts';
import type {Sample} from '../../source/cluster/sample.ts';
import {watchArchive} from '../../source/watch/watch-archive.ts';
import {mockHost} from '../backup/mock-host.ts';
import {archiving} from '../snapshots/archiving.ts';
import {snapshot} from '../snapshots/snapshot.ts';

test('pgBackRest is asked only on a primary that archives, and its answer outlasts a failover', async () => {
  const info = '[{"backup":[],"db":[],"name":"orders","status":{"code":1,"message":"missing stanza path"}}]';
  const host = mockHost('', command => ({stdout: command.includes('pgbackrest') ? `7\n${info}` : '1 1 /data'}));
  const [{name = '', node} = {}] = snapshot().hosts;
  const hosts = [{configuration: {name, docker: ['docker'], ...(node && {node})}, connection: host.connection}];
  const told: (Sample<ArchiveBackups> | undefined)[] = [];
  let now = 0;
  const watch = watchArchive(
    hosts,
    () => now,
    sample => told.push(sample),
  );
  watch.see(archiving('off'));
  expect(host.commands).toEqual([]);
  watch.see(archiving('on'));
  watch.see(archiving('on'));
  await vi.waitFor(() => expect(told).toMatchObject([{value: {stanza: 'orders', newestAt: null}}]), 60_000);
  watch.see(archiving('on'));
  now = 60_000;
  watch.see({...snapshot(), hosts: []});
  expect([host.commands.length, told.length]).toEqual([2, 1]);
  watch.see(archiving('off'));
  expect(told).toEqual([expect.anything(), undefined]);
});
