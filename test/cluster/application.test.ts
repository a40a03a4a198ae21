import {execFileSync} from 'node:child_process';
import {describe, expect, test} from 'vitest';
import type {
  ClientSelector,
  ClientsReading,
  LoggedMessage,
  WraparoundCounter,
} from '../../source/cluster/application/clients-reading.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {SequenceUsage} from '../../source/cluster/readings/postgres/sequence.ts';
import type {ServerActivity} from '../../source/cluster/readings/postgres/server-readings.ts';
import type {PostgresReading} from '../../source/cluster/servers/postgres-reading.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {accessRules, setupReading} from '../snapshots/setup.ts';
import {message, sessions} from './example-clients.ts';
import {
  cluster,
  failedSample,
  host,
  monitorNode,
  now,
  primaryReading,
  sample,
  standbyReading,
} from './example-cluster.ts';

type Seen = Partial<ClientsReading> & {
  activity?: Partial<ServerActivity>;
  reading?: Partial<PostgresReading>;
  primary?: Partial<HostSnapshot>;
  standby?: Partial<HostSnapshot>;
  application?: ClientSelector;
  snapshot?: Partial<Snapshot>;
};

function judged({activity, reading, primary, standby, application, snapshot, ...clients}: Seen) {
  const busy = {oldestTransactionSeconds: undefined, baseBackups: 0, ...activity};
  const first = host(1, {
    postgres: sample(primaryReading({activity: busy, ...reading})),
    seldom: sample({setupStamp: '', clients: {only: {}, ...clients}}),
    ...primary,
  });
  const seen = cluster({hosts: [first, host(2, standby), host(3)], snapshot: snapshot ?? {}});
  const {verdict, findings} = assess(application ? {...seen, cluster: {...seen.cluster, application}} : seen, now);
  return {verdict, first: findings.find(({code}) => code !== 'R19')};
}

const readOnlyRefusal = message('read-only', 'cannot execute INSERT in a read-only transaction');
const shop = {role: 'shop', database: 'shop'};
const rejected = message('access', 'no pg_hba.conf entry for host "10.0.1.5"', {...shop, address: '10.0.1.5'});
const wrongPassword = message('password', 'password authentication failed for user "shop"', {role: 'shop'});
const blocker = {
  kind: 'session',
  pid: 7,
  began: 99,
  state: 'idle in transaction',
  transactionSeconds: 60,
  waitsForStandby: false,
} as const;
const counter: WraparoundCounter = {
  kind: 'transaction',
  database: 'shop',
  age: 1.2e9,
  left: 9.4e8,
  lately: {used: 60_000, seconds: 120},
};
const full = {connections: {used: 97, allowed: 97}};
const login = (result: 'writable' | 'unreached' | 'refused' | 'untried', text = '') => ({
  login: sample({result, text, party: shop}),
});

test.each<[string, string, Seen]>([
  ['the server is read-only', 'read-only', {reading: {readOnly: true}}],
  ['its only database is read-only', 'read-only', {only: shop, barriers: [{kind: 'read-only', database: 'shop'}]}],
  [
    'a read-only database has refused a write',
    'read-only',
    {barriers: [{kind: 'read-only', database: 'shop'}], messages: [readOnlyRefusal]},
  ],
  [
    'its configured role may not log in',
    'logins-refused',
    {application: shop, barriers: [{kind: 'no-login', role: 'shop'}]},
  ],
  ['pg_hba.conf refuses the address of its pool', 'logins-refused', {messages: [rejected], sessions: [sessions()]}],
  ['its password is refused again and again', 'logins-refused', {messages: [{...wrongPassword, lastMinute: 9}]}],
  [
    'clients are refused for lack of connections',
    'connections',
    {activity: full, messages: [message('full', 'sorry')]},
  ],
  [
    'pgaf is refused for lack of connections too',
    'connections',
    {primary: {postgres: failedSample('no-free-connection', 'full')}},
  ],
  [
    'statements queue behind one session',
    'lock-waits',
    {activity: {lockWaits: {count: 17, longestSeconds: 30}}, blocker},
  ],
  ['no transaction ID is left', 'wraparound', {counters: [{...counter, left: -5}]}],
  ['a login with its address is refused', 'application-fails', {snapshot: login('refused')}],
  ['the probe fails', 'probe-fails', {snapshot: {probe: {node: 'pg_node1', since: now - 4000, text: 'no commit'}}}],
])('the application cannot write when %s', (_case, code, seen) => {
  const {verdict, first} = judged(seen);
  expect(first).toMatchObject({code, severity: 'critical'});
  expect(verdict).toMatchObject({level: 'down', writable: false, summary: first?.title});
});

test.each([5, 1])('of %i writes behind an advisory lock, none is ended for the lock timeouts of others', count => {
  const holder = {...blocker, state: 'idle'};
  const {first} = judged({
    activity: {oldestTransactionSeconds: 60},
    slowWrites: {count, longestSeconds: 60, wait: {kind: 'Lock', event: 'advisory'}, holder},
    oldest: {...blocker, pid: 8, state: 'active'},
    messages: [{...message('lock-timeout', 'canceling statement due to lock timeout'), lastMinute: 42}],
  });
  expect(first).toMatchObject({code: 'lock-waits', remedy: expect.stringContaining(':terminate pg_node1 7')});
});

