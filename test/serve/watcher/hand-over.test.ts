import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import type {AlertReceiver} from '../../../source/config/receivers.ts';
import {readState} from '../../../source/serve/alerts/stored-state.ts';
import {stateFileOf} from '../../../source/serve/former-clusters.ts';
import {openHandOver} from '../../../source/serve/watcher/hand-over.ts';
import {temporaryFolder} from '../../robot/driver/console-program.ts';
import {openWebhook} from '../receivers.ts';
import {patience, start, webhookAt} from '../run-alerter.ts';

/** A watcher that has led until a second of the incident. */
async function led(notify: readonly AlertReceiver[], from: number, until: number, stateFolder = temporaryFolder()) {
  const watcher = start(notify, {}, stateFileOf(stateFolder, 'orders'), from);
  watcher.until(until);
  await watcher.stores(1);
  await watcher.alerter.close();
  const handOver = openHandOver({name: 'orders', notify}, {...watcher.environment, stateFolder});
  onTestFinished(handOver.close);
  return {...watcher, handOver, state: readFileSync(watcher.file, 'utf8').trim()};
}

test('the next leader ends an incident that another watcher has begun', async () => {
  const webhook = await openWebhook();
  const notify = [webhookAt(webhook.url)];
  const first = await led(notify, 0, 12);
  const stateFolder = temporaryFolder();
  const handOver = openHandOver({name: 'orders', notify}, {...first.environment, stateFolder});
  expect(handOver.savedAt()).toBe(0);
  await handOver.follow(first.state, 'vm1');
  handOver.takeOver();
  expect(handOver.savedAt()).toBe(JSON.parse(first.state).savedAt.machine);
  start(notify, {}, stateFileOf(stateFolder, 'orders'), 12).until(190);
  await vi.waitFor(() => expect(webhook.got.at(-1)?.kind).toBe('end'), patience);
  expect(new Set(webhook.got.map(({thread}) => thread)).size).toBe(1);
});

test('a leader whose disk takes no file continues the incident of the former one', async () => {
  const webhook = await openWebhook();
  const notify = [webhookAt(webhook.url)];
  const first = await led(notify, 0, 12);
  const [stateFolder, kept] = [join(temporaryFolder(), 'no-folder'), new Map()];
  writeFileSync(stateFolder, '');
  const handOver = openHandOver({name: 'orders', notify}, {...first.environment, kept, stateFolder});
  await handOver.follow(first.state, 'vm1');
  handOver.takeOver();
  start(notify, {}, stateFileOf(stateFolder, 'orders'), 12, {kept}).until(190);
  await vi.waitFor(() => expect(webhook.got.at(-1)?.kind).toBe('end'), patience);
  expect(new Set(webhook.got.map(({thread}) => thread)).size).toBe(1);
});

test.each([
  ['right after its last note dates the outage', 6000, 6950],
  ['long after it says nothing about writes', 60_000, undefined],
])('a watcher that lost power %s', async (_, laterMs, heldMs) => {
  const stateFolder = temporaryFolder();
  const {until, skew, alerter, environment, file} = start([], {}, stateFileOf(stateFolder, 'orders'));
  until(3);
  await alerter.close();
  const notedAt = environment.now();
  skew(laterMs);
  await openHandOver({name: 'orders'}, {...environment, stateFolder}).tick();
  skew(600_000);
  openHandOver({name: 'orders'}, {...environment, stateFolder}).takeOver();
  expect(readState(file, new Map())?.memory.gap.watch.proof).toEqual(expect.objectContaining({node: 'pg_node1'}));
  expect(readState(file, new Map())?.memory.gap.watch.proof?.heldUntil).toBe(heldMs && notedAt + heldMs);
});

test('a watcher that was isolated ends the incident that only it knows', async () => {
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

/** Two watchers continue one incident. The leader has reported that writes work again. */
async function parted() {
  const webhook = await openWebhook();
  const notify = [webhookAt(webhook.url)];
  const leader = start(notify);
  leader.until(12);
  await leader.stores(1);
  const stateFolder = temporaryFolder();
  const handOver = openHandOver({name: 'orders', notify}, {...leader.environment, stateFolder});
  onTestFinished(handOver.close);
  const follow = () => handOver.follow(readFileSync(leader.file, 'utf8'), 'vm3');
  await follow();
  handOver.takeOver();
  const other = start(notify, {}, stateFileOf(stateFolder, 'orders'), 12);
  leader.until(80);
  await leader.stores(1);
  /** Resolves with the messages that the leader sends when they meet again. */
  async function meet() {
    await other.alerter.close();
    const before = webhook.got.length;
    await follow();
    for (let turn = 0; turn < 3; turn++) {
      leader.alerter.correct(handOver.formerLead() ?? expect.fail('the watcher has not led'));
      await leader.stores(1);
    }
    return webhook.got.slice(before);
  }
  return {webhook, other, meet};
}

test.each([
  ['reminder', 13, 320],
  ['end', 190, 0],
])('the leader corrects a late %s of another watcher, once', async (kind, second, heldSeconds) => {
  const {webhook, other, meet} = await parted();
  const last = webhook.got.at(-1);
  other.until(second);
  other.hold(heldSeconds);
  await vi.waitFor(() => expect(webhook.got.at(-1)?.kind).toBe(kind), patience);
  const sent = await meet();
  expect(sent).toMatchObject([{thread: last?.thread, title: last?.title, urgency: 'normal', isOpen: true}]);
  expect(sent[0]?.id).not.toBe(last?.id);
});

test.each([
  ['has fallen silent before', 13],
  ['has said the same', 90],
])('the leader repeats nothing if the other watcher %s', async (_, second) => {
  const {other, meet} = await parted();
  other.until(second);
  await other.stores(1);
  expect(await meet()).toEqual([]);
});
