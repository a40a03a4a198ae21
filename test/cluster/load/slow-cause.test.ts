import {expect, test} from 'vitest';
import {resetStatements} from '../../../source/bootstrap/files/router/pool-files.ts';
import {assess} from '../../../source/cluster/assess.ts';
import type {Slowdown, StatementLoad} from '../../../source/cluster/load/node-load.ts';
import {isFraming} from '../../../source/cluster/load/statement-text.ts';
import type {ResourceConsumer} from '../../../source/cluster/readings/machine/resource-consumers.ts';
import {current} from '../../../source/cluster/sample.ts';
import {withoutClientText} from '../../../source/cluster/secrets/client-text.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {statusDocument} from '../../../source/cluster/status-document.ts';
import {encodeObservation, ObservationReader} from '../../../source/recording/recording.ts';
import {failedSample} from '../example-cluster.ts';
import {play} from '../play.ts';

const seconds = play(['1 load 40', '40 drop-index pg_node1'], 70);
const slow = seconds.at(-1);
if (slow === undefined) throw new Error('nothing was played');
const {snapshot, now} = slow;

test('a dropped index is the verdict within 20 s, with its statement and its change', () => {
  expect(seconds.findIndex(({verdict}) => verdict.level !== 'healthy')).toSatisfy(second => second > 40 && second < 60);
  expect(slow.verdict).toMatchObject({level: 'degraded', writable: true});
  expect(slow.verdict.summary).toMatch(
    /^a write takes 3\d0 ms, usually 4 ms; one statement of shop reads 270 times as much since a DROP INDEX$/,
  );
  expect(slow.findings[0]?.evidence.slice(0, 2)).toEqual([
    'shop (orders-api) from 10.0.0.50 runs: update orders set paid = ? where customer = ?',
    'just before, shop ran DROP INDEX: drop index orders_customer',
  ]);
});

test("a pool's reset of a session is no work of the application", () => {
  expect(resetStatements.filter(each => each !== 'commit' && !isFraming(each))).toEqual([]);
});

test('a recording has the same finding of a slow statement, and an alert omits the statement', () => {
  const recorded = new ObservationReader().read(encodeObservation({at: now, snapshot}, undefined));
  expect(recorded && assess(recorded.snapshot, now).findings[0]?.title).toBe(slow.findings[0]?.title);
  const told = JSON.stringify(
    statusDocument(snapshot, withoutClientText({snapshot, assessment: slow, now}).assessment, now),
  );
  expect(told).toContain('since a DROP INDEX');
  expect(told).not.toMatch(/update orders|orders_customer/);
});

test('a statement that is far slower than any machine could make it is the cause, also before its counters are read', () => {
  const hosts = snapshot.hosts.map((host): HostSnapshot => {
    const load = current(host.load);
    if (load?.slowdown === undefined) return host;
    const statements = load.statements.map(each => ({...each, change: undefined, now: {...each.now, ms: 5000}}));
    return {...host, load: {value: {...load, statements}, at: now, source: 'psql'}};
  });
  expect(assess({...snapshot, hosts}, now).findings[0]?.title).toContain('one statement of shop (orders-api)');
});

/** The first finding if the same slowdown had no change before it, its statement only waited, and these facts were different. */
function findingWith(
  facts: Partial<Slowdown>,
  others: readonly Partial<StatementLoad>[] = [],
  consumers: readonly ResourceConsumer[] = [],
) {
  const hosts = snapshot.hosts.map(host => {
    const load = current(host.load);
    const [first] = load?.statements ?? [];
    if (load?.slowdown === undefined || first === undefined) return host;
    const victim: StatementLoad = {...first, change: {kind: 'waits', times: 80}, waits: {[facts.wait ?? 'cpu']: 13}};
    const statements = [victim, ...others.map(each => ({...victim, key: 'other', isSlow: false, ...each}))];
    const sample = {at: now, source: 'test'};
    const value = {...load, statements, changes: [], slowdown: {...load.slowdown, ...facts}};
    return {...host, load: {...sample, value}, takers: {...sample, value: consumers}};
  });
  const {title = '', moves = []} = assess({...snapshot, hosts}, now).findings[0] ?? {};
  const offered = moves.find(({use}) => use === 'now');
  return [title.split('; ')[1], offered?.kind === 'action' ? offered.action : offered?.line];
}

const ofDisk = {wait: 'disk', rootWait: 'disk', isOfCommit: true} as const;
const ofStandby = {wait: 'standby', rootWait: 'standby', isOfCommit: true} as const;
const stranger = {
  application: 'reports',
  isOfNewClient: true,
  usual: undefined,
  change: {kind: 'new'},
  waits: {cpu: 8},
} as const;
const lone = {busy: 1, perSecond: 0, ms: 0, blocks: 0, walBytes: 0};

