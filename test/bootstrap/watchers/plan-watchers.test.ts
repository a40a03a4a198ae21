import {expect, test} from 'vitest';
import {watchersPlan} from '../../../source/bootstrap/watchers/plan-watchers.ts';
import type {WatcherSurvey} from '../../../source/bootstrap/watchers/survey-watchers.ts';
import {hashOf, watcherConfiguration} from '../../../source/bootstrap/watchers/watcher-files.ts';
import type {BootstrapSettings, ClusterConfiguration} from '../../../source/config/configuration.ts';
import {parseConfiguration} from '../../../source/config/parsing/parse-configuration.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {clusterOf, orders} from '../fixtures.ts';

const plain = clusterOf({watch: true});
const silent: ClusterConfiguration = {...plain, hosts: plain.hosts.map(host => ({...host, watcher: 'orders_watcher'}))};
const watched: ClusterConfiguration = {
  ...silent,
  notify: [
    {kind: 'ntfy', address: {file: '/home/a/topic'}},
    {kind: 'command', argv: ['mail']},
  ],
};
const secrets = good(['https://ntfy.sh/S3cret']);
const bare = plain.hosts.map(
  ({name}): WatcherSurvey => ({
    host: name,
    port: 22,
    hostKeys: ['ssh-ed25519 AAAA'],
    container: undefined,
    authorizedKey: undefined,
    hasVolume: false,
  }),
);
const first = watchersPlan(watched, orders, secrets, bare);
const settings = 'settings' in first ? first.settings : '';
const container = {isRunning: true, settings, key: hashOf('KEY'), sections: ['notify']};
const tested = 'receivers' in first ? first.receivers.map(({hash}) => hash) : [];
const running = bare.map((each): WatcherSurvey => ({...each, authorizedKey: 'KEY', container, tested}));
const withSecond = (more: Partial<WatcherSurvey>) => running.map((each, at) => (at === 1 ? {...each, ...more} : each));

test.each([
  ['bare VMs', watched, secrets, bare, 'start'],
  ['watchers as configured', watched, secrets, running, 'current'],
  ['another secret', watched, good(['https://ntfy.sh/other']), running, 'start'],
  ['a replaced VM', watched, secrets, withSecond({container: undefined}), 'start'],
  ['a VM that has lost the key', watched, secrets, withSecond({authorizedKey: undefined}), 'start'],
  ['a new host key', watched, secrets, withSecond({hostKeys: ['ssh-ed25519 BBBB']}), 'start'],
  ['a colleague without the secret', watched, bad('configuration', 'it is not set'), running, 'kept'],
  ['a colleague without the receiver', silent, good([]), running, 'kept'],
  ['the copy on a VM', {...silent, notify: []}, good([]), running, 'kept'],
  ['watch: false', clusterOf({watch: false}), good([]), running, 'remove'],
  ['watch: false without watchers', clusterOf({watch: false}), good([]), bare, 'none'],
])('the plan of the watchers for %s', (_name, configuration, read, surveys, kind) => {
  expect(watchersPlan(configuration, orders, read, surveys)).toMatchObject({kind, checks: []});
});

const database = {name: 'shop', user: 'shop', from: ['samenet']};
const router = {port: 5000, readPort: 5001, pool: {port: 5002, size: 20}};

test.each<[string, Partial<BootstrapSettings>, string]>([
  ['a read-only login', {database: {...database, reader: 'dashboard'}}, 'current'],
  ['an address of the application', {database: {...database, from: ['10.0.5.0/24']}}, 'current'],
  ['a further database', {databases: [{...database, name: 'billing'}]}, 'current'],
  ['a parameter', {parameters: {work_mem: '8MB'}}, 'current'],
  ['a larger pool', {router: {...router, pool: {port: 5002, size: 30}}}, 'start'],
  ['the clients and the image of the routers', {router: {...router, from: ['10.0.5.0/24'], image: 'a'}}, 'current'],
  ['another user of the application', {database: {...database, user: 'web'}}, 'start'],
  ['another port of the pool', {router: {...router, pool: {port: 5003, size: 20}}}, 'start'],
])('a change renews the watchers only if they read it: %s', (_name, change, kind) => {
  const before = {...orders, settings: {...orders.settings, database, router}};
  const started = watchersPlan(watched, before, secrets, bare);
  const label = {...container, settings: 'settings' in started ? started.settings : ''};
  const surveys = running.map(each => ({...each, container: label}));
  expect(watchersPlan(watched, {...before, settings: {...before.settings, ...change}}, secrets, surveys).kind).toBe(
    kind,
  );
});

test('new watchers are refused without their secret, or without a host key', () => {
  const [noSecret, noKey] = [bad('configuration', 'it is not set'), bare.map(each => ({...each, hostKeys: []}))];
  expect(watchersPlan(watched, orders, noSecret, bare).checks).toMatchObject([{result: 'fail'}]);
  expect(watchersPlan(watched, orders, secrets, noKey).checks).toHaveLength(3);
});

test("a watcher's configuration is valid, and has no path or command of this machine", () => {
  const text = watcherConfiguration(watched, orders, bare, 'Europe/Berlin');
  expect(parseConfiguration(text, 'watcher.yaml')).toMatchObject({
    value: {content: {clusters: [{notify: [{ntfy: {file: 'secret-1'}}], backup: {timeZone: 'Europe/Berlin'}}]}},
  });
  expect(text).not.toMatch(/\/home\/a|mail/);
});

const withSlack: ClusterConfiguration = {
  ...watched,
  notify: [
    {kind: 'slack', address: {environment: 'SLACK'}},
    {kind: 'ntfy', address: {file: '/home/b/topic'}},
  ],
};

test.each([
  ['a new cluster', watched, secrets, bare, 'start', [true]],
  ['an update', watched, secrets, running, 'current', [false]],
  ['a replaced VM', watched, secrets, [...bare.slice(0, 1), ...running.slice(1)], 'start', [false]],
  ['a changed secret', watched, good(['https://ntfy.sh/other']), running, 'start', [true]],
  [
    'an added receiver',
    withSlack,
    good(['https://slack.test/a', 'https://ntfy.sh/S3cret']),
    running,
    'start',
    [true, false],
  ],
  ['a test that has failed', watched, secrets, running.map(each => ({...each, tested: []})), 'start', [true]],
])('the receivers that get a test alert after %s', (_name, configuration, read, surveys, kind, getsOne) => {
  const receivers = getsOne.map(gets => ({isTested: !gets}));
  expect(watchersPlan(configuration, orders, read, surveys)).toMatchObject({kind, receivers});
});
