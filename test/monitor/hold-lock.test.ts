import {expect, test} from 'vitest';
import type {FormationLock} from '../../source/monitor/formation-lock.ts';
import {lockHolder} from '../../source/monitor/hold-lock.ts';

/** Keeps a lock that the test can revoke and grant, and records the reactions. */
function stage(...answers: readonly ('held' | 'taken' | 'unknown')[]) {
  const left = [...answers];
  const connections: PromiseWithResolvers<unknown>[] = [];
  const waiting: (() => void)[] = [];
  const told: string[] = [];
  let held = 0;
  const take = async (): Promise<FormationLock> => {
    const kind = left.shift() ?? 'unknown';
    if (kind === 'taken') return {kind, by: 'ann@bastion, for 12 s'};
    if (kind === 'unknown') return {kind};
    const connection = Promise.withResolvers<unknown>();
    connections.push(connection);
    held += 1;
    void connection.promise.then(() => {
      held -= 1;
    });
    return {kind, lost: connection.promise, release: async () => connection.resolve('released')};
  };
  const keepLock = lockHolder(() => new Promise(resolve => waiting.push(resolve)));
  return {
    told,
    held: () => held,
    asked: () => answers.length - left.length,
    keep: () => keepLock(take, by => told.push(by)),
    async lose() {
      connections.at(-1)?.resolve(new Error('the connection was closed'));
      await turn();
    },
    async monitorSpeaks() {
      for (const resolve of waiting.splice(0)) resolve();
      await turn();
    },
  };
}

/** Resolves after the pending work of this event loop turn. */
function turn(): Promise<void> {
  return new Promise(resolve => setImmediate(resolve));
}

test('a lock that is lost with its connection is taken again when the monitor answers, until it is released', async () => {
  const cluster = stage('held', 'unknown', 'held');
  const lock = await cluster.keep();
  if (lock.kind === 'taken') throw new Error('it is taken');
  expect(cluster.held()).toBe(1);
  await cluster.lose();
  expect([cluster.held(), cluster.asked()]).toEqual([0, 1]);
  await cluster.monitorSpeaks();
  expect([cluster.held(), cluster.asked()]).toEqual([0, 2]);
  await cluster.monitorSpeaks();
  expect(cluster.held()).toBe(1);
  lock.release();
  await turn();
  expect(cluster.held()).toBe(0);
  await cluster.monitorSpeaks();
  expect(cluster.asked()).toBe(3);
});

test('a lock is taken as soon as a monitor that was down has come up', async () => {
  const cluster = stage('unknown', 'held');
  expect((await cluster.keep()).kind).toBe('unknown');
  await cluster.monitorSpeaks();
  expect(cluster.held()).toBe(1);
});

test('another holder in the meantime is reported once, and the lock is taken after them', async () => {
  const cluster = stage('unknown', 'taken', 'taken', 'held');
  await cluster.keep();
  for (let spoken = 0; spoken < 3; spoken++) await cluster.monitorSpeaks();
  expect(cluster.told).toEqual(['ann@bastion, for 12 s']);
  expect(cluster.held()).toBe(1);
});

test('a lock that is held from the start is not requested again', async () => {
  const cluster = stage('taken', 'held');
  expect(await cluster.keep()).toEqual({kind: 'taken', by: 'ann@bastion, for 12 s'});
  await cluster.monitorSpeaks();
  expect([cluster.asked(), cluster.told]).toEqual([1, []]);
});

test('the next action waits for a lock that was still being taken when the last action ended', async () => {
  const slow = Promise.withResolvers<FormationLock>();
  const spoken = Promise.withResolvers<void>();
  const keepLock = lockHolder(() => spoken.promise);
  const answers = [Promise.resolve<FormationLock>({kind: 'unknown'}), slow.promise];
  const first = await keepLock(() => answers.shift() ?? slow.promise, expect.unreachable);
  if (first.kind === 'taken') throw new Error('it is taken');
  spoken.resolve();
  await turn();
  first.release();

  let isFree = false;
  const held = (release: () => Promise<void>): FormationLock => ({
    kind: 'held',
    lost: new Promise(() => undefined),
    release,
  });
  const next = keepLock(async () => (isFree ? held(turn) : {kind: 'taken', by: 'this console'}), expect.unreachable);
  slow.resolve(
    held(async () => {
      await turn();
      isFree = true;
    }),
  );
  expect(await next).toMatchObject({kind: 'held'});
});
