import {expect, test} from 'vitest';
import type {AlertSilence} from '../../source/cluster/readings/notes/silence.ts';
import {failed, latest} from '../../source/cluster/sample.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {openAlerts, openPagerDuty, openWebhook, routingKey} from './receivers.ts';
import {start, startedAt, webhookAt} from './run-alerter.ts';

// The primary's VM is off from second 5 to 100. Writes are back by second 70, and the incident is over by second 190.

/** From each of these seconds on, only pg_node2 has a silence that lasts until another second. 0 is an early end. */
function stored(...spans: readonly (readonly [from: number, until: number])[]) {
  return (snapshot: Snapshot, second: number): Snapshot => {
    const [from, until] = spans.findLast(([begin]) => begin <= second) ?? [];
    if (from === undefined || until === undefined) return snapshot;
    const silence: AlertSilence = {serial: from, by: 'ada@laptop', until: until && startedAt + until * 1000};
    const hosts = snapshot.hosts.map(host => {
      const reading = latest(host.postgres);
      if (host.name !== 'vm2' || reading === undefined) return host;
      return {...host, postgres: {at: reading.at, source: 'psql', value: {...reading.value, silence}}};
    });
    return {...snapshot, hosts};
  };
}

/** A watcher whose receiver has all that is due before the next second begins. */
function watching(seen: ReturnType<typeof stored>, file?: string, from = 0) {
  const got: string[] = [];
  let second = from;
  const watcher = start([webhookAt('http://127.0.0.1/')], {}, file, from, {
    seen,
    async send(_receiver, {kind, urgency, title}) {
      got.push(`${second} ${kind} ${urgency} ${title.replace('orders: ', '')}`);
      return undefined;
    },
  });
  async function until(end: number): Promise<readonly string[]> {
    while (second < end) {
      watcher.until(++second);
      await new Promise(resolve => setImmediate(resolve));
    }
    return got;
  }
  return {...watcher, until};
}

const began = (second: number) => expect.stringMatching(`^${second} planned quiet alerts are silenced for \\d+ min$`);
const ended = (second: number) => `${second} planned quiet alerts are on again`;

test('an incident that begins and ends in a silence sends nothing, also not afterwards', async () => {
  expect(await watching(stored([2, 188])).until(190)).toEqual([began(2), ended(188)]);
});

test.each([
  ['by itself', [[2, 40]]],
  [
    'early',
    [
      [2, 4000],
      [40, 0],
    ],
  ],
] as const)('an outage that still stands when the silence ends %s is then urgent', async (_, spans) => {
  expect(await watching(stored(...spans)).until(45)).toEqual([began(2), '40 begin urgent writes are down', ended(40)]);
});

test('an outage that was urgent before the silence is urgent again after it, if it still stands', async () => {
  const [first, ...others] = await watching(stored([15, 40])).until(45);
  expect(first).toMatch(/begin urgent/);
  expect(others).toEqual([began(15), '40 reminder urgent writes are down', ended(40)]);
});

test('after a silence, only what is left of an outage is alerted', async () => {
  expect(await watching(stored([2, 90])).until(95)).toEqual([
    began(2),
    expect.stringMatching(/^90 better normal/),
    ended(90),
  ]);
});

test('a failed backup in a silence is alerted at its end, unless a later one has worked', async () => {
  const watcher = watching(stored([1, 4]));
  await watcher.until(2);
  for (const topic of ['backup', 'trial']) watcher.alerter.alarm(topic, {kind: 'internal', message: `${topic} failed`});
  watcher.alerter.alarm('trial', undefined);
  expect(await watcher.until(4)).toEqual([began(1), '4 warning normal backup failed', ended(4)]);
});

test('the next leader keeps the silence although no node answers, and ends it on time', async () => {
  const first = watching(stored([2, 40]));
  await first.until(10);
  await first.alerter.close();
  const gone = failed<never>(undefined, {kind: 'timeout', message: 'no answer'}, 0, 'psql');
  const blind = (snapshot: Snapshot) => ({...snapshot, hosts: snapshot.hosts.map(host => ({...host, postgres: gone}))});
  expect(await watching(blind, first.file, 12).until(45)).toEqual(['40 begin urgent writes are down', ended(40)]);
});

test('a silence from a clock that is days ahead silences nothing', async () => {
  expect(await watching(stored([2, 3 * 86_400])).until(12)).toEqual([expect.stringMatching(/begin urgent/)]);
});

test('the end of an incident from before the silence arrives, so that no alert stays open', async () => {
  const [pagerduty, webhook] = await Promise.all([openPagerDuty(), openWebhook()]);
  const notify = [
    {kind: 'pagerduty', address: pagerduty.url, key: {environment: 'KEY'}} as const,
    webhookAt(webhook.url),
  ];
  const {until, stores, ticks} = start(notify, {KEY: routingKey}, undefined, 0, {seen: stored([15, 4000])});
  until(12);
  await stores(2);
  until(190);
  await ticks(() => expect([openAlerts(pagerduty.got), webhook.got.at(-1)?.kind]).toEqual([[], 'end']));
  expect(webhook.got.map(({urgency}) => urgency)).toEqual(['urgent', 'quiet', 'quiet']);
});
