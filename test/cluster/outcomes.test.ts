import {describe, expect, test} from 'vitest';
import {situationOf} from '../../source/actions/context.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {rollingRestart} from '../../source/actions/procedures/rolling-restart.ts';
import type {ClientsReading} from '../../source/cluster/application/clients-reading.ts';
import {withOwnAddress} from '../../source/cluster/application/routed-clients.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {NodeLoad} from '../../source/cluster/load/node-load.ts';
import type {PrimaryWorkload} from '../../source/cluster/readings/postgres/server-readings.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {withoutIdleClients} from '../../source/serve/alerts/idle-clients.ts';
import {withPoolTraffic, withRouters} from '../snapshots/routers.ts';
import {type SetupChanges, setupReading} from '../snapshots/setup.ts';
import {loggedError, message, sessions} from './example-clients.ts';
import {
  cluster,
  host,
  hostWithStoppedNode,
  monitorNode,
  now,
  primaryReading,
  replicationRow,
  sample,
  standbyReading,
} from './example-cluster.ts';

type Seen = Partial<ClientsReading> & {
  work?: Partial<PrimaryWorkload>;
  setup?: SetupChanges;
  primary?: Partial<HostSnapshot>;
  standby?: Partial<HostSnapshot>;
  change?: (snapshot: Snapshot) => Snapshot;
};

const {serverTime, startedAt, currentLsn} = primaryReading();

/** The application has written for `seconds`, until `quiet` seconds ago. */
const wrote = (commits: number, {quiet = 0, seconds = 60, pause = 1} = {}) => ({
  rates: {commits, rollbacks: 0, walBytes: 0},
  writing: {
    since: serverTime - (quiet + seconds) * 1000,
    lastAt: serverTime - quiet * 1000,
    longestPauseMs: pause * 1000,
  },
});

function lsnOfPrimary() {
  if (currentLsn === undefined) throw new Error('a primary has a position');
  return currentLsn;
}

/** So many transactions that wrote have ended in the last 15 s, the last one just now. */
const endedLately = (count: number) => ({
  ...wrote(1),
  earlier: {ended: -count, commits: 0, rollbacks: 0, time: -15_000, lsn: lsnOfPrimary()},
});

function judged({work = wrote(400), setup, primary, standby, change = same => same, ...clients}: Seen) {
  const counted = {ended: 0, commits: 0, rollbacks: 0, time: 0, lsn: lsnOfPrimary()};
  const first = host(1, {
    postgres: sample(primaryReading({work: {last: counted, compared: counted, shares: [1, 1], ...work}})),
    seldom: sample({setupStamp: '', clients: {only: {database: 'shop'}, ...clients}}),
    ...(setup && {nodeSetup: sample(setupReading(startedAt, setup))}),
    ...primary,
  });
  const snapshot = change(cluster({hosts: [first, host(2, standby), host(3)]}));
  const assessment = assess(snapshot, now);
  const findings = assessment.findings.filter(({code}) => code !== 'R19');
  const checks = (action = switchover.of({})) => action.preflight(situationOf({snapshot, assessment, now}));
  return {verdict: assessment.verdict, findings, first: findings[0], checks, assessed: {snapshot, assessment, now}};
}

const allRolledBack = 'a'.repeat(32);
const oneRolledBack = `a${'c'.repeat(31)}`;
const once = {count: 1, lastMinute: 1, busySeconds: 1, firstAgoSeconds: 2, agoSeconds: 2};
const duplicate = loggedError('duplicate key value violates unique constraint "orders_pkey"');
const zeroPage = loggedError('index "orders_pkey" contains unexpected zero page at block 1', {
  hint: 'Please REINDEX it.',
});
const missingColumn = loggedError('column "total" does not exist', {role: 'shop', database: 'shop', sqlState: '42703'});

describe('the verdict says how it knows', () => {
  test.each([
    [wrote(412), '412 commits a second'],
    [wrote(0, {quiet: 3}), 'a commit in the last 10 s'],
    [wrote(0, {quiet: 30}), 'the primary accepts writes; no application writes now'],
  ])('case %#', (work, commits) => {
    expect(judged({work}).verdict).toMatchObject({level: 'healthy', commits});
  });
});