test.each<[string, Parameters<typeof findingWith>, string | undefined]>([
  ['it waits for the disk of vm1', [ofDisk], 'switchover'],
  ['it waits for the disk of vm1', [{...ofDisk, flushLagSeconds: 0.3}], undefined],
  [
    'the process rsync uses the disk of vm1',
    [ofDisk, [], [{resource: 'disk', name: 'rsync', amount: 9e7}]],
    'switchover',
  ],
  [
    'a new statement of shop (reports) writes most of the WAL',
    [{...ofDisk, walBytes: 5e7}, [{...stranger, now: lone}]],
    'terminate-like',
  ],
  ['the network of vm1 loses packets', [{of: 'packet', isLossy: true}], undefined],
  ['the network of vm1 loses packets', [{...ofStandby, isLossy: true}], 'switchover'],
  ['it waits for the disk of a standby', [{...ofStandby, writeLagSeconds: 0.1, flushLagSeconds: 0.3}], undefined],
  [
    'the process xmrig uses the CPU of vm1',
    [{}, [], [{resource: 'processor', name: 'xmrig', amount: 3.5}]],
    'switchover',
  ],
  ['the container of pg_node1 has reached its CPU limit', [{throttledPart: 0.9}], undefined],
  ['a new statement of shop (reports) has most of the load', [{}, [stranger]], 'terminate-like'],
  [
    'a new statement of shop (orders-api) has most of the load',
    [{}, [{...stranger, application: 'orders-api'}]],
    undefined,
  ],
  [
    'it waits for a lock of shop (reports)',
    [
      {wait: 'lock', rootWait: 'client'},
      [{...stranger, now: lone, blocking: 13, session: {pid: 7, seconds: 9, isIdle: true}}],
    ],
    'terminate',
  ],
  ['it waits for the disk of vm1', [{...ofDisk, wait: 'lock'}, [{blocking: 13}]], 'switchover'],
  [
    'one statement of shop reads 90 times as much',
    [{}, [{change: {kind: 'more-work', times: 90}}]],
    `docker exec pg_node1 psql -d shop -c "set lock_timeout = '2s'" -c "analyze (skip_locked)"`,
  ],
])('the finding says "%s", and offers only what helps (%#)', (words, facts, offered) => {
  expect(findingWith(...facts)).toEqual([words, offered]);
});

test('a statement that alone computes 80 times as long is the cause, although no call of it has been counted', () => {
  expect(findingWith({})[0]).toBe('one statement of shop takes 80 times as long');
});

test('a VM that is off is no loss of packets, and a server that has stopped is not slow', () => {
  const titleWith = (place: number, change: Partial<HostSnapshot>) => {
    const hosts = snapshot.hosts.map((host, index) => {
      const load = current(host.load);
      const statements = (load?.statements ?? []).map(each => ({...each, change: undefined}));
      const value = load?.slowdown && {
        ...load,
        statements,
        slowdown: {...load.slowdown, ...ofStandby, resentPart: 0.1},
      };
      return {...host, ...(value && {load: {at: now, source: 'test', value}}), ...(index === place && change)};
    });
    return assess({...snapshot, hosts}, now).findings.find(({code}) => code === 'slowdown')?.title;
  };
  expect(titleWith(1, {})).toContain('loses packets');
  expect(titleWith(1, {link: failedSample<never>('timeout', 'no answer')})).toContain('standby');
  expect(titleWith(0, {postgres: {...failedSample<never>('postgres-down', 'stopped'), at: now}})).toBeUndefined();
});

test('the slow writes of a primary are no finding once the monitor replaces it', () => {
  const reading = current(snapshot.monitor);
  if (reading === undefined) throw new Error('the monitor was not read');
  const nodes = reading.nodes.map(
    node => ({...node, assignedState: node.name === 'pg_node1' ? 'draining' : 'report_lsn'}) as const,
  );
  const {findings} = assess({...snapshot, monitor: {at: now, source: 'test', value: {...reading, nodes}}}, now);
  expect(slow.findings.map(({code}) => code)).toContain('slowdown');
  expect(findings.map(({code}) => code)).not.toContain('slowdown');
});

test('a statement that has multiplied is the cause, and not the machine or the network that it fills', () => {
  const tiny = {...stranger, waits: {}, now: {...lone, busy: 0.1, perSecond: 1300}};
  for (const facts of [ofDisk, {of: 'packet', isLossy: true} as const])
    expect(findingWith(facts, [tiny])[0]).toMatch(/^a new statement of shop \(reports\)/);
  expect(findingWith({flood: {key: 'other', commits: 1, usualCommits: 10}}, [tiny])).toEqual([
    'shop (reports) sends a new statement 1300 times a second',
    undefined,
  ]);
});

test('a client whose many new statements take the CPU is named before the machine, with a cancel for all of them', () => {
  const session = {pid: 7, seconds: 30, isIdle: false};
  const card = {...stranger, writes: false, now: lone, waits: {cpu: 1.2}, session};
  const cards = Array.from({length: 12}, (_, index) => ({...card, key: `card ${index}`}));
  expect(findingWith({throttledPart: 0.9}, cards)).toEqual([
    'a new statement of shop (reports) has most of the load',
    'cancel-like',
  ]);
});

test("many copies of a slow read of the application get a cancel for that statement, and a write's get none", () => {
  const session = {pid: 7, seconds: 30, isIdle: false};
  const search = {...stranger, application: 'orders-api', isOfNewClient: false, key: '-42', session};
  expect(findingWith({}, [{...search, writes: false}])[1]).toMatch(/pg_cancel_backend.* query_id = -42 and/);
  expect(findingWith({}, [{...search, writes: true}])[1]).toBeUndefined();
});

test('a DDL on another table is not listed as a cause', () => {
  const hosts = snapshot.hosts.map((host): HostSnapshot => {
    const load = current(host.load);
    if (load === undefined) return host;
    const changes = load.changes.map(change => ({...change, text: 'drop index rates_day'}));
    return {...host, load: {at: now, source: 'test', value: {...load, changes}}};
  });
  const [first] = assess({...snapshot, hosts}, now).findings;
  expect(first?.code).toBe('slowdown');
  expect(first?.evidence.join()).not.toContain('DROP INDEX');
});

test('an import that fills the network is named before it, and its waiting commits get no signal', () => {
  const now = {...lone, perSecond: 0.3, walBytes: 3e6};
  expect(findingWith({...ofStandby, isLossy: true, walBytes: 9e5}, [{...stranger, waits: {standby: 1}, now}])).toEqual([
    'a new statement of shop (reports) writes most of the WAL',
    undefined,
  ]);
});
