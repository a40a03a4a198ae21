import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {failed} from '../../../source/cluster/sample.ts';
import type {Snapshot} from '../../../source/cluster/snapshot.ts';
import {statusDocument} from '../../../source/cluster/status-document.ts';
import {parseListen} from '../../../source/config/listen-address.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {clusterMetrics} from '../../../source/serve/metrics/cluster-metrics.ts';
import {createPages} from '../../../source/serve/metrics/pages.ts';
import {cluster, dead} from '../../actions/situation.ts';
import {clusterOf} from '../../bootstrap/fixtures.ts';
import {loggedError} from '../../cluster/example-clients.ts';
import {cluster as exampleCluster, host, now, primaryReading, sample} from '../../cluster/example-cluster.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {at} from '../../snapshots/snapshot.ts';

/** The pages of a service that watches one cluster. */
function served(first: Snapshot | undefined, flaw?: string) {
  const state = {snapshot: first, assessedAt: at, now: at};
  const present = () =>
    state.snapshot && {
      snapshot: state.snapshot,
      assessment: assess(state.snapshot, state.assessedAt),
      now: state.assessedAt,
    };
  const configuration = {...clusterOf({}), name: 'orders', environment: 'production'};
  const pages = createPages({clusters: () => [{configuration, present}], flaw: () => flaw}, () => state.now);
  const get = async (path: string) => {
    const {status, body} = await pages(new URL(path, 'http://pgaf'));
    return {status, text: body.toString()};
  };
  /** The lines with values, without the labels that all of them have. */
  const values = async () =>
    (await get('/metrics')).text
      .split('\n')
      .filter(line => line.startsWith('pgaf_'))
      .map(line => line.replace(/cluster="orders",environment="production",?/, '').replace('{}', ''));
  return {state, get, values};
}

const nameOf = (line: string) => /^\w+/.exec(line)?.[0];

describe('/metrics', () => {
  test('has the verdict, the nodes and the backups of a healthy cluster', async () => {
    const localBackups = {checkedAt: 5000, tried: {takenAt: 5000, at: 9000, seconds: 42}};
    expect(await served({...cluster(), localBackups}).values()).toEqual(
      expect.arrayContaining([
        ...['pgaf_assessed 1', 'pgaf_writable 1', 'pgaf_tolerated_failures 1', 'pgaf_monitor_reachable 1'],
        ...['pgaf_verdict{level="healthy"} 1', 'pgaf_verdict{level="down"} 0', 'pgaf_host_reachable{host="vm1"} 1'],
        'pgaf_node_state{node="pg_node1",reported="primary",assigned="primary"} 1',
        ...['pgaf_node_writable{node="pg_node2"} 0', 'pgaf_node_lag_bytes{node="pg_node2"} 0'],
        ...[
          'pgaf_backup_checked_timestamp_seconds 5',
          'pgaf_backup_tried_timestamp_seconds 9',
          'pgaf_backup_restore_seconds 42',
        ],
      ]),
    );
  });

  test('has every finding, and only while it lasts', async () => {
    const {state, values} = served(cluster({nodes: {2: dead(40), 3: dead(40)}, streaming: []}));
    const {findings} = assess(state.snapshot ?? cluster(), at);
    expect(findings.map(({code}) => code)).toContain('R03');
    for (const {code, severity, node} of findings)
      expect(await values()).toContain(`pgaf_finding{code="${code}",severity="${severity}",node="${node ?? ''}"} 1`);
    Object.assign(state, {snapshot: cluster(), now: at + 1000});
    expect((await values()).join()).not.toContain('R03');
  });

  test('leaves out what was known before and is not known now', async () => {
    const before = cluster();
    const {state, values} = served(before);
    expect((await values()).map(nameOf)).toEqual(expect.arrayContaining(['pgaf_writable', 'pgaf_node_timeline']));
    const {problem} = bad('timeout', 'no answer');
    const now = at + 30_000;
    const hosts = before.hosts.map(host => ({...host, link: failed(host.link, problem, now, 'ssh')}));
    // The samples of PostgreSQL are still the good ones of half a minute ago.
    const snapshot = {...before, hosts, monitor: failed(before.monitor, problem, now, 'monitor')};
    Object.assign(state, {snapshot, assessedAt: now, now});
    expect(new Set((await values()).map(nameOf))).toEqual(
      new Set(['pgaf_assessed', 'pgaf_verdict', 'pgaf_monitor_reachable', 'pgaf_finding', 'pgaf_host_reachable']),
    );
    expect(await values()).toContain('pgaf_verdict{level="unknown"} 1');
  });

  test('has no value before the first assessment, nor from one that is old', async () => {
    expect(await served(undefined).values()).toEqual(['pgaf_assessed 0']);
    const {state, values} = served(cluster());
    state.now += 20_000;
    expect(await values()).toEqual(['pgaf_assessed 0']);
  });

  test('keeps the name of a node inside its label', async () => {
    const lines = await served(cluster({nodes: {2: {name: 'a"} 1\npgaf_writable 0\u001b[2J'}}})).values();
    expect(lines.filter(line => nameOf(line) === 'pgaf_writable')).toEqual(['pgaf_writable 1']);
    expect(lines.join()).toContain('node="a\\"} 1');
    expect(lines.join()).not.toContain('\u001b');
  });

  test('is listed in the manual', () => {
    const manual = readFileSync('docs/monitoring.md', 'utf8');
    expect(clusterMetrics.filter(({name}) => !manual.includes(`\`${name}\``))).toEqual([]);
  });
});

