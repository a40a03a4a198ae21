import {once} from 'node:events';
import {beforeAll, expect, test} from 'vitest';
import {parseRouterStatus} from '../../source/docker/router/router-status.ts';
import {installPackages} from '../lab/machines/packages.ts';
import {answer, cancelRequest, stagedRouter} from './staged-router.ts';

// The router's rules in a real HAProxy. What PostgreSQL really answers is tested in router.lab.test.ts.

beforeAll(() => installPackages(() => undefined));

const healthy = {a: answer('primary', {links: 2}), b: answer('standby'), c: answer('standby')};
const refusedConnection = 'Connection refused';
const full = 'FATAL:  remaining connection slots are reserved for non-replication superuser connections';

async function healthyRouter() {
  const router = await stagedRouter(healthy);
  await router.sees('a=primary b=standby c=standby');
  return router;
}

test('writes go to the primary, reads to each standby in turn, and pgaf reads that from the status', async () => {
  const router = await healthyRouter();
  expect(await router.open().ask()).toBe('a');
  expect(new Set([await router.open('readPort').ask(), await router.open('readPort').ask()])).toEqual(new Set('bc'));
  expect(parseRouterStatus(`0|${router.status()}`)).toMatchObject({value: {writes: 'a', reads: ['b', 'c']}});
  expect(await router.open('port', '127.0.0.9').ask()).toBe('closed');
  await expect.poll(router.log, {timeout: 30_000}).toContain('refused a connection from 127.0.0.9');
  await expect.poll(router.log, {timeout: 30_000}).toContain('refused a login from 127.0.0.9');
  expect(router.log()).not.toMatch(/WARNING|ALERT|error/);
});

test('a router that is restarted after a node has left its files still serves the others', async () => {
  const router = await stagedRouter(healthy, {former: 'b'});
  await router.sees('a=primary c=standby');
  expect(await router.open().ask()).toBe('a');
});

test.each([
  ['::/0', 'closed', 'a'],
  ['::ffff:127.0.0.0/104', 'closed', 'closed'],
  ['0.0.0.0/0', 'a', 'closed'],
  ['0.0.0.1', 'closed', 'closed'],
])('%s admits what pg_hba.conf would: IPv4 gets %s, and IPv6 %s', async (network, ...expected) => {
  const router = await stagedRouter(healthy, {admits: [network], listens: '[::]'});
  await router.sees('a=primary');
  expect([await router.open().ask(), await router.open('port', '::1').ask()]).toEqual(expected);
});

test('a node whose name does not resolve at the start gets clients once it does, and also while it no longer does', async () => {
  const router = await stagedRouter(healthy, {addresses: {a: 'late.test'}});
  await router.sees('a=silent b=standby');
  await expect.poll(router.log, {timeout: 30_000}).toContain('the name late.test does not resolve');
  expect(await router.open().ask()).toBe('closed');
  router.resolveBy('127.0.0.1 late.test\n');
  await router.sees('a=primary');
  expect(await router.open().ask()).toBe('a');
  router.resolveBy('');
  router.say({a: refusedConnection});
  await router.sees('a=silent');
  router.say(healthy);
  await router.sees('a=primary');
  expect(await router.open().ask()).toBe('a');
});

test('a request to cancel reaches the standby of the query before its connection ends, also one that gets no new reads', async () => {
  const router = await healthyRouter();
  const standby = await router.open('readPort').ask();
  const cancel = () => {
    const {socket} = router.open('readPort');
    socket.write(cancelRequest);
    return once(socket.resume(), 'end');
  };
  await cancel();
  expect(router.cancelled).toEqual([standby]);
  router.say({[standby]: answer('standby', {links: 0})});
  await router.sees(`${standby}=not-streaming`);
  await cancel();
  expect(router.cancelled).toEqual([standby, standby]);
  // Some clients do not wait for the end.
  router.open('readPort').socket.end(cancelRequest);
  await expect.poll(() => router.cancelled.length, {timeout: 30_000}).toBe(3);
  expect(router.log()).not.toMatch(/WARNING|ALERT|error/);
});

