import {describe, expect, test} from 'vitest';
import {planSentences} from '../../../source/bootstrap/plan/plan-sentences.ts';
import {failoverSteps} from '../../../source/bootstrap/plan/steps/failover-steps.ts';
import {currentTimeouts} from '../../../source/bootstrap/survey/current-timeouts.ts';
import type {HostSurvey} from '../../../source/bootstrap/survey/host/facts.ts';
import {failoverPresets, type NodeTimeouts} from '../../../source/cluster/analysis/failover/timeouts.ts';
import {latest} from '../../../source/cluster/sample.ts';
import {defaultMonitorSettings, type MonitorSettings} from '../../../source/cluster/servers/monitor-reading.ts';
import {parseConfiguration} from '../../../source/config/parsing/parse-configuration.ts';
import {choiceOf, type FailoverChoice} from '../../../source/config/schema/failover-schema.ts';
import {quickSettings} from '../../snapshots/quick-settings.ts';
import {snapshot} from '../../snapshots/snapshot.ts';
import {bareHost, bareServer, hosts, madeHost, orders, withSettings} from '../fixtures.ts';

const {quick, standard} = failoverPresets;

function surveysWith(...timeouts: readonly NodeTimeouts[]): readonly HostSurvey[] {
  return orders.nodes.map(({host, container}, index) => {
    const {wal_sender_timeout, network_partition_timeout} = timeouts[index] ?? timeouts[0] ?? standard;
    const survey = madeHost(host);
    const registration = {place: '', answers: true, partitionSeconds: network_partition_timeout};
    return {
      ...survey,
      servers: new Map([[container, {...bareServer, walSenderSeconds: wal_sender_timeout}]]),
      containers: new Map([...survey.containers].map(([name, each]) => [name, {...each, registration}])),
    };
  });
}

function monitorWith(settings: MonitorSettings | undefined) {
  const reading = latest(snapshot().monitor)?.value;
  return reading && settings && {...reading, settings};
}

function plan(failover: FailoverChoice | undefined, surveys: readonly HostSurvey[], settings?: MonitorSettings) {
  const cluster = withSettings(failover === undefined ? {} : {failover});
  const part = failoverSteps(cluster, {surveys, monitor: monitorWith(settings), docker: new Map()});
  const order = part.steps.map(step => (step.kind === 'setting' ? step.timeouts?.container : undefined));
  return {...part, order, text: planSentences(part).join('\n')};
}

describe('with `failover` in the file', () => {
  test('the nodes get shorter timeouts before the monitor does', () => {
    const {order, text, steps} = plan('quick', surveysWith(standard), defaultMonitorSettings);
    expect(order).toEqual(['pg_node1', 'pg_node2', 'pg_node3', 'pg_monitor']);
    expect(text).toBe(
      'Set the failover timeouts of pg_node1, pg_node2, pg_node3, pg_monitor to quick (was standard). Nothing restarts. A primary that is silent for 7 s is then replaced, and writes are back about 10 s after it was lost.',
    );
    expect(steps[3]).toHaveProperty(
      'argv',
      expect.arrayContaining(['alter system set pgautofailover.health_check_timeout = 1500']),
    );
  });

  test('the monitor gets longer timeouts before the nodes do', () => {
    expect(plan('standard', surveysWith(quick), quickSettings).order).toEqual([
      'pg_monitor',
      'pg_node1',
      'pg_node2',
      'pg_node3',
    ]);
  });

  test('a single value changes only where it belongs', () => {
    const {order, text} = plan({preset: 'quick', primary_demote_timeout: 12}, surveysWith(quick), quickSettings);
    expect(order).toEqual(['pg_monitor']);
    expect(text).toContain('to quick with primary_demote_timeout 12 (was quick)');
  });

  test('the plan of a new cluster shows them', () => {
    expect(
      plan(
        'quick',
        hosts.map(host => bareHost(host)),
      ).text,
    ).toContain('pg_node3, pg_monitor to quick. ');
  });

  test('a cluster that has them needs no step', () => {
    expect(plan('quick', surveysWith(quick), quickSettings)).toMatchObject({
      steps: [],
      exists: ['the failover timeouts are quick'],
    });
  });
});

describe('without `failover` in the file', () => {
  test.each([
    ['the defaults', standard, defaultMonitorSettings],
    ['quick timeouts', quick, quickSettings],
    ['timeouts that do not fit each other', standard, quickSettings],
    ['a value that somebody has set', {...standard, network_partition_timeout: 10}, defaultMonitorSettings],
  ])('a cluster keeps %s', (_what, ofFirst, settings) => {
    const others = ofFirst === quick ? quick : standard;
    expect(plan(undefined, surveysWith(ofFirst, others, others), settings).steps).toEqual([]);
  });

  test('a node that has joined gets the timeouts of the others', () => {
    const joined = {...quick, network_partition_timeout: 20};
    expect(plan(undefined, surveysWith(joined, quick, quick), quickSettings).order).toEqual(['pg_node1']);
  });

  test('a rebuilt monitor becomes as quick as its nodes', () => {
    expect(plan(undefined, surveysWith(quick), defaultMonitorSettings).order).toEqual(['pg_monitor']);
  });

  test('the timeouts are read back in their shortest form', () => {
    const read = (settings: MonitorSettings) =>
      choiceOf(currentTimeouts(orders.nodes, surveysWith(quick), monitorWith(settings)) ?? {});
    expect(read(quickSettings)).toBe('quick');
    expect(read({...quickSettings, primaryDemoteTimeout: 12_000})).toEqual({
      preset: 'quick',
      primary_demote_timeout: 12,
    });
  });
});

describe('the configuration', () => {
  const parsed = (bootstrap: string) =>
    parseConfiguration(`clusters: [{name: a, bootstrap: ${bootstrap}, hosts: [{name: vm1}]}]`, 'pgaf.yaml');

  test.each([
    'quick',
    'standard',
    '{health_check_period: 1}',
    '{preset: quick, node_considered_unhealthy_timeout: 12}',
  ])('accepts %s', failover => {
    expect(parsed(`{failover: ${failover}}`).ok).toBe(true);
  });

  test.each([
    [
      '{primary_demote_timeout: 10}',
      'may run for 54 s, but another node accepts writes after 30 s. Write `primary_demote_timeout: 34`',
    ],
    ['{preset: quick, wal_sender_timeout: 30, network_partition_timeout: 6}', 'may run for 40 s'],
    ['{preset: quick, node_considered_unhealthy_timeout: 30, primary_demote_timeout: 3}', 'may run for 36 s'],
    ['{preset: quick, wal_sender_timeout: 3}', 'may never stop'],
    ['{preset: quick, wal_sender_timeout: 7}', 'Write `wal_sender_timeout: 8`'],
    ['{network_partition_timeout: 21}', 'two nodes could acknowledge commits'],
    ['fast', 'expected quick, standard'],
    ['{primary_demote_timeout: 30000}', 'primary_demote_timeout'],
    ['quick, parameters: {wal_sender_timeout: 60s}', '`failover` sets this parameter too'],
  ])('refuses %s', (failover, message) => {
    expect(JSON.stringify(parsed(`{failover: ${failover}}`))).toContain(message);
  });
});