test('/status has the documents of `status --all --json` and of `status --json`', async () => {
  const {get} = served(cluster());
  const document = statusDocument(cluster(), assess(cluster(), at), at);
  expect(JSON.parse((await get('/status')).text)).toMatchObject({takenAt: document.takenAt, clusters: [document]});
  expect(JSON.parse((await get('/status?cluster=orders')).text)).toEqual(document);
  expect((await get('/status?cluster=billing')).status).toBe(404);
  expect((await served(undefined).get('/status?cluster=orders')).status).toBe(503);
});

test('/status quotes nothing that a client has sent', async () => {
  const error = loggedError('the card of alice is blocked', {isRaised: true, count: 900});
  const seldom = sample({setupStamp: '', clients: {only: {}, errors: [error]}});
  const nodeSetup = sample(setupReading(primaryReading().startedAt, {server: {usualErrors: {[error.shape]: 1}}}));
  const snapshot = exampleCluster({hosts: [host(1, {seldom, nodeSetup}), host(2), host(3)]});
  const {state, get} = served(snapshot);
  Object.assign(state, {assessedAt: now, now});
  expect(JSON.stringify(assess(snapshot, now).findings)).toContain('alice');
  for (const path of ['/status', '/status?cluster=orders']) {
    const {text} = await get(path);
    expect([text.includes('a function of the application raises'), text.includes('alice')]).toEqual([true, false]);
  }
});

test('/healthz reports the state of the monitoring, not of the cluster', async () => {
  expect(await served(cluster({nodes: {1: dead(40)}})).get('/healthz')).toEqual({status: 200, text: 'ok\n'});
  expect(await served(cluster(), 'the watch stands still').get('/healthz')).toEqual({
    status: 503,
    text: 'the watch stands still\n',
  });
});

test.each<readonly [string, unknown]>([
  ['9000', {host: '127.0.0.1', port: 9000}],
  ['localhost:0', {host: '127.0.0.1', port: 0}],
  ['0.0.0.0:9000', {host: '0.0.0.0', port: 9000}],
  ['[::]:9000', {host: '::', port: 9000}],
  ['off', 'off'],
  ...['', ':9000', '10.0.0.5', '70000', 'example.com:80', '::1:80'].map(text => [text, undefined] as const),
])('`listen: "%s"` means %j', (text, address) => {
  expect(parseListen(text)).toEqual(address);
});
