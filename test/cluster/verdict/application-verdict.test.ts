import {expect, test} from 'vitest';
import type {ClientsReading} from '../../../source/cluster/application/clients-reading.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {BusyGroup} from '../../../source/cluster/load/load-readings.ts';
import type {NodeLoad} from '../../../source/cluster/load/node-load.ts';
import type {ServerActivity} from '../../../source/cluster/readings/postgres/server-readings.ts';
import type {HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {stageOf} from '../../../source/serve/alerts/conditions.ts';
import {withPoolTraffic, withRouters} from '../../snapshots/routers.ts';
import {accessRules, setupReading} from '../../snapshots/setup.ts';
import {loggedError, message} from '../example-clients.ts';
import {cluster, host, now, primaryReading, sample, standbyReading} from '../example-cluster.ts';

type Seen = {
  quiet?: number;
  load?: Partial<NodeLoad>;
  clients?: Partial<ClientsReading>;
  activity?: Partial<ServerActivity>;
  primary?: Partial<HostSnapshot>;
  standby?: Partial<HostSnapshot>;
  change?: (snapshot: Snapshot) => Snapshot;
};

/** An application that usually commits 7.5 times a second, and has not for `quiet` seconds. */
function judged({quiet = 0, load, clients, activity, primary, standby, change = same => same}: Seen) {
  const {serverTime, currentLsn: lsn = expect.unreachable()} = primaryReading();
  const commits = quiet === 0 ? 7.5 : 0;
  const last = {ended: 0, commits: 0, rollbacks: 0, time: 0, lsn};
  const writing = {since: serverTime - 600_000, lastAt: serverTime - quiet * 1000, longestPauseMs: 1000};
  const work = {last, compared: last, shares: [1, 1] as const, writing, rates: {commits, rollbacks: 0, walBytes: 0}};
  const calm = {latest: {}, busy: 0, statements: [], changes: [], isComplete: true, isSuspect: false};
  const first = host(1, {
    postgres: sample(primaryReading({work, activity: {oldestTransactionSeconds: 0, baseBackups: 0, ...activity}})),
    seldom: sample({setupStamp: '', clients: {only: {role: 'shop', database: 'shop'}, ...clients}}),
    load: sample({...calm, commits, usualCommits: 7.5, commitSeconds: 12, ...load}),
    ...primary,
  });
  const snapshot = change(cluster({hosts: [first, host(2, standby), host(3)]}));
  const assessment = assess(snapshot, now);
  const findings = assessment.findings.filter(({code}) => code !== 'R19');
  return {verdict: assessment.verdict, findings, first: findings[0], stage: stageOf({snapshot, assessment, now})};
}

const ofPool = (text: string, count: number, beganAgoSeconds = 40) =>
  withPoolTraffic({
    errors: [
      {...loggedError(text, {severity: 'FATAL', address: '10.0.5.7', count, firstAgoSeconds: 40}), beganAgoSeconds},
    ],
  });

test('logins that the pool refuses for lack of TLS are an outage, and the fix is in the client', () => {
  expect(judged({quiet: 41, change: ofPool('SSL required', 100)})).toMatchObject({
    stage: 'outage',
    verdict: {level: 'down', writable: false, noWritesSeconds: 40},
    first: {remedy: expect.stringMatching(/10\.0\.5\.7 connects without TLS\. Set sslmode=require/)},
  });
});

test('a login that pg_hba.conf admits only with TLS gets no wider rule', () => {
  const party = {role: 'shop', database: 'shop', address: '10.0.1.5'};
  const messages = [message('access', 'no pg_hba.conf entry for host "10.0.1.5", no encryption', party)];
  const fixWith = (rule: string) => {
    const nodeSetup = sample(setupReading(primaryReading().startedAt, {server: {access: accessRules(rule)}}));
    return judged({quiet: 41, clients: {messages}, primary: {nodeSetup}}).first?.remedy;
  };
  expect(fixWith('hostssl shop shop 10.0.1.0/24 md5')).toMatch(/^Set sslmode=require/);
  expect(fixWith('hostssl shop shop 10.0.2.0/24 md5')).toContain('let it in');
});

test.each([
  ['while the application works', 0, 40],
  ['when the application is stopped', 41, 3600],
])('health checks with an unknown user are no finding %s', (_when, quiet, began) => {
  expect(judged({quiet, change: ofPool('no such user', 24, began)})).toMatchObject({
    verdict: {level: 'healthy'},
    findings: [],
  });
});

test('a router that is down is an outage only if the usual commits are missing', () => {
  const change = withRouters({vm2: 'exited'});
  expect(judged({quiet: 30, change})).toMatchObject({
    stage: 'outage',
    first: {code: 'router-down', evidence: expect.arrayContaining(['commits: none for 30 s, usually 7.5 a second'])},
  });
  for (const seen of [{}, {quiet: 30, load: {usualCommits: 0.01}}])
    expect(judged({...seen, change}).verdict).toMatchObject({level: 'degraded', writable: true});
});

test('reads behind overlapping runs of a command are no outage, and the fix cancels every run', () => {
  const times = {seconds: 40, transactionSeconds: 40, count: 1, isCommitting: false, writes: false};
  const client = {role: 'shop', application: 'cron', address: '10.0.1.5', database: 'shop', kind: 'client'} as const;
  const holder: BusyGroup = {...client, ...times, id: '', pid: 7, wait: 'cpu', text: 'refresh materialized view top'};
  const next: BusyGroup = {...holder, pid: 8, wait: 'lock', event: 'Lock:relation', holder};
  const readers = {...next, pid: 9, count: 5, application: 'web', text: 'select * from top', behind: [8]};
  const activity = {busyGroups: [holder, next, readers], lockWaits: {count: 6, longestSeconds: 40, writers: 0}};
  const {verdict, first} = judged({activity});
  expect(verdict).toMatchObject({level: 'degraded', writable: true, summary: expect.stringMatching(/^5 reads wait/)});
  expect(first?.remedy).toMatch(/:cancel pg_node1 like 7\. Stop the job.*CONCURRENTLY/);
  expect(judged({activity, quiet: 40}).verdict).toMatchObject({level: 'down', writable: false});
});

const withoutBaseline = {usualCommits: undefined};
const [healthy, outage] = [{level: 'healthy'}, {level: 'down', writable: false}];

test.each<[string, Seen, {seconds: number; held?: number; count?: number}, object]>([
  ['the commits have stopped with it', {quiet: 30}, {seconds: 30}, outage],
  ['its clients retry, and the lock is as old as the pause', {quiet: 200}, {seconds: 12, held: 200}, outage],
  ['others commit', {}, {seconds: 30}, healthy],
  ['it began long before the application was stopped', {quiet: 30}, {seconds: 170}, healthy],
  ['a vacuum has committed since', {quiet: 30}, {seconds: 70}, outage],
  ['hardly a commit is usual', {quiet: 30, load: {usualCommits: 0.01}}, {seconds: 30}, healthy],
  ['one client waits, without a baseline', {quiet: 30, load: withoutBaseline}, {seconds: 30}, healthy],
  ['two clients wait, without a baseline', {quiet: 30, load: withoutBaseline}, {seconds: 30, count: 2}, outage],
])('a wait for an advisory lock is an outage only if commits are missed: %s', (_when, seen, wait, verdict) => {
  const {seconds, held = seconds, count = 1} = wait;
  const client = {role: 'shop', application: 'web', address: '10.0.1.5', database: 'shop', kind: 'client'} as const;
  const same = {...client, id: '', text: 'select pg_advisory_lock(?)', seconds, isCommitting: false, writes: false};
  const holder: BusyGroup = {...same, pid: 7, count: 1, wait: 'client', transactionSeconds: held};
  const waiting: BusyGroup = {...holder, pid: 8, count, wait: 'lock', event: 'Lock:advisory', holder};
  expect(judged({...seen, activity: {busyGroups: [waiting]}}).verdict).toMatchObject(verdict);
});

test.each<[string, Seen, object]>([
  ['10.0.5.7', {}, {level: 'degraded', writable: null}],
  ['10.0.5.7', {quiet: 30}, outage],
  ['203.0.113.7', {}, healthy],
  ['203.0.113.7', {quiet: 30}, outage],
  ['203.0.113.7', {quiet: 30, load: withoutBaseline}, healthy],
  ['203.0.113.7', {quiet: 2000}, healthy],
])('a router refuses %s, and %j gives %j', (address, seen, verdict) => {
  const change = withPoolTraffic({refused: [{address, count: 8, agoSeconds: 2}]});
  expect(judged({...seen, change}).verdict).toMatchObject(verdict);
});

test.each([
  ['c'.repeat(32), undefined],
  [`ca${'c'.repeat(30)}`, 'some'],
  ['a'.repeat(32), 'all'],
])('a full disk of the primary stops writes as far as they are rolled back: %s', (outcomes, stops) => {
  const full = {holds: 'data', device: 'a', mount: '/', totalBytes: 1e9, usedBytes: 1e9, freeBytes: 0} as const;
  const primary = {nodeDisk: sample({filesystems: [full], walBytes: 0, logBytes: 0, leftovers: []})};
  const {first} = judged({clients: {outcomes}, primary});
  expect([first?.code, first?.stops]).toEqual(['R32', stops]);
});

test.each([
  [6, 'some'],
  [30, 'all'],
])('files of another owner refuse new sessions, and the standbys replayed a commit %d s ago', (seconds, stops) => {
  const error = {kind: 'query', message: 'could not open file "global/pg_filenode.map": Permission denied'} as const;
  const objectLook = sample({kind: 'file', name: 'PG_VERSION', owner: 0, mode: '600', user: 999} as const);
  const postgres = sample(standbyReading({replayAgeSeconds: seconds}));
  const change = (snapshot: Snapshot) => ({
    ...snapshot,
    hosts: snapshot.hosts.map((each, index) => (index === 0 ? each : {...each, postgres})),
  });
  const {first} = judged({primary: {postgres: {error, at: now, source: 'psql'}, objectLook}, change});
  expect(first).toMatchObject({title: expect.stringContaining('its files belong to the user 0'), stops});
});

const foreignKey = loggedError('insert or update on table "orders" violates foreign key constraint "orders_fkey"', {
  detail: 'Key (buyer)=(…) is not present in table "buyers".',
  statement: 'insert into orders (buyer) values (?)',
});
const failing = {errors: [foreignKey], outcomes: 'aacaaaca'.repeat(4)};
const ran = (command: string, text: string, ago: number) => ({
  at: now - ago * 1000,
  words: `shop ran ${command}`,
  command,
  text,
});

test('a new error names the last change of its tables before it', () => {
  const changes = [ran('TRUNCATE', 'truncate buyers', 22), ran('CREATE TABLE', 'create table log ()', 21)];
  const {verdict, first} = judged({clients: failing, load: {changes}});
  expect(verdict.summary).toMatch(/^some writes fail on pg_node1 since a TRUNCATE: insert/);
  expect(first?.evidence[0]).toBe('22 s ago, before the first of these errors, shop ran TRUNCATE: truncate buyers');
  expect(first?.remedy).toMatch(/^If that TRUNCATE was an accident, get the rows back: `pgaf undo`/);
  const later = judged({clients: failing, load: {changes: [ran('TRUNCATE', 'truncate buyers', 2)]}});
  expect(JSON.stringify(later.findings)).not.toContain('TRUNCATE');
});

test('the finding that explains the harm comes before a more severe one that clients do not feel', () => {
  const full = {holds: 'data', device: 'a', mount: '/', totalBytes: 1e9, usedBytes: 1e9, freeBytes: 0} as const;
  const standby = {nodeDisk: sample({filesystems: [full], walBytes: 0, logBytes: 0, leftovers: []})};
  expect(judged({clients: failing, standby}).findings).toMatchObject([
    {code: 'unusual-errors', severity: 'warning'},
    {code: 'R32', severity: 'critical'},
  ]);
});
