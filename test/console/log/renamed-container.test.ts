import {expect, test, vi} from 'vitest';
import {host, snapshot} from '../../snapshots/snapshot.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

/** Swarm has replaced the container of the primary. */
const replaced = snapshot({
  hosts: [host(1, {node: {container: 'pg_node1.1.x81', port: 5432}}), host(2), host(3)],
});

test('the log on the screen is that of the container which has replaced the former one', async () => {
  const cluster = consoleOnSnapshots();
  cluster.press('l');
  cluster.see(replaced);
  expect(cluster.state().logPane).toMatchObject({node: 'pg_node1', container: 'pg_node1.1.x81'});
  expect(cluster.running.logPane()?.current()?.message).toBe('pg_node1 was replaced by pg_node1.1.x81');
  await vi.waitFor(
    () =>
      expect(cluster.executed.filter(({argv}) => argv.includes('logs')).map(({argv}) => argv[4])).toEqual([
        'pg_node1',
        'pg_node1.1.x81',
      ]),
    {timeout: 60_000},
  );
});

test('the write probe commits in the container which has replaced the former one', () => {
  const open = new Set<string>();
  const cluster = consoleOnSnapshots({
    probe({container}) {
      open.add(container);
      return {close: () => open.delete(container)};
    },
  });
  cluster.press(':', ...'probe', 'enter');
  expect([...open]).toEqual(['pg_node1']);
  cluster.see(replaced);
  expect([...open]).toEqual(['pg_node1.1.x81']);
});