describe('an error that no rule knows', () => {
  test('does not count if the WAL receiver has logged it before the promotion', () => {
    const level = (text: string) => judged({errors: [{...loggedError(text), severity: 'FATAL'}]}).verdict.level;
    expect(level('could not connect to the primary server: Connection refused')).toBe('healthy');
    expect(level('could not load library "audit.so"')).toBe('degraded');
  });

  test('is a finding with the words of PostgreSQL, its count, and its role and database', () => {
    const {verdict, first} = judged({errors: [{...missingColumn, detail: 'A detail.', hint: 'A hint.'}]});
    expect(verdict).toMatchObject({level: 'degraded', writable: null});
    expect(first).toMatchObject({
      code: 'unusual-errors',
      title: 'some writes fail on pg_node1: column "total" does not exist',
      evidence: [
        'pg_node1 logged this 20 times in the last 20 s, for the role shop in the database shop (ERROR 42703): column "total" does not exist',
        'detail: A detail.',
        'hint: A hint.',
      ],
    });
  });

  test.each([
    [missingColumn, 'press U'],
    [loggedError('relation "orders" does not exist'), 'press U'],
    [loggedError('function total() does not exist', {sqlState: '42883'}), 'A migration or an extension is missing'],
    [loggedError('permission denied for table orders', {sqlState: '42501'}), 'lacks a privilege'],
    [loggedError('division by zero'), 'The cause is not known'],
  ])('has the usual fix of its kind: %#', (error, words) => {
    expect(judged({errors: [error]}).first?.remedy).toContain(words);
  });

  test.each([
    ['no write has ended for a while', {work: wrote(0, {quiet: 9})}],
    ['every write is rolled back', {outcomes: allRolledBack}],
  ])('is NO WRITES when %s', (_when, seen) => {
    expect(judged({errors: [missingColumn], ...seen}).verdict).toMatchObject({level: 'down', writable: false});
  });

  const usual = (count: number) => ({server: {usualErrors: {[missingColumn.shape]: count}}});

  test.each<[string, Seen]>([
    ['a typo', {errors: [{...missingColumn, ...once}]}],
    ['a pasted script', {errors: [{...missingColumn, busySeconds: 1}]}],
    ['one that has stopped', {errors: [{...missingColumn, agoSeconds: 15, firstAgoSeconds: 34}]}],
    ['one that came as often an hour ago', {errors: [missingColumn], setup: usual(50)}],
    [
      'one that came as often on the old primary',
      {errors: [missingColumn], standby: {nodeSetup: sample(setupReading(standbyReading().startedAt, usual(50)))}},
    ],
    ['a few duplicate keys', {errors: [duplicate], outcomes: oneRolledBack}],
    ['a few duplicate keys of a load that has just begun', {errors: [duplicate], work: endedLately(500)}],
    [
      'the last duplicate keys of a load that has just ended',
      {errors: [{...duplicate, count: 900, agoSeconds: 4}], work: wrote(0, {quiet: 4})},
    ],
    [
      'a health check with a wrong database',
      {errors: [loggedError('database "docker" does not exist', {severity: 'FATAL'})]},
    ],
    [
      'a COPY from a file that is not there',
      {
        errors: [
          loggedError('could not open file "/tmp/a" for reading: No such file or directory', {
            ...once,
            sqlState: '58P01',
          }),
        ],
      },
    ],
  ])('raises nothing if it is %s', (_what, seen) => {
    expect(judged(seen)).toMatchObject({verdict: {level: 'healthy'}, findings: []});
  });

  test.each<[string, Seen]>([
    ['comes ten times as often as before', {errors: [missingColumn], setup: usual(5)}],
    [
      'is a cancel of every write',
      {errors: [loggedError('canceling statement due to user request')], work: wrote(0, {quiet: 12})},
    ],
    ['is a duplicate key in every write', {errors: [duplicate], outcomes: allRolledBack}],
    [
      'is a duplicate key in the last ten writes',
      {errors: [duplicate], outcomes: `${'a'.repeat(10)}${'c'.repeat(22)}`},
    ],
    ['has come again and again since the last commit', {errors: [duplicate], work: wrote(0, {quiet: 7})}],
    [
      'comes far more often than a commit, as when only autovacuum commits',
      {errors: [duplicate], work: endedLately(1)},
    ],
  ])('counts if it %s', (_what, seen) => {
    expect(judged(seen).first?.code).toBe('unusual-errors');
  });
});

