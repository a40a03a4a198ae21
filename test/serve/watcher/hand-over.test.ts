import {readFileSync} from 'node:fs';
import {expect, onTestFinished, test, vi} from 'vitest';
import type {Receiver} from '../../../source/config/receivers.ts';
import {stateFileOf} from '../../../source/serve/former-clusters.ts';
import {openHandOver} from '../../../source/serve/watcher/hand-over.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {openWebhook} from '../receivers.ts';
import {patience, start, webhookAt} from '../run-messenger.ts';

/** A watcher that has led until a second of the incident. */
async function led(notify: readonly Receiver[], from: number, until: number, stateFolder = temporaryFolder()) {
  const watcher = start(notify, {}, stateFileOf(stateFolder, 'orders'), from);
  watcher.until(until);
  await watcher.stores(1);
  await watcher.messenger.close();
  const handOver = openHandOver({name: 'orders', notify}, {...watcher.environment, stateFolder});
  onTestFinished(handOver.close);
  return {...watcher, handOver, state: readFileSync(watcher.file, 'utf8').trim()};
}

test('an alert that one watcher has begun, the next one ends', async () => {
  const webhook = await openWebhook();
  const notify = [webhookAt(webhook.url)];
  const first = await led(notify, 0, 12);
  const stateFolder = temporaryFolder();
  const handOver = openHandOver({name: 'orders', notify}, {...first.environment, stateFolder});
  await handOver.follow(first.state, 'vm1');
  handOver.takeOver();
  start(notify, {}, stateFileOf(stateFolder, 'orders'), 12).until(190);
  await vi.waitFor(() => expect(webhook.got.at(-1)?.kind).toBe('end'), patience);
  expect(new Set(webhook.got.map(({thread}) => thread)).size).toBe(1);
});

test('a watcher that was cut off ends the thread that only it knows', async () => {
  const webhook = await openWebhook();
  const notify = [webhookAt(webhook.url)];
  const [cutOff, leader] = [await led(notify, 0, 12), await led(notify, 15, 30)];
  const [own, other] = webhook.got.map(({thread}) => thread);
  expect(own).not.toBe(other);
  await cutOff.handOver.follow(leader.state, 'vm2');
  await cutOff.handOver.tick();
  await webhook.has(3);
  expect(webhook.got[2]).toMatchObject({thread: own, isOpen: false, title: expect.stringContaining('on vm2 reports')});
});

test('a thread that the leader continues stays open, and a damaged state changes nothing', async () => {
  const webhook = await openWebhook();
  const former = await led([webhookAt(webhook.url)], 0, 12);
  await former.handOver.follow('{"format": 1', 'vm2');
  expect(readFileSync(former.file, 'utf8').trim()).toBe(former.state);
  await former.handOver.follow(former.state, 'vm2');
  await former.handOver.tick();
  await former.handOver.close();
  expect(webhook.got.map(({kind}) => kind)).toEqual(['begin']);
});
