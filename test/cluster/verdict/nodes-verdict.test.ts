import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {failed} from '../../../source/cluster/sample.ts';
import {cluster, deadHost, failedSample, host, hostWithStoppedNode, now, sample} from '../example-cluster.ts';
import {expectVerdict, monitorAway, seeing, type VerdictCase} from './verdict-case.ts';

const table: readonly VerdictCase[] = [
  {
    name: 'the monitor is away, the nodes stream (R18)',
    snapshot: cluster({snapshot: {monitor: monitorAway()}}),
    level: 'degraded',
    writable: true,
    tolerates: 0,
    summary: 'pg_node1 accepts writes; the monitor is down: no failover',
    findings: ['R18 null'],
  },
  {
    name: 'SSH to the host of the monitor is back, and the monitor has not been asked again yet',
    snapshot: cluster({
      hosts: [host(1), host(2), host(3, {link: sample({connectedAt: now - 100, roundTripMs: 1})})],
      snapshot: {monitor: {...monitorAway(), ...failedSample('closed', 'the connection to vm3 is lost')}},
    }),
    level: 'degraded',
    writable: true,
    tolerates: 0,
    summary: 'pg_node1 accepts writes; pgaf cannot see the monitor',
    findings: ['monitor-unseen null'],
  },
  {
    name: 'the monitor is away and no standby streams (R19)',
    snapshot: cluster({hosts: [seeing([], 2), deadHost(2), deadHost(3)], snapshot: {monitor: monitorAway()}}),
    level: 'blocked',
    writable: null,
    tolerates: 0,
    summary: '2 commits on pg_node1 are waiting, pg_node2, pg_node3 cannot be seen; pgaf cannot see the monitor',
    findings: ['R03 pg_node1', 'R19 pg_node1', 'monitor-unseen null'],
  },
  {
    name: 'the monitor is away and every node proves that it accepts no writes',
    snapshot: cluster({
      hosts: [hostWithStoppedNode(1), host(2), host(3)],
      snapshot: {monitor: monitorAway()},
    }),
    level: 'down',
    writable: false,
    tolerates: 0,
    summary: 'no node accepts writes; the monitor is down: no failover',
    findings: ['R18 null'],
  },
  {
    name: 'the monitor is away and so is the primary’s host',
    snapshot: cluster({hosts: [deadHost(1), host(2), host(3)], snapshot: {monitor: monitorAway()}}),
    level: 'unknown',
    writable: null,
    tolerates: null,
    summary: 'the monitor is down; it is not known whether writes work',
    findings: ['R18 null', 'host-unreachable pg_node1'],
  },
  {
    name: 'the formation of the configuration is not there',
    snapshot: cluster({
      snapshot: {
        monitor: {
          error: {
            kind: 'formation-unknown',
            message: 'the monitor has no formation "other"',
            remedy: 'set formation to one of: default',
          },
          at: now,
          source: 'monitor',
        },
      },
    }),
    level: 'unknown',
    writable: null,
    tolerates: null,
    summary: 'the monitor has no formation "other"',
    findings: ['configuration null'],
  },
  {
    name: 'nothing answers',
    snapshot: cluster({hosts: [deadHost(1), deadHost(2), deadHost(3)], snapshot: {monitor: monitorAway()}}),
    level: 'unknown',
    writable: null,
    tolerates: null,
    summary: 'pgaf cannot see the monitor; it is not known whether writes work',
    findings: [
      'monitor-unseen null',
      'host-unreachable pg_node1',
      'host-unreachable pg_node2',
      'host-unreachable pg_node3',
    ],
  },
  {
    name: 'nothing has been tried yet',
    snapshot: cluster({
      hosts: [1, 2, 3].map(id => host(id, {link: undefined, containers: undefined, postgres: undefined})),
      snapshot: {monitor: undefined},
    }),
    level: 'unknown',
    writable: null,
    tolerates: null,
    summary: 'connecting',
    findings: [],
  },
  {
    name: 'the nodes answer, and the monitor is still being connected to: that is no trouble of the cluster',
    snapshot: cluster({snapshot: {monitor: undefined}}),
    level: 'unknown',
    writable: true,
    tolerates: 0,
    summary: 'pg_node1 accepts writes; the monitor has not answered yet',
    findings: [],
  },
  {
    name: 'the host of the monitor cannot be reached, and never could: the monitor does not answer, it is not merely late',
    snapshot: cluster({hosts: [host(1), host(2), deadHost(3)], snapshot: {monitor: undefined}}),
    level: 'degraded',
    writable: true,
    tolerates: 0,
    summary: 'pg_node1 accepts writes; pgaf cannot see the monitor',
    findings: ['monitor-unseen null', 'host-unreachable pg_node3'],
  },
  {
    name: 'the monitor knows no node',
    snapshot: cluster({nodes: [], hosts: [1, 2, 3].map(id => hostWithStoppedNode(id))}),
    level: 'down',
    writable: false,
    tolerates: 0,
    summary: 'no node accepts writes; the monitor knows no node: no failover',
    findings: ['R22 null'],
  },
  {
    name: 'a monitor that was built anew, while the old primary goes on (R22): nobody is told to stop it',
    snapshot: cluster({nodes: []}),
    level: 'degraded',
    writable: true,
    tolerates: 0,
    summary: 'pg_node1 accepts writes; the monitor knows no node: no failover',
    findings: ['R22 null'],
  },
  {
    name: 'without the monitor: commits wait on the only node seen to accept writes, another cannot be seen',
    snapshot: cluster({hosts: [seeing([], 4), host(2), deadHost(3)], snapshot: {monitor: monitorAway()}}),
    level: 'blocked',
    writable: null,
    tolerates: 0,
    summary: '4 commits on pg_node1 are waiting, pg_node3 cannot be seen; the monitor is down: no failover',
    findings: ['R18 null'],
  },
];

describe('the verdict from the nodes alone, without the monitor', () => {
  test.each(table)('$name', expectVerdict);

  test.each(['timeout', 'closed'] as const)('a monitor without an answer (%s) is unseen, and not down', kind => {
    const problem = {kind, message: 'the monitor at vm3:6000 does not answer'};
    const monitor = failed(failed<never>(undefined, problem, now - 300, 'test'), problem, now, 'test');
    expect(assess(cluster({snapshot: {monitor}}), now).findings.map(({code}) => code)).toEqual(['monitor-unseen']);
  });

  test('names its source if that is not the monitor', () => {
    expect(assess(cluster(), now).verdict.source).toBe('the monitor');
    expect(assess(cluster({snapshot: {monitor: monitorAway()}}), now).verdict.source).toBe('the nodes themselves');
  });
});