test('a full primary is named first, although its pg_autoctl gets no connection either and is silent', () => {
  const nodes = [monitorNode(1, {reportAgeSeconds: 4.2, healthAgeSeconds: 4}), monitorNode(2), monitorNode(3)];
  const hosts = [host(1, {postgres: failedSample('no-free-connection', 'full')}), host(2), host(3)];
  const {verdict, findings} = assess(cluster({nodes, hosts}), now);
  expect(findings.filter(({severity}) => severity !== 'info').map(({code}) => code)).toEqual(['connections']);
  expect(verdict.writable).toBe(false);
});

test.each<[string, Seen]>([
  ['one of its machines is refused', {messages: [rejected], sessions: [sessions({address: '10.0.1.6'})]}],
  ['one write waits for a lock', {activity: {lockWaits: {count: 1, longestSeconds: 30, writers: 1}}, blocker}],
  ['every connection is in use, and nobody was refused', {activity: full}],
  ['its address does not answer, and it has no session', {snapshot: login('unreached')}],
  ['its login works, while the log shows a refusal', {messages: [rejected], snapshot: login('writable')}],
])('some writes may fail when %s', (_case, seen) => {
  expect(judged(seen).verdict).toMatchObject({level: 'degraded', writable: null});
});

test.each<[string, Seen]>([
  ['a role for reports is read-only', {barriers: [{kind: 'read-only', role: 'reports'}]}],
  ['an archive among several databases is read-only', {barriers: [{kind: 'read-only', database: 'archive'}]}],
  [
    'its role may write in a read-only database',
    {
      only: shop,
      barriers: [
        {kind: 'read-only', database: 'shop'},
        {kind: 'read-write', role: 'shop'},
      ],
    },
  ],
  ['a pool is as large as the limit of its role', {only: shop, barriers: [{kind: 'limit', role: 'shop'}]}],
  ['somebody has mistyped its password', {messages: [wrongPassword], sessions: [sessions()]}],
  [
    'strangers try the superuser',
    {messages: [{...rejected, role: 'postgres', isOfSuperuser: true}], sessions: [sessions()]},
  ],
  ['pg_hba.conf was loaded again since the refusal', {messages: [{...rejected, isBeforeReload: true}]}],
  ['it has logged in since the refusal', {messages: [rejected], sessions: [sessions({newestSeconds: 1})]}],
  [
    'old statements wait for a young transaction',
    {activity: {lockWaits: {count: 9, longestSeconds: 30}}, blocker: {...blocker, transactionSeconds: 1}},
  ],
  ['only this machine does not reach its address', {snapshot: login('unreached'), sessions: [sessions()]}],
  ['its address is not set on this machine', {snapshot: login('untried')}],
  ['the probe has failed on another node', {snapshot: {probe: {node: 'pg_node2', since: 0, text: 'no commit'}}}],
])('the cluster stays healthy when %s', (_case, seen) => {
  expect(judged(seen).verdict.level).toBe('healthy');
});

test('a primary that has no connection for its pg_autoctl either is down, and no failover is announced', () => {
  const hosts = [host(1, {postgres: failedSample('no-free-connection', 'full')}), host(2), host(3)];
  const nodes = [monitorNode(1, {reportAgeSeconds: 4.2}), monitorNode(2), monitorNode(3)];
  const {verdict} = assess(cluster({hosts, nodes}), now);
  expect(verdict).toMatchObject({
    level: 'down',
    writable: false,
    summary: expect.stringContaining('no free connection'),
  });
  expect(verdict.countdown).toBeUndefined();
});

test('a primary that refuses its own pg_autoctl is not said to have lost its standbys', () => {
  const refusing = (number: number) => host(number, {postgres: failedSample('query', 'the role may not log in')});
  const nodes = [monitorNode(1, {replicationState: 'unknown'}), monitorNode(2), monitorNode(3)];
  const {verdict, findings} = assess(cluster({hosts: [1, 2, 3].map(refusing), nodes}), now);
  expect(verdict.writable).not.toBe(false);
  expect(findings[0]).toMatchObject({code: 'psql-failed', title: expect.stringContaining('may not log in')});
});

test('a pg_autoctl that its PostgreSQL refuses is not taken for dead, and no failover is announced', () => {
  const hosts = [host(1, {postgres: failedSample('query', 'out of shared memory')}), host(2), host(3)];
  const nodes = [monitorNode(1, {reportAgeSeconds: 14}), monitorNode(2), monitorNode(3)];
  const {verdict, findings} = assess(cluster({hosts, nodes}), now);
  expect(verdict.countdown).toBeUndefined();
  expect(findings.map(({remedy}) => remedy).join()).not.toContain('pg_autoctl run');
});

