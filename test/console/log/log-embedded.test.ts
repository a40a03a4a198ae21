import {expect, test, vi} from 'vitest';
import {feedLogs} from '../../../source/console/log/log-feed.ts';
import {LogPane} from '../../../source/console/log/log-pane.ts';
import {allTargets} from '../../../source/console/log/log-targets.ts';
import {openHost} from '../../../source/ssh/keep-connected.ts';
import {clusterWithFile} from '../../commands/cluster-with-file.ts';

const never = async () => undefined;

test('L shows the logs of all containers in the order of their times, and follows them', async () => {
  const {thread} = await clusterWithFile();
  const {hosts} = thread.configuration;
  const clock = {now: Date.now, random: Math.random};
  const ask = {passphrase: never, password: never, keyboardInteractive: never, trustHostKey: never};
  const connections = new Map(hosts.map(({name, ssh}) => [name, openHost(ssh, {ask, ...clock})]));
  const targets = allTargets(hosts, []);
  const names = targets.map(({name}) => name);
  expect(names.toSorted()).toEqual(['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3']);
  const pane = new LogPane(
    {node: 'Logs', host: '', container: '4 containers', sources: names, showsNames: true},
    () => undefined,
  );
  const containers = targets.flatMap(({host, container}) => {
    const connection = connections.get(host);
    return connection === undefined ? [] : [{host: connection, docker: ['docker'], container, offsetMs: 0}];
  });
  const feed = feedLogs(containers, pane, clock);
  try {
    const shown = () => pane.window(10_000).entries;
    await vi.waitFor(() => expect(new Set(shown().map(({source}) => source)).size).toBe(4), {timeout: 60_000});
    const times = shown().flatMap(({order, isLate}) => (isLate ? [] : [order]));
    expect(times).toEqual(times.toSorted((one, other) => one - other));
    await thread.ask({ask: 'command', line: 'stop pg_node2'});
    await vi.waitFor(
      () => expect(shown().map(({message}) => message)).toContain('end of the log: pg_node2 has stopped'),
      {
        timeout: 60_000,
      },
    );
    await vi.waitFor(() => expect(pane.state().connection).toContain('pg_node2'), {timeout: 60_000});
  } finally {
    feed.close();
    await Promise.all([...connections.values()].map(connection => connection.close()));
  }
});
