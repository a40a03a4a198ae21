import {expect, test} from 'vitest';
import {withNamesOfNow, withPresentContainers} from '../../../source/commands/target/load-cluster.ts';
import {type ClusterConfiguration, defaultBootstrap} from '../../../source/config/configuration.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import type {HostConnection} from '../../../source/ssh/host-connection.ts';
import type {HostSettings} from '../../../source/ssh/host-settings.ts';

const ssh = {
  ...{name: 'vm1', address: '10.0.0.11', port: 22, user: 'root', identityFiles: [], identitiesOnly: false},
  ...{agentSocket: undefined, knownHostsFiles: [], jump: []},
};
const configuration: ClusterConfiguration = {
  ...{name: 'orders', formation: 'default', image: '', readOnly: false, actions: [], bootstrap: defaultBootstrap},
  hosts: [{name: 'vm1', ssh, docker: ['docker'], node: {container: 'orders_pg1.*', port: 5432}}],
};

test('what SSH asks while containers are looked up goes to the console that has the terminal', async () => {
  const asked: string[] = [];
  const ask = {
    ...askNobody,
    async password(_user: string, host: string) {
      asked.push(host);
      return undefined;
    },
  };
  const refused = async () => bad('not-connected', 'nothing is connected in this test');
  const cluster = {configuration, withHosts: async () => good(configuration)};
  const found = await withPresentContainers(
    cluster,
    ask,
    (host, adapters): HostConnection => ({
      name: host.name,
      link: () => undefined,
      subscribe: () => () => undefined,
      retryNow: () => undefined,
      async run() {
        await adapters.ask.password(host.user, host.name, false);
        return refused();
      },
      ...{stream: refused, session: refused, forward: refused},
      close: () => Promise.resolve(),
    }),
  ).withHosts('all');
  expect(asked).toEqual(['vm1']);
  expect(found).toMatchObject({ok: true, value: {hosts: [{node: {container: 'orders_pg1.*'}}]}});
});

test('a pattern that also fits the container of another cluster is refused, but only for its node where the cluster is watched', async () => {
  const project = (name: string) => `"com.docker.compose.project=${name}"`;
  const stdout = `orders_pg1.2|Up 1 hour|${project('test')}\norders_pg1.1|Up 1 hour|${project('orders')}\n`;
  const refused = async () => bad('not-connected', 'nothing is connected in this test');
  const open = ({name}: HostSettings): HostConnection => ({
    ...{name, link: () => undefined, subscribe: () => () => undefined, retryNow: () => undefined},
    ...{stream: refused, session: refused, forward: refused, close: () => Promise.resolve()},
    run: async () => good({exitCode: 0, signal: null, stdout, stderr: ''}),
  });
  const problem = {message: expect.stringContaining('orders_pg1.2 (test), orders_pg1.1 (orders)')};
  expect(await withNamesOfNow(configuration, 'act', askNobody, open)).toMatchObject({ok: false, problem});
  const node = {container: 'orders_pg1.*', unclear: problem};
  expect(await withNamesOfNow(configuration, 'watch', askNobody, open)).toMatchObject({
    ok: true,
    value: {hosts: [{node}]},
  });
  // Only the monitor identifies a cluster.
  const monitor = {container: 'orders_pg1.*', port: 6000, database: 'pg_auto_failover'};
  const hosts = configuration.hosts.map(host => ({...host, monitor}));
  expect(await withNamesOfNow({...configuration, hosts}, 'watch', askNobody, open)).toMatchObject({ok: false, problem});
});