describe('writes that run long without an error', () => {
  const quiet = wrote(0, {quiet: 20});
  const slow = (count: number, event?: string, kind = 'IO') => ({
    count,
    longestSeconds: 20,
    ...(event && {wait: {kind, event}}),
  });

  test('are NO WRITES when they pile up and nothing commits, and the finding says what they wait for', () => {
    const {verdict, first} = judged({slowWrites: slow(9, 'WALSync'), work: quiet});
    expect(verdict).toMatchObject({level: 'down', writable: false});
    expect(first?.title).toBe('writes hang on pg_node1: they wait for the disk (WALSync)');
  });

  test.each<[string, readonly number[], number, boolean]>([
    ['both standbys are far behind', [20, 30], 9, false],
    ['one standby keeps up', [20, 0.1], 9, true],
    ['the standbys are only some seconds behind', [4, 5], 9, true],
    ['no commit waits', [20, 30], 0, true],
  ])('behind an import, while clients give up their commits: if %s', (_, lags, waitingForSyncRep, writable) => {
    const replication = lags.map((flushLagSeconds, index) =>
      replicationRow(index + 2, {flushLagSeconds, flushLagBytes: flushLagSeconds * 2 ** 21}),
    );
    const counted = {ended: 0, commits: 0, rollbacks: 0, time: 0, lsn: lsnOfPrimary()};
    const work = {last: counted, compared: counted, shares: [1, 1] as const, ...wrote(1)};
    const {verdict} = judged({primary: {postgres: sample(primaryReading({replication, waitingForSyncRep, work}))}});
    expect(verdict.writable).toBe(writable);
    if (!writable)
      expect(verdict.summary).toBe('writes hang on pg_node1: they wait for standbys that are 40 MB behind');
  });

  test('are `writes ?` while other writes commit', () => {
    expect(judged({slowWrites: slow(9)})).toMatchObject({verdict: {writable: null}, first: {code: 'slow-writes'}});
  });

  test('are never NO WRITES while it is not known whether others commit', () => {
    const behind = [2, 3].map(id => replicationRow(id, {replayLagBytes: 2_000_000}));
    const primary = {postgres: sample(primaryReading({replication: behind}))};
    const {verdict, first} = judged({slowWrites: slow(9), primary});
    expect([verdict.writable, first?.evidence[0]]).toEqual([
      null,
      expect.stringContaining('not known whether others commit'),
    ]);
  });

  test('get a switchover for a disk that is slow with WAL, and none for statements that read much', () => {
    const moves = (event: string) => judged({slowWrites: slow(9, event), work: quiet}).first?.moves;
    expect([moves('WalSync'), moves('DataFileRead')]).toMatchObject([[{action: 'switchover', use: 'now'}], undefined]);
  });

  test('offer to end the session that holds their advisory lock', () => {
    const holder = {pid: 77, began: 1, state: 'idle', transactionSeconds: 0, waitsForStandby: false};
    const {first} = judged({slowWrites: {...slow(3, 'advisory', 'Lock'), holder}, work: quiet});
    expect(first?.moves).toMatchObject([{action: 'terminate', use: 'now'}]);
  });

  test.each<[string, Seen]>([
    ['one long statement', {slowWrites: slow(1), work: quiet}],
    [
      'a parallel load that writes WAL',
      {slowWrites: slow(8), work: {...quiet, rates: {commits: 0, rollbacks: 0, walBytes: 5e6}}},
    ],
    ['commits that a standby has acknowledged since', {slowWrites: slow(8, 'SyncRep', 'IPC')}],
  ])('raise nothing if they are %s', (_what, seen) => {
    expect(judged(seen)).toMatchObject({verdict: {level: 'healthy'}, findings: []});
  });

  test('are not called an application that does not write', () => {
    expect(judged({slowWrites: slow(1), work: quiet}).verdict.commits).toBe(
      'a write has run for 20 s, and no other one commits',
    );
  });
});