describe('a standby that refuses a login, which makes libpq give up', () => {
  const open = 'host shop shop samenet scram-sha-256';
  const setup = (rules: readonly string[], isAccessUnloaded = false) => ({
    nodeSetup: sample(
      setupReading(primaryReading().startedAt, {
        server: {access: accessRules('local all all trust', ...rules), isAccessUnloaded},
      }),
    ),
  });
  const logs = (...messages: readonly LoggedMessage[]) => ({
    seldom: sample({setupStamp: '', clients: {only: {}, messages}}),
  });
  const lacking = {primary: setup([open]), standby: {...setup([]), ...logs(rejected)}};

  test('stops the application, and gets the rule of the primary', () => {
    const {verdict, first} = judged(lacking);
    expect(verdict).toMatchObject({level: 'down', writable: false});
    expect(first).toMatchObject({code: 'logins-refused', node: 'pg_node2'});
    expect(first?.remedy).toMatch(/host shop shop samenet scram-sha-256.*:reload pg_node2$/);
  });

  test('may stop only some clients while others are connected to the primary', () => {
    expect(judged({...lacking, sessions: [sessions()]}).verdict).toMatchObject({level: 'degraded', writable: null});
  });

  test('does not stop a driver that continues to the primary', () => {
    expect(judged({...lacking, sessions: [sessions({newestSeconds: 1})]}).verdict.writable).toBe(true);
  });

  test('is right to refuse a stranger whom the primary refuses too', () => {
    expect(judged({primary: setup([open]), standby: {...setup([open]), ...logs(rejected)}}).verdict.level).toBe(
      'healthy',
    );
  });

  test('only needs a reload when its file already has the rule', () => {
    const {first} = judged({primary: setup([open]), standby: {...setup([open], true), ...logs(rejected)}});
    expect(first).toMatchObject({code: 'logins-refused', moves: [{action: 'reload', node: 'pg_node2'}]});
  });

  test('may stop some clients when it has no free connection', () => {
    const activity = {oldestTransactionSeconds: undefined, baseBackups: 0, ...full};
    const standby = {postgres: sample(standbyReading({activity})), ...logs(message('full', 'sorry'))};
    expect(judged({standby}).verdict).toMatchObject({level: 'degraded', writable: null});
  });

  test('shows a wrong password that never reaches the primary', () => {
    const {verdict} = judged({standby: logs({...wrongPassword, lastMinute: 9})});
    expect(verdict).toMatchObject({writable: false, summary: 'pg_node2 refuses the password of the role shop'});
  });
});

describe('limits that are weeks away', () => {
  test('transaction IDs are named with the days that are left and with what holds them back', () => {
    const holder = {kind: 'slot', name: 'debezium', database: 'shop', began: 0, age: 1.1e9} as const;
    const {verdict, first} = judged({counters: [{...counter, holder}]});
    expect(verdict).toMatchObject({level: 'degraded', writable: true});
    expect(first?.title).toBe('the transaction IDs run out in about 22 d: the database shop is not vacuumed');
    expect(first?.remedy).toMatch(
      /^If nothing needs the slot, drop it, .*pg_drop_replication_slot\('debezium'\).* -c "vacuum/,
    );
  });

  test('a young session is not blamed for old transaction IDs', () => {
    const holder = {kind: 'session', name: '7', database: 'shop', began: 0, age: 900} as const;
    expect(judged({counters: [{...counter, holder}]}).first?.remedy).toMatch(/^Vacuum the database/);
  });

  test('a primary without a standby names its own sequences', () => {
    const sequences = [{database: 'shop', name: 'orders_id_seq', total: 2e9, left: 1e8}];
    const nodeSetup = sample(setupReading(0, {server: null, sequences}));
    expect(judged({primary: {nodeSetup}}).first).toMatchObject({code: 'sequence-runs-out', severity: 'warning'});
  });

  test('a sequence that runs fast needs work long before it is full', () => {
    const at = now - 1000;
    const severityOf = (more: Partial<SequenceUsage>) => {
      const sequences = [{database: 'shop', name: 'orders_id_seq', total: 2e9, left: 8e8, ...more}];
      const {first} = judged({
        standby: {
          nodeSetup: sample(
            {dataDirectory: '/data', userId: 1, refusal: [], badFiles: [], tablespaces: [], sequences},
            {at},
          ),
        },
      });
      return first && `${first.severity}: ${first.title.replace(/.* has used /, '')}`;
    };
    expect(severityOf({})).toBeUndefined();
    expect(severityOf({left: 4e8})).toBe('info: 80 % of its numbers');
    expect(severityOf({first: {at: at - 86_400_000, left: 8.4e8}})).toBe(
      'warning: 60 % of its numbers, and runs out in about 20 d',
    );
  });
});

test('a name stays one name in the command of a fix, for the shell and for SQL', () => {
  const database = `a"; drop table b; -- $(echo c) \`echo d\` 'e`;
  const [move] = judged({only: {database}, barriers: [{kind: 'read-only', database}]}).first?.moves ?? [];
  const line = move?.kind === 'command' ? move.line : '';
  const words = execFileSync('sh', ['-c', `docker() { printf '%s\\n' "$@"; }; ${line}`], {encoding: 'utf8'});
  expect(words.trimEnd().split('\n').at(-1)).toBe(
    `alter database "${database.replace('"', '""')}" reset default_transaction_read_only`,
  );
});
