import {readFileSync} from 'node:fs';
import pg from 'pg';
import {assert, expect, test} from 'vitest';
import {parse} from 'yaml';
import {
  committedSnippet,
  directSnippet,
  routedSnippet,
  tunedLines,
  withPasswordApart,
} from '../../source/connect/application-snippet.ts';
import {type ConnectionDetails, connectionDetailsOf} from '../../source/connect/connection-details.ts';
import {frameworkNamed, frameworks} from '../../source/connect/frameworks.ts';
import {clusterOf} from '../bootstrap/fixtures.ts';

const facts = {hosts: [], monitor: undefined, formationUri: undefined};
const handover = {
  ...connectionDetailsOf(clusterOf({}), facts),
  user: 'shop',
  sslMode: 'require',
  password: 'a@b&c/d%e',
};

function routed(name: string, more: Partial<ConnectionDetails> = {}): string {
  return routedSnippet(frameworkNamed(name) ?? assert.fail(name), {...handover, ...more}, {port: 5100}).lines.join(
    '\n',
  );
}

test.each(frameworks)('$name has the port of its router, a line for containers, and a row in the manual', framework => {
  const {lines, inContainer} = routedSnippet(framework, handover, {port: 5100});
  expect(lines.join(' ')).toMatch(/127\.0\.0\.1\D+5100/);
  expect(lines.join(' ')).not.toMatch(/timeout=[1-9]/i);
  expect(inContainer).toBe(lines.find(line => line.includes('127.0.0.1'))?.replace('127.0.0.1', '172.17.0.1'));
  const manual = readFileSync(new URL('../../docs/application.md', import.meta.url), 'utf8');
  expect(manual.match(/^\|[^|]+/gm)?.join()).toContain(`\`${framework.name}\``);
});

test.each(['python', 'java', 'go', 'psql'])('the setting for %s is one word with the password and all nodes', name => {
  const url = directSnippet(frameworkNamed(name) ?? assert.fail(name), handover)?.lines.join('\n');
  expect(url).toMatch(/^\S*a%40b%26c%2Fd%25e\S*$/);
  expect(url?.match(/[\d.]+(?=:5\d{3})/g)).toEqual(['10.0.0.11', '10.0.0.12', '10.0.0.13']);
});

test.each([
  ['psql', 'connect_timeout=2&keepalives_idle=4&keepalives_interval=2&tcp_user_timeout=70000'],
  ['java', 'targetServerType=primary&connectTimeout=2&socketTimeout=70'],
])('a script keeps the timeout of %s, and is first told of the quick URL', (name, end) => {
  const setting = directSnippet(frameworkNamed(name) ?? assert.fail(name), handover);
  expect(setting?.lines.join().endsWith(end)).toBe(true);
  expect(setting?.lead?.[0]).toContain(`pgaf connect ${name} --router`);
});

test.each(['python', 'java', 'psql'])('the quick URL for %s comes with its sysctls, and limits no statement', name => {
  const text = tunedLines(frameworkNamed(name) ?? assert.fail(name), handover).join('\n');
  expect(text).toMatch(/--sysctl net.ipv4.tcp_retries2=5[\s\S]*10.0.0.13\S*(keepalives_count=3|tcpKeepAlive=true)/);
  expect(text).not.toMatch(/tcp_user_timeout|socketTimeout/);
});

test.each([
  ['require', {rejectUnauthorized: false}],
  ['prefer', false],
])('node-postgres reads its setting for a cluster with sslmode=%s', (sslMode, ssl) => {
  const client = new pg.Client({connectionString: routed('node', {sslMode})});
  expect(client).toMatchObject({port: 5100, password: 'a@b&c/d%e', ssl});
});

test('Npgsql gets keywords, a quoted password, and no limit for statements', () => {
  expect(routed('.NET', {sslMode: 'verify-ca', password: "=a;b'"})).toBe(
    "Host=127.0.0.1;Port=5100;Database=postgres;Username=shop;Password='=a;b''';SSL Mode=VerifyCA;Command Timeout=0",
  );
});

test('a framework may be typed as people call it', () => {
  const typed = ['TypeScript', 'nodejs', ' Kotlin ', 'ruby', 'spring-boot', 'C#', 'constructor'];
  expect(typed.map(each => frameworkNamed(each)?.name)).toEqual([
    'node',
    'node',
    'java',
    'other',
    'spring',
    '.net',
    undefined,
  ]);
});

function committed(name: string) {
  return committedSnippet(frameworkNamed(name) ?? assert.fail(name), handover, {port: 5100}) ?? assert.fail(name);
}

test.each(['django', 'rails', 'spring'])('the file of %s takes the password from the environment', name => {
  const {lines, after} = committed(name);
  expect(lines.join('\n')).toContain('DATABASE_PASSWORD');
  expect(lines.join('\n')).not.toMatch(/a(@|%40)b/);
  expect(after).toContain('DATABASE_PASSWORD=a@b&c/d%e');
});

test('Rails 8 gets its four databases with one login, and the entries that create them', () => {
  const {lines, after = []} = committed('rails');
  const {production} = parse(lines.join('\n'), {merge: true});
  expect(Object.keys(production)).toEqual(['primary', 'cache', 'queue', 'cable']);
  expect(production.queue).toEqual({
    ...production.primary,
    database: 'postgres_queue',
    migrations_paths: 'db/queue_migrate',
  });
  expect(after).toContain('    - {name: postgres_queue, user: shop}');
});

test.each([
  ['go', 'default_query_exec_mode=exec'],
  ['java', 'prepareThreshold=0'],
  ['spring', 'prepareThreshold=0'],
  ['rails', 'prepared_statements: false'],
  ['django', '"DISABLE_SERVER_SIDE_CURSORS": True'],
  ['laravel', 'options%5B1000%5D=true'],
  ['asyncpg', 'statement_cache_size=0'],
  ['postgres.js', 'prepare=false'],
])('%s gets %s for the pool, and no channel binding', (name, setting) => {
  const framework = frameworkNamed(name) ?? assert.fail(name);
  const [own, pool] = [
    {...handover, bindsChannel: true},
    {port: 5002, isPool: true},
  ];
  for (const {lines} of [routedSnippet(framework, own, pool), committedSnippet(framework, own, pool) ?? []].flat()) {
    expect(lines.join()).toContain(setting);
    expect(lines.join()).not.toMatch(/binding/i);
  }
  expect(routed(name)).not.toContain(setting);
});

test('a person gets the password of psql as a variable, and in no URL that ps would show', () => {
  const psql = frameworkNamed('psql') ?? assert.fail();
  const {details, lines} = withPasswordApart(psql, handover);
  expect(lines).toContain("export PGPASSWORD='a@b&c/d%e'");
  const urls = [
    routedSnippet(psql, details, {port: 5100}).lines,
    directSnippet(psql, details)?.lines,
    tunedLines(psql, details),
  ];
  expect(urls.map(each => each?.at(-1))).toEqual(Array(3).fill(expect.stringMatching(/^postgresql:\/\/shop@/)));
});
