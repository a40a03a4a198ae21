import {expect, test, vi} from 'vitest';
import type {OpenedCluster} from '../../source/config/load-configuration.ts';
import {good} from '../../source/outcome/outcome.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {type AssessmentListener, watchClusters} from '../../source/watch/watch-clusters.ts';
import {serveWorld} from '../simulator/embedded/serve-world.ts';
import {settledWorld} from '../simulator/settled-world.ts';
import {closeAfterTest} from '../ssh/hosts.ts';

/** A simulated cluster as the configuration has it. */
async function opened(name: string) {
  const world = settledWorld();
  const served = closeAfterTest(await serveWorld(world, 12));
  const configuration = {...served.configuration, name};
  const ofMonitor = configuration.hosts.filter(({monitor}) => monitor !== undefined);
  const cluster: OpenedCluster = {
    configuration: {...configuration, hosts: []},
    withHosts: async wanted => good({...configuration, hosts: wanted === 'all' ? configuration.hosts : ofMonitor}),
  };
  return {world, cluster};
}

test('who wants to hear of a cluster hears of its failover, also when its monitor stops, but not while a console is open', async () => {
  const [orders, billing] = await Promise.all([opened('orders'), opened('billing')]);
  const heard = new Map<string, string[]>();
  const hearing = ({name}: {name: string}): AssessmentListener => {
    const verdicts: string[] = [];
    heard.set(name, verdicts);
    return ({snapshot, assessment: {verdict}}) => {
      expect(snapshot.cluster.name).toBe(name);
      verdicts.push(`${verdict.level} ${verdict.primary}`);
    };
  };
  const adapters = {now: Date.now, random: Math.random, ask: askNobody};
  const watch = closeAfterTest(watchClusters([orders.cluster, billing.cluster], adapters, hearing));
  const last = (name: string) => heard.get(name)?.at(-1);
  const see = (look: () => void) => vi.waitFor(look, {timeout: 100_000, interval: 50});
  await see(() => expect([last('orders'), last('billing')]).toEqual(['healthy pg_node1', 'healthy pg_node1']));

  orders.world.faults.kill('pg_node1');
  await see(() => expect(last('orders')).toBe('degraded pg_node2'));
  expect(new Set(heard.get('billing'))).toEqual(new Set(['healthy pg_node1']));

  // The nodes report that they accept writes, so pgaf never reports writes as unknown.
  billing.world.faults.stop('pg_monitor');
  await see(() => expect(last('billing')).toBe('degraded pg_node1'));
  expect(heard.get('billing')?.join()).not.toContain('unknown');

  watch.leaveTo('orders');
  const before = heard.get('orders')?.length;
  orders.world.faults.start('pg_node1');
  billing.world.faults.start('pg_monitor');
  await see(() => expect(last('billing')).toBe('healthy pg_node1'));
  expect(heard.get('orders')).toHaveLength(before ?? 0);
});
