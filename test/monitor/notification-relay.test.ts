import {expect, test} from 'vitest';
import {NotificationRelay} from '../../source/monitor/notification-relay.ts';

function start() {
  const passed: (string | undefined)[][] = [];
  const relay = new NotificationRelay(all => passed.push(all.map(({payload}) => payload)));
  relay.readDelivered();
  const hear = async (...payloads: string[]) => {
    for (const payload of payloads) relay.hear({channel: 'log', payload, processId: 1});
    await new Promise(resolve => process.nextTick(resolve));
  };
  return {relay, passed, hear};
}

test('notifications between two reads are passed on at once, together as they arrive', async () => {
  const {passed, hear} = start();
  await hear('one', 'two');
  await hear('three');
  expect(passed).toEqual([['one', 'two'], ['three']]);
});

test('a notification during a read waits for the answer, which may be older', async () => {
  const {relay, passed, hear} = start();
  relay.readBegins();
  await hear('one');
  expect(passed).toEqual([]);
  relay.readDelivered();
  expect(passed).toEqual([['one']]);
});

test('a notification is dropped when the next read begins first', async () => {
  const {relay, passed, hear} = start();
  relay.readBegins();
  await hear('one');
  relay.readBegins();
  relay.readDelivered();
  expect(passed).toEqual([]);
});

test('of a flood nothing more is passed on until the next read', async () => {
  const {relay, passed, hear} = start();
  for (let count = 0; count < 200; count += 1) await hear('flood');
  expect(passed).toHaveLength(50);
  relay.readBegins();
  relay.readDelivered();
  await hear('calm');
  expect(passed.at(-1)).toEqual(['calm']);
});