test('a promotion ends the sessions of an old primary that still says it is one, and it never gets writes again', async () => {
  const router = await healthyRouter();
  const session = router.open();
  expect(await session.ask()).toBe('a');
  router.say({b: answer('read-only', {timeline: 2, links: 0}), c: refusedConnection});
  await session.closed;
  expect(await router.open().ask()).toBe('closed');
  router.say({b: answer('primary', {timeline: 2, links: 0})});
  await router.sees('a=replaced b=primary');
  expect([await router.open().ask(), await router.open('readPort').ask()]).toEqual(['b', 'b']);
  router.say({b: refusedConnection});
  await router.sees('a=replaced b=silent');
  expect(await router.open().ask()).toBe('closed');
});

test('a standby that is promoted manually ends no session, and does not shut out the primary when it stops', async () => {
  const router = await healthyRouter();
  const session = router.open();
  await session.ask();
  router.say({b: answer('primary', {timeline: 2, links: 0})});
  await router.sees('a=primary b=second-primary c=standby');
  router.say({b: refusedConnection, c: refusedConnection});
  await router.sees('a=primary b=silent c=silent');
  expect([await session.ask(), await router.open().ask()]).toEqual(['a', 'a']);
  // A failover then takes the same timeline.
  router.say({b: answer('primary', {timeline: 2, links: 0}), c: answer('primary', {timeline: 2, links: 0})});
  await router.sees('a=replaced b=second-primary c=primary');
  expect(await router.open().ask()).toBe('c');
});

test('a promotion by pg_autoctl counts, although a standby outside the quorum still follows the old primary', async () => {
  const router = await healthyRouter();
  router.say({b: answer('read-only', {timeline: 2, links: 0})});
  await router.sees('a=replaced b=read-only');
  router.say({b: answer('primary', {timeline: 2, links: 0})});
  await router.sees('a=replaced b=second-primary');
  expect(await router.open().ask()).toBe('closed');
});

test('without another standby, the old primary counts again once the promoted node is gone and the monitor lets it commit alone', async () => {
  const router = await healthyRouter();
  router.say({c: refusedConnection});
  await router.sees('c=silent');
  router.say({a: answer('primary', {links: 0}), b: answer('primary', {timeline: 2, links: 0})});
  await router.sees('a=replaced b=primary');
  router.say({b: refusedConnection});
  await router.sees('a=replaced b=silent');
  router.say({a: answer('primary', {links: 0, waits: false})});
  await router.sees('a=primary b=silent');
  expect(await router.open().ask()).toBe('a');
});

test('a check that hangs stops new connections, and keeps the open ones until the node is read-only', async () => {
  const router = await healthyRouter();
  const session = router.open();
  await session.ask();
  router.say({a: 'hang'});
  await router.sees('a=silent');
  expect([await router.open().ask(), await session.ask()]).toEqual(['closed', 'a']);
  expect(await router.open('readPort').ask()).toMatch(/b|c/);
  router.say({a: answer('read-only')});
  await session.closed;
});

test('a primary without a free connection stays the primary, also for a router that starts then', async () => {
  const router = await healthyRouter();
  router.say({a: full, c: refusedConnection});
  await router.sees('a=full b=standby c=silent');
  expect(await router.open().ask()).toBe('a');
  const fresh = await stagedRouter({...healthy, a: full});
  await fresh.sees('a=full b=standby c=standby');
  expect(await fresh.open().ask()).toBe('a');
});

test('a standby that lags or does not stream gets no new reads, and keeps its queries', async () => {
  const router = await healthyRouter();
  router.say({c: answer('standby', {links: 0})});
  await router.sees('c=not-streaming');
  const query = router.open('readPort');
  expect(await query.ask()).toBe('b');
  router.say({a: answer('primary', {position: 2001})});
  await router.sees('b=lagging');
  expect([await router.open('readPort').ask(), await query.ask()]).toEqual(['a', 'b']);
});

test('a standby that follows nobody loses its sessions when it lacks rows of the primary', async () => {
  const router = await stagedRouter({...healthy, c: refusedConnection});
  await router.sees('a=primary b=standby');
  const session = router.open('readPort');
  expect(await session.ask()).toBe('b');
  router.say({a: answer('primary', {position: 2001}), b: answer('standby', {links: 0})});
  await session.closed;
  expect(await router.open('readPort').ask()).toBe('a');
});

test('without a primary, standbys that follow nobody get reads only while they are most of the nodes', async () => {
  const alone = answer('standby', {links: 0});
  const router = await stagedRouter({a: refusedConnection, b: alone, c: alone});
  await router.sees('a=silent b=standby c=standby');
  const session = router.open('readPort');
  const reader = await session.ask();
  expect(reader).toMatch(/^[bc]$/);
  router.say({[reader === 'b' ? 'c' : 'b']: refusedConnection});
  await session.closed;
  expect(await router.open('readPort').ask()).toBe('closed');
});

