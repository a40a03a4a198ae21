import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {parse} from 'yaml';
import {composeFile} from '../../../source/bootstrap/files/compose-file.ts';
import {desiredCluster} from '../../../source/bootstrap/files/desired-cluster.ts';
import {monitorAddress} from '../../../source/bootstrap/files/monitor-address.ts';
import {parseConnectionString} from '../../../source/monitor/connection/connection-string.ts';
import {clusterOf, orders} from '../fixtures.ts';
import {hardNames} from './unsafe-values.ts';

describe('a value of the configuration', () => {
  test('reaches the container unchanged, whichever YAML version Compose reads', async () => {
    await fc.assert(
      fc.property(hardNames, fc.constantFrom('1.1', '1.2'), (formation, version) => {
        const file = parse(composeFile({...orders, formation}, 'vm1'), {version});
        // Compose replaces `$$` with `$`.
        expect(file.services.pg_node1.environment.PGAF_FORMATION.replaceAll('$$', '$')).toBe(formation);
        expect(file.services.pg_node1.environment.PGAF_FORMATION.replaceAll('$$', '')).not.toContain('$');
      }),
    );
  });

  test.each(['10.0.0.13', 'db-3.example.com', 'fd00::13'])('is an address in the URI of the monitor: %s', address => {
    const place = monitorAddress({...orders, monitor: {...orders.monitor, address}});
    expect(parseConnectionString(`postgresql://autoctl_node@${place}`)).toMatchObject({
      ok: true,
      value: {host: address, port: 6000, user: 'autoctl_node', database: 'pg_auto_failover'},
    });
  });

  test.each([
    ['a\nb', /cannot store/],
    [' a', /drops the blanks/],
    ['é'.repeat(32), /64 bytes; pg_autoctl stores 63/],
  ])('is refused as a formation that pg_autoctl cannot keep: %j', (formation, message) => {
    expect(desiredCluster({...clusterOf({}, {}), formation})).toMatchObject({
      ok: false,
      problem: {kind: 'configuration', message: expect.stringMatching(message)},
    });
  });
});
