import {execFileSync} from 'node:child_process';
import {describe, expect, test} from 'vitest';
import {monitorAddress} from '../../../source/bootstrap/files/monitor-address.ts';
import {reachMonitorSteps} from '../../../source/bootstrap/plan/changes-in-place.ts';
import {withMonitorNumber} from '../../../source/bootstrap/survey/monitor-number.ts';
import {failoverPresets, timeoutsProblem} from '../../../source/cluster/analysis/failover/timeouts.ts';
import {latest} from '../../../source/cluster/sample.ts';
import type {FailoverChoice} from '../../../source/config/schema/failover-schema.ts';
import {monitorConnectionLines, parseMonitorConnection} from '../../../source/postgres/setup/monitor-connection.ts';
import {snapshot} from '../../snapshots/snapshot.ts';
import {hosts, madeHost, orders, withSettings} from '../fixtures.ts';

/** What the setup script prints for a pg_autoctl with this connection string. */
function reachLine(address: string): string {
  const script = `configuration=/dev/stdin\n${monitorConnectionLines('reach')}`;
  return execFileSync('sh', ['-c', `printf 'monitor = %s\\n' "$1" | { ${script}\n}`, 'sh', address], {
    encoding: 'utf8',
  });
}

const reachOf = (address: string) => parseMonitorConnection(reachLine(address).trim().replace('reach ', ''));

function withNamedMonitor(failover: FailoverChoice) {
  const cluster = {...withSettings({failover}), monitor: {...orders.monitor, address: 'db3.example.com'}};
  const peers = [{address: 'db3.example.com', resolved: ['fd00::13', '10.0.0.13'], names: [], leavesFrom: undefined}];
  return withMonitorNumber(
    cluster,
    hosts.map(host => ({...madeHost(host), peers})),
    undefined,
  );
}

describe('the address of the monitor that pgaf gives the nodes', () => {
  test.each([orders, withNamedMonitor('quick')])('fits `failover: quick`: $monitor.address', cluster => {
    const reach = reachOf(`postgresql://autoctl_node@${monitorAddress(cluster)}`);
    expect(reach).toEqual({usesDns: false, deadPeerSeconds: 2});
    expect(timeoutsProblem(failoverPresets.quick, reach)).toBeUndefined();
  });

  test('keeps the name for TLS, and has the IP address only with shortened timeouts', () => {
    expect(monitorAddress(withNamedMonitor('quick'))).toMatch(/^db3\.example\.com:6000\/.*&hostaddr=10\.0\.0\.13$/);
    expect(monitorAddress(withNamedMonitor('standard'))).not.toContain('hostaddr');
  });

  test('replaces that of an older pgaf in place if the timeouts are shortened, and adds channel binding to TLS with SCRAM', () => {
    const stepsFrom = (place: string, failover: FailoverChoice = 'quick') => {
      const surveys = hosts.map(madeHost).map(survey => ({
        ...survey,
        containers: new Map(
          [...survey.containers].map(([name, each]) => [name, {...each, registration: {place, answers: true}}]),
        ),
      }));
      const found = {
        cluster: withSettings({failover, authentication: 'scram-sha-256'}),
        surveys,
        monitor: latest(snapshot().monitor)?.value,
        docker: () => ['docker'],
      };
      return orders.nodes.flatMap(node => reachMonitorSteps(found, node));
    };
    const place = '10.0.0.13:6000/pg_auto_failover?sslmode=prefer';
    const wanted = `${place}&keepalives_idle=1&keepalives_interval=1&keepalives_count=2&tcp_user_timeout=2000`;
    const older = `${place}&keepalives_idle=5&keepalives_interval=5&keepalives_count=2&tcp_user_timeout=15000`;
    expect(stepsFrom(older)).toMatchObject(orders.nodes.map(() => ({argv: expect.arrayContaining([wanted])})));
    expect(stepsFrom(wanted)).toEqual([]);
    expect(stepsFrom(older, 'standard')).toEqual([]);
    const encrypted = wanted.replace('prefer', 'require');
    const bound = wanted.replace('prefer', 'require&channel_binding=require');
    for (const failover of ['quick', 'standard'] as const) {
      const steps = stepsFrom(encrypted, failover);
      expect(steps).toMatchObject(orders.nodes.map(() => ({argv: expect.arrayContaining([bound])})));
      expect(stepsFrom(bound, failover)).toEqual([]);
    }
  });
});

describe('the connection string of any pg_autoctl', () => {
  test.each([
    ['postgres://autoctl_node:s3cret@db.example.com/pg_auto_failover?sslmode=require', true],
    ['postgres://autoctl_node@db.example.com:6000/pg_auto_failover?password=s3cret&hostaddr=10.0.0.13', false],
    ['postgres://autoctl_node@localhost:6000/pg_auto_failover', false],
    ['postgres://autoctl_node@10.0.0.13/pg_auto_failover', false],
    ['postgres://autoctl_node@[fd00::13]:6000/pg_auto_failover', false],
    ['user=autoctl_node host=db.example.com password=s3cret', true],
  ])('%s needs DNS: %s', (address, usesDns) => {
    expect(reachOf(address)).toEqual({usesDns, deadPeerSeconds: 7275});
    expect(reachLine(address)).not.toContain('s3cret');
  });

  test('says nothing while the monitor is disabled', () => {
    expect(reachLine('PG_AUTOCTL_DISABLED')).toBe('');
  });
});
