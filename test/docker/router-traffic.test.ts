import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {parseRouterTraffic} from '../../source/docker/router/router-traffic.ts';
import {cluster, now} from '../cluster/example-cluster.ts';
import {withPoolTraffic} from '../snapshots/routers.ts';

const time = Date.parse('2026-01-15T03:00:30Z') / 1000;
const line = (second: number | string, who: string, text: string) =>
  `2026-01-15T03:00:${second}.123456789Z 2026-01-15 03:00:${second}.123 UTC [14] WARNING C-0x55d0: ${who}@10.0.5.7:40112 pooler error: ${text}`;
const repeated = (who: string, text: string) => [24, 25, 26, 27, 28, 29].map(second => line(second, who, text));
const parsed = (...lines: string[]) => parseRouterTraffic([`now ${time}`, ...lines].join('\n')) ?? assert.fail();
const judged = (...lines: string[]) => assess(withPoolTraffic(parsed(...lines))(cluster({})), now);
const full = 'no more connections allowed (max_client_conn)';

test("the kernel's list of sockets is parsed for IPv4 and IPv6", () => {
  const {clients} = parsed(
    'clients 138A 0705000A 3',
    'clients 1388 0000000000000000FFFF00000805000A 2',
    'clients 1389 B80D0120000000000000000001000000 1',
  );
  expect(clients).toEqual([
    {port: 5002, address: '10.0.5.7', count: 3},
    {port: 5000, address: '10.0.5.8', count: 2},
    {port: 5001, address: '2001:db8::1', count: 1},
  ]);
});

test('an error that a pool keeps sending lowers the verdict, and a single one does not', () => {
  const {verdict, findings} = judged(...repeated('shop/shop', 'query_wait_timeout'));
  expect([verdict.level, verdict.writable, findings[0]?.code]).toEqual(['degraded', null, 'pool-errors']);
  expect(findings[0]?.evidence[0]).toContain('6 times in the last 7 s, for the role shop in the database shop');
  expect(findings[0]?.evidence[0]).toContain(', from 10.0.5.7 (FATAL)');
  expect(judged(line(29, 'shop/shop', 'query_wait_timeout')).verdict.level).toBe('healthy');
  expect(judged(...repeated('admin/admin', 'no such database: admin')).verdict.level).toBe('healthy');
});

test('a startup parameter that the pool refuses belongs to the role', () => {
  const {findings} = judged(...repeated('(nodb)/(nouser)', 'unsupported startup parameter: search_path'));
  expect(findings[0]?.remedy).toMatch(/^Remove this parameter.*ALTER ROLE/);
});

test('the name of a role that does not exist is not kept, and neither is the value of a setting', () => {
  const refused = 'unsupported startup parameter in options: app.key=mySecret';
  expect(JSON.stringify(parsed(...repeated('shop/shop', refused)))).not.toContain('mySecret');
  expect(JSON.stringify(parsed(...repeated('shop/myPassword', 'no such user')))).not.toContain('myPassword');
});

test('leaked clients explain the error, and the finding names their address', () => {
  const [first, ...others] = judged('clients 138A 0705000A 4000', ...repeated('(nodb)/(nouser)', full)).findings;
  expect(first).toMatchObject({code: 'near-limit', stops: 'some', remedy: expect.stringContaining('10.0.5.7')});
  expect(others.map(({code}) => code)).not.toContain('pool-errors');
  expect(judged('clients 1388 0705000A 2000', 'clients 1389 0705000A 1700').findings[0]?.title).toContain(
    '3700 of its 4000',
  );
});

test('older errors are not counted, but show since when an error has come without a pause', () => {
  const older = ['02:52:00', '02:58:40', '02:59:25'].map(time => line('00', 'a/a', full).replace('03:00:00', time));
  expect(parsed(...older, line(20, 'a/a', full)).errors).toMatchObject([{count: 1, beganAgoSeconds: 110}]);
  expect(parsed(...older).errors).toEqual([]);
});

test('no text of a log makes the parser throw', async () => {
  const text = fc.string({unit: 'binary'});
  await fc.assert(
    fc.property(fc.tuple(text, text, text), parts => {
      expect(parsed(line(...parts), `clients ${parts.join(' ')}`).errors.length).toBeLessThan(3);
    }),
  );
});

test("a pool's own error counts at once while connections wait to be accepted", () => {
  const own = '2026-01-15T03:00:25.1Z 2026-01-15 03:00:25.123 UTC [14] ERROR accept() failed: Too many open files';
  expect(judged('backlog 138A 0000001C', own).findings[0]).toMatchObject({
    stops: 'some',
    title: expect.stringContaining('Too many open files'),
  });
  expect([judged(own), judged('backlog 138A 00000002')].map(({verdict}) => verdict.level)).toEqual([
    'healthy',
    'healthy',
  ]);
});