describe('an error of the server itself', () => {
  test.each([
    'invalid page in block 7 of relation base/5/16400',
    'could not open file "base/5/16400": No such file or directory',
    'could not resize shared memory segment "/PostgreSQL.1" to 8 bytes: No space left on device',
    'out of shared memory',
    'could not read block 3 in file "base/5/16400": Input/output error',
  ])('counts from the first one: %s', text => {
    expect(judged({errors: [loggedError(text, once)]}).first).toMatchObject({
      code: 'server-error',
      severity: 'warning',
    });
  });

  test.each([
    [{openFilesLimit: {soft: 64, hard: 4096}}, /from 64, which interrupts nothing.*prlimit --pid \$pid --nofile=4096:/],
    [{openFilesLimit: {soft: 64, hard: 64}}, /from 64, write `ulimits: {nofile: 65536}`/],
    [{limits: [{resource: 'open-files', used: 990, limit: 1000}]}, /sysctl -w fs.file-max=2000/],
  ] as const)('for too many open files names the limit that is reached: %j', (checks, expected) => {
    const nodeDisk = sample({filesystems: [], walBytes: 0, logBytes: 0, leftovers: [], ...checks});
    const errors = [loggedError('could not open file "base/5/16400": Too many open files')];
    const {first} = judged({errors, primary: {nodeDisk}});
    expect(first?.remedy).toMatch(expected);
  });

  test('counts by its SQLSTATE where pgaf does not know its words', () => {
    expect(judged({errors: [loggedError('new words', {...once, sqlState: 'XX001'})]}).first?.code).toBe('server-error');
  });

  test('in an index has a command for the right database, and is a note once it has stopped', () => {
    const {first} = judged({errors: [zeroPage], outcomes: allRolledBack});
    expect(first?.moves).toMatchObject([
      {use: 'now', line: expect.stringMatching(/reindex index.*orders_pkey.*-d shop /)},
    ]);
    const later = judged({errors: [{...zeroPage, agoSeconds: 12, firstAgoSeconds: 31}]});
    expect(later).toMatchObject({verdict: {level: 'healthy'}, first: {severity: 'info'}});
  });

  test('in a table leads to a switchover, unless it may have been replicated and a standby has it too', () => {
    const errors = [loggedError('missing chunk number 0 for toast value 16500 in pg_toast_16400')];
    expect(judged({errors}).first?.moves?.[0]).toMatchObject({action: 'switchover', use: 'now'});
    const standby = {seldom: sample({setupStamp: '', clients: {only: {}, errors}})};
    expect(judged({errors, standby}).findings.flatMap(({moves = []}) => moves)).toEqual([]);
  });

  test('on a full disk gives way to the finding of the disk, which is then NO WRITES', () => {
    const full = {holds: 'data', device: 'a', mount: '/', totalBytes: 1e9, usedBytes: 1e9, freeBytes: 0} as const;
    const {verdict, findings} = judged({
      errors: [loggedError('could not extend file "base/5/16400": No space left on device')],
      outcomes: allRolledBack,
      primary: {nodeDisk: sample({filesystems: [full], walBytes: 0, logBytes: 0, leftovers: []})},
    });
    expect(verdict).toMatchObject({level: 'down', writable: false, summary: expect.stringContaining('the disk')});
    expect(findings[0]?.moves).toMatchObject([{action: 'switchover', use: 'now'}]);
    expect(findings).toMatchObject([
      {code: 'R32', evidence: expect.arrayContaining([expect.stringContaining('could not extend')])},
    ]);
  });
});

test('a standby that lags because WAL is gone has that cause as its finding', () => {
  const removed = 'could not receive data from WAL stream: ERROR:  requested WAL segment 0004 has already been removed';
  const nodes = [
    monitorNode(1),
    monitorNode(2, {reportedState: 'catchingup', assignedState: 'catchingup'}),
    monitorNode(3),
  ];
  const replication = [replicationRow(2, {replayLagBytes: 2 ** 26}), replicationRow(3)];
  const hosts = [
    host(1, {postgres: sample(primaryReading({replication}))}),
    host(2, {serverErrors: sample([removed])}),
    host(3),
  ];
  expect(assess(cluster({nodes, hosts}), now).findings[0]).toMatchObject({code: 'R25', moves: [{action: 'reclone'}]});
});

test('nothing advises the start of a stopped node that was promoted beside the primary', () => {
  const nodes = [monitorNode(1), monitorNode(2, {timeline: 4, health: 'bad', reportAgeSeconds: 14}), monitorNode(3)];
  const {findings} = assess(cluster({nodes, hosts: [host(1), hostWithStoppedNode(2), host(3)]}), now);
  expect(findings[0]?.remedy).toContain('Do not start pg_node2');
  expect(findings.flatMap(({moves = []}) => moves).filter(({use}) => use === 'now')).toEqual([]);
});

