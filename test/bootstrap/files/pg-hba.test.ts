import {describe, expect, test} from 'vitest';
import {hbaBlock, hbaLines, linesIn} from '../../../source/bootstrap/files/pg-hba.ts';
import type {BootstrapSettings} from '../../../source/config/configuration.ts';
import {orders, withSettings} from '../fixtures.ts';

const database = {name: 'shop', user: 'shopper', from: ['samenet']};

describe('the lines for pg_hba.conf', () => {
  const [node = orders.monitor] = orders.nodes;
  const own = [
    'host postgres pgautofailover_monitor 10.0.0.13/32 trust',
    'host all pgautofailover_monitor 10.0.0.13/32 reject',
    ...[11, 12, 13].map(id => `hostssl all,replication pgautofailover_replicator 10.0.0.${id}/32 trust`),
  ];

  test.each<[string, Partial<BootstrapSettings>, readonly string[]]>([
    ['every node may replicate from this one, which also holds for a copy that pg_rewind takes', {}, own],
    [
      'lines of the configuration, after what pg_auto_failover needs',
      {hba: ['host all all 10.0.0.0/8 md5']},
      [...own, 'host all all 10.0.0.0/8 md5'],
    ],
    ['the application’s', {database}, [...own, 'hostssl "shop" "shopper" samenet scram-sha-256']],
    [
      'without TLS',
      {database, ssl: 'none'},
      [...own, 'host "shop" "shopper" samenet scram-sha-256'].map(line => line.replace('hostssl', 'host')),
    ],
    [
      'behind a bridge: what is on the same VM comes from the bridge',
      {network: 'bridge'},
      [
        'host postgres pgautofailover_monitor 10.0.0.13/32 trust',
        'host all pgautofailover_monitor 10.0.0.13/32 reject',
        'host postgres pgautofailover_monitor samenet trust',
        'host all pgautofailover_monitor samenet reject',
        ...own.slice(2),
        'hostssl all,replication pgautofailover_replicator samenet trust',
      ],
    ],
  ])('%s', (_, settings, lines) => {
    expect(hbaLines(withSettings(settings), node)).toEqual(lines);
  });

  test('a monitor with a name is also trusted by its IP address, which needs no reverse DNS', () => {
    const cluster = withSettings({});
    const access = {networks: [], strangers: [], kept: [], keepsLoopback: false, monitorNumbers: ['10.0.0.13']};
    const lines = hbaLines({...cluster, monitor: {...cluster.monitor, address: 'db3'}, access}, node);
    expect(lines.filter(line => line.startsWith('host postgres'))).toEqual(
      ['db3', '10.0.0.13/32'].map(from => `host postgres pgautofailover_monitor ${from} trust`),
    );
  });

  test('the monitor lets each node in, whatever its subnet is', () => {
    expect(hbaLines(withSettings({hba: ['host all all all md5']}), orders.monitor)).toEqual(
      [11, 12, 13].map(last => `hostssl pg_auto_failover autoctl_node 10.0.0.${last}/32 trust`),
    );
    expect(hbaLines(withSettings({network: 'bridge'}), orders.monitor)).toContain(
      'hostssl pg_auto_failover autoctl_node 10.0.0.11/32 trust',
    );
  });

  test('are found again in a file', () => {
    expect(linesIn(`${hbaBlock(own)}local all all trust\n`)).toEqual(own);
    expect(linesIn('local all all trust\n')).toEqual([]);
  });
});