test.each([
  [
    'a standby was promoted by hand',
    {b: answer('primary', {timeline: 2, links: 0})},
    'a=primary b=second-primary c=standby',
    'a',
  ],
  ['two primaries have one timeline', {b: answer('primary')}, 'a=second-primary b=second-primary', 'closed'],
  [
    'a node of another cluster has a newer timeline',
    {b: answer('primary', {timeline: 9, system: '8'})},
    'a=primary b=other-cluster',
    'a',
  ],
  [
    'a standby is left on a dead timeline',
    {b: answer('standby', {timeline: 2, links: 0})},
    'a=primary b=not-streaming',
    'a',
  ],
  [
    'a standby streams a newer timeline',
    {b: refusedConnection, c: answer('standby', {timeline: 2})},
    'a=replaced b=silent',
    'closed',
  ],
  ['both standbys are gone', {b: refusedConnection, c: refusedConnection}, 'a=primary b=silent c=silent', 'a'],
  ['the primary refuses the check', {a: 'FATAL:  password authentication failed'}, 'a=refused', 'closed'],
])('the routing rule: %s', async (_what, others, states, writes) => {
  const router = await stagedRouter({...healthy, ...others});
  await router.sees(states);
  expect(await router.open().ask()).toBe(writes);
});

const none = {a: refusedConnection, b: answer('standby', {links: 0}), c: answer('standby', {links: 0})};
const switched = {a: refusedConnection, b: answer('primary', {timeline: 2}), c: answer('standby', {timeline: 2})};

test('without a primary, a new connection waits for the next one, and reads continue', async () => {
  const router = await stagedRouter(none, {holdSeconds: 30});
  await router.sees('a=silent b=standby c=standby');
  const waiting = router.open().ask();
  expect(await router.open('readPort').ask()).toMatch(/^[bc]$/);
  router.say(switched);
  expect(await waiting).toBe('b');
});

test('a connection that has waited in vain is closed', async () => {
  const router = await stagedRouter(none, {holdSeconds: 1});
  await router.sees('a=silent b=standby c=standby');
  expect(await router.open().ask()).toBe('closed');
});

async function announcedRouter() {
  const router = await stagedRouter(healthy, {holdSeconds: 30});
  await router.sees('a=primary b=standby c=standby');
  const session = router.open();
  await session.ask();
  router.say({a: answer('primary', {links: 2, signal: 'pgaf-pause'})});
  await expect.poll(router.log, {timeout: 30_000}).toContain('clients wait');
  return {router, session};
}

test('after pgaf announces a switchover, new connections wait for the next primary, and open ones continue', async () => {
  const {router, session} = await announcedRouter();
  const waiting = router.open().ask();
  expect(await session.ask()).toBe('a');
  router.say(switched);
  expect(await waiting).toBe('b');
});

test.each([
  ['need no standby', {waits: false, links: 0}],
  ['have a standby', {waits: true, links: 1}],
])(
  'after pgaf announces a switchover, the clients wait until the commits of the new primary %s',
  async (_what, ready) => {
    const {router} = await announcedRouter();
    const waiting = router.open().ask();
    router.say(none);
    await router.sees('a=silent');
    router.say({b: answer('primary', {timeline: 2, waits: true, links: 0})});
    await expect.poll(router.log, {timeout: 30_000}).toContain('writes go to b');
    expect(router.log()).not.toContain('clients continue');
    router.say({b: answer('primary', {timeline: 2, ...ready})});
    expect(await waiting).toBe('b');
    await expect.poll(router.log, {timeout: 30_000}).toContain('clients continue');
  },
);

test.each([
  ['that no change follows', answer('primary', {links: 2})],
  ['that is called off', answer('primary', {links: 2, signal: 'pgaf-resume'})],
  ['that never ends', answer('primary', {links: 2, signal: 'pgaf-pause'})],
])('an announced switchover %s lets the connections go to the old primary', async (_what, says) => {
  const {router} = await announcedRouter();
  const waiting = router.open().ask();
  router.say({a: says});
  expect(await waiting).toBe('a');
  await expect.poll(router.log, {timeout: 30_000}).toContain('clients continue');
});