test('a series of crashes is not "can write"', () => {
  const messages = [2, 5, 9].map(agoSeconds =>
    message('crash', `server process (PID ${agoSeconds}) was terminated by signal 11`, {agoSeconds}),
  );
  expect(judged({messages}).verdict.writable).toBe(null);
  expect(judged({messages: messages.slice(0, 1)}).verdict.writable).toBe(true);
});

test('a primary that refuses the psql of pgaf for a fault of its own is not "can write"', () => {
  const detail = 'psql: error: FATAL:  could not open file "global/pg_filenode.map": Permission denied';
  const postgres = {
    error: {kind: 'command-failed', message: 'psql has failed', detail},
    at: now,
    source: 'psql',
  } as const;
  expect(judged({primary: {postgres}})).toMatchObject({verdict: {writable: null}, first: {code: 'no-new-session'}});
});

describe('the counters of pg_stat_database', () => {
  test('show rollbacks that leave no error, but not the savepoints of writes that commit', () => {
    const rolledBack = (rollbackShares: [number, number]) =>
      judged({outcomes: allRolledBack, work: {...wrote(9), rollbackShares}});
    expect(rolledBack([1, 1]).first?.code).toBe('rollbacks');
    expect(rolledBack([0, 0]).findings).toEqual([]);
  });

  test.each([
    ['an hour of writes', {seconds: 3600}, []],
    ['two days of writes', {seconds: 172_800}, ['warning']],
    ['two days with quiet nights', {seconds: 172_800, pause: 21_600}, []],
    ['ten minutes of writes', {seconds: 600}, []],
    ['an hour with a pause every ten minutes', {seconds: 3600, pause: 60}, []],
  ])('judge a silent minute after %s', (_before, history, severities) => {
    const {findings} = judged({work: wrote(0, {quiet: 60, ...history})});
    expect(findings.map(({severity}) => severity)).toEqual(severities);
  });
});

describe('a steady application that has committed nothing for 40 s', () => {
  const load = sample<NodeLoad>({
    ...{latest: {}, busy: 0, statements: [], changes: [], isComplete: true, isSuspect: false, usualRoles: ['shop']},
    ...{commits: 0, usualCommits: 7, commitSeconds: 12, stoppedSince: now - 40_000},
  });
  const stopped = {work: wrote(0, {quiet: 40}), primary: {load}};
  const ofPool = [sessions({address: '127.0.0.2'})];
  const clients = [{port: 5002, address: '10.0.1.5', count: 4}];

  test.each<[string, Seen]>([
    ['the primary', {sessions: [sessions()]}],
    ['a pool', {sessions: ofPool, change: withPoolTraffic({clients})}],
  ])('is in the headline while it is connected to %s, and is not alerted', (_place, seen) => {
    const {verdict, assessed} = judged({...stopped, ...seen});
    expect(verdict).toMatchObject({level: 'degraded', writable: null});
    expect(verdict.summary).toContain('has written nothing for 40 s');
    expect(withoutIdleClients(assessed).assessment.verdict.level).toBe('healthy');
  });

  test('is no finding if only the connections of its pool are left', () => {
    expect(judged({...stopped, sessions: ofPool, change: withPoolTraffic({})}).verdict.level).toBe('healthy');
  });

  test('is still out if it has not written since the promotion of the primary', () => {
    const postgres = sample(primaryReading({openedAt: serverTime - 30_000}));
    const {verdict, assessed} = judged({primary: {load, postgres}, sessions: [sessions()]});
    expect(verdict).toMatchObject({level: 'down', writable: false, noWritesSeconds: 40});
    expect(withoutIdleClients(assessed)).toBe(assessed);
  });
});

test.each([
  ['canceling statement due to conflict with recovery', 'select count(*) from orders', 'degraded'],
  ['relation "orders" does not exist', 'select * from orders', 'degraded'],
  ['recovery is in progress', 'select pg_current_wal_lsn()', 'healthy'],
])('a standby that keeps logging "%s" for "%s" is %s', (text, statement, level) => {
  const errors = [loggedError(text, {isOfWrite: false, statement})];
  expect(judged({standby: {seldom: sample({setupStamp: '', clients: {only: {}, errors}})}}).verdict.level).toBe(level);
});

test('a session behind a router is named by the address of its client', () => {
  const {snapshot} = judged({
    change: withPoolTraffic({clients: [{port: 5002, address: '10.0.1.5', count: 4}]}),
  }).assessed;
  const addressAfter = (seconds: number) => withOwnAddress({snapshot, now}, {address: '127.0.0.2'}, seconds).address;
  // The routers were read before the second one began, and may not have seen its client.
  expect([addressAfter(30), addressAfter(0)]).toEqual(['10.0.1.5', '127.0.0.2']);
});

describe('a new connection', () => {
  const closed = {
    host: host(1).name,
    of: 'node',
    address: '10.0.0.1',
    port: 5432,
    at: now,
    error: 'no answer',
  } as const;
  const change = (snapshot: Snapshot) => ({...snapshot, closedAddresses: [closed]});

  test.each<[string, Seen, object]>([
    ['has stopped writing', {work: wrote(0, {quiet: 9})}, {level: 'down', writable: false}],
    ['has sessions, and does not write', {work: wrote(0, {quiet: 9}), sessions: [sessions()]}, {writable: null}],
    ['has not written for hours', {work: wrote(0, {quiet: 9000})}, {level: 'degraded', writable: true}],
    ['still writes', {}, {level: 'healthy', writable: true}],
  ])('from this machine fails, and the application %s', (_what, seen, verdict) => {
    expect(judged({...seen, change})).toMatchObject({verdict, first: {code: 'address-closed'}});
  });

  test.each([
    [1, 'no such library', []],
    [2, 'no such library', ['no-new-session']],
    [2, 'timeout expired', []],
  ])('in the container fails %d times with "%s"', (failures, error, codes) => {
    expect(judged({primary: {newSession: sample({failures, error})}}).findings.map(({code}) => code)).toEqual(codes);
  });
});

describe('the check of the routers lacks CONNECT', () => {
  const closedLogins = [{role: 'pgaf_router', database: 'postgres', why: 'no-connect'}] as const;
  const client = {
    user: 'pgaf_router',
    database: 'postgres',
    address: '10.0.0.2',
    isEncrypted: true,
    password: 'scram',
  } as const;
  const grant = {use: 'now', line: expect.stringContaining('grant connect on database "postgres" to "pgaf_router"')};

  test('while it is still connected, a switchover is refused, and ! grants CONNECT', () => {
    const {first, checks} = judged({setup: {server: {closedLogins, clients: [client]}}, change: withRouters()});
    expect(first).toMatchObject({code: 'would-lock-out', moves: [grant]});
    expect(checks()).toContainEqual(
      expect.objectContaining({result: 'fail', fault: expect.stringContaining('routers')}),
    );
  });

  test('afterwards, one finding says NO WRITES, and no grant to another role is advised', () => {
    const refused = {writes: undefined, reads: [], nodes: [{name: 'pg_node1', state: 'refused'}]};
    const {verdict, findings} = judged({
      only: {role: 'shop'},
      messages: [message('privilege', 'permission denied for database "postgres"', {database: 'postgres'})],
      work: wrote(0, {quiet: 9}),
      setup: {server: {closedLogins}},
      change: withRouters({vm1: refused, vm2: refused, vm3: refused}),
    });
    expect(verdict).toMatchObject({level: 'down', writable: false});
    expect(findings).toMatchObject([{code: 'no-router', moves: [grant]}]);
  });
});

test('a switchover is refused when a node has just refused a new login of a router', () => {
  const routerRefusals = sample([{node: 'pg_node1', text: 'password authentication failed for user "pgaf_router"'}]);
  const failed = judged({setup: {}, standby: {routerRefusals}})
    .checks()
    .filter(({result}) => result === 'fail');
  expect(failed).toMatchObject([{fault: expect.stringContaining('could not log in again')}]);
});

test.each([
  ['a switchover', switchover.of({})],
  ['a rolling restart', rollingRestart.of({})],
  ['a rolling reboot', rollingRestart.of({options: ['reboot']})],
])('%s is refused while it would empty an unlogged table', (_name, action) => {
  const nodeSetup = sample(
    setupReading(standbyReading().startedAt, {unloggedTables: [{name: 'shop.queue', createdAt: 0}]}),
  );
  expect(judged({standby: {nodeSetup}}).checks(action)).toContainEqual(
    expect.objectContaining({
      result: 'fail',
      isLoss: true,
      fault: expect.stringContaining('unlogged table shop.queue will be lost'),
    }),
  );
});
