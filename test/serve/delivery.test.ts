import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {createServer as createTcpServer} from 'node:net';
import {join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {type AlertReceiver, receiversOf} from '../../source/config/receivers.ts';
import {bad} from '../../source/outcome/outcome.ts';
import {alertOf} from '../../source/serve/alerts/alert.ts';
import {withAlert, withoutFinished} from '../../source/serve/alerts/delivery/outbox.ts';
import {proxyFor} from '../../source/serve/alerts/delivery/proxy.ts';
import {type DeliveryRetry, retryAfter} from '../../source/serve/alerts/delivery/retry.ts';
import {send} from '../../source/serve/alerts/delivery/send.ts';
import {call, connectMs, runWith, withheld} from '../../source/serve/alerts/delivery/transport.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {openProxy, portOf} from './private-network.ts';
import {openSlack, openWebhook} from './receivers.ts';
import {patience, start, webhookAt} from './run-alerter.ts';

const poison = bad('command-failed', 'poison').problem;
const draft = {thread: 'x', kind: 'begin', urgency: 'urgent', isOpen: true, title: 'down', lines: []} as const;
const titles = (got: readonly {title: string}[]) => got.map(({title}) => title.replace('orders: ', ''));
const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : '');

test.each([400, 500, 'hanging'] as const)('an alert that gets the answer %s holds up no other', async answer => {
  const webhook = await openWebhook();
  webhook.behave(body => (body.includes('poison') ? answer : 'up'));
  const {until, ticks, alerter} = start([webhookAt(webhook.url)]);
  until(1);
  alerter.alarm('backup', poison);
  await vi.waitFor(() => expect(webhook.requests).toHaveLength(1), patience);
  alerter.alarm('trial', bad('command-failed', 'the trial has failed').problem);
  await ticks(() => expect(titles(webhook.got)).toEqual(['the trial has failed']));
  until(12);
  await ticks(() => expect(titles(webhook.got)).toContain('writes are down'));
});

test('a command that ends with 1 for one alert gets the next one', async () => {
  const heard = join(temporaryFolder(), 'heard');
  const script = 'case $PGAF_TITLE in *poison) exit 1;; esac; echo "$PGAF_TITLE" >>"$0"';
  const {until, logs, alerter} = start([{kind: 'command', argv: ['sh', '-c', script, heard]}]);
  until(1);
  alerter.alarm('backup', poison);
  await logs('ended with exit status 1');
  until(12);
  await vi.waitFor(() => expect(textOf(heard)).toBe('orders: writes are down\n'), patience);
});

test('a command gets no raw control character in its JSON', async () => {
  const heard = join(temporaryFolder(), 'heard');
  const message = {...alertOf(draft, 'orders', 0), text: 'a\u009b2J\u202eb'};
  expect(await send({kind: 'command', argv: ['sh', '-c', 'cat >"$0"', heard]}, message, {})).toBeUndefined();
  expect(textOf(heard)).toContain('a\\u009b2J\\u202eb');
  expect(JSON.parse(textOf(heard)).text).toBe(message.text);
});

test('HTTP 400 drops the alert, and a second refusal means that the receiver fails', async () => {
  const webhook = await openWebhook();
  webhook.behave(400);
  const {until, hold, logs, alerter} = start([webhookAt(webhook.url)]);
  until(1);
  alerter.alarm('backup', poison);
  await logs('answered with status 400; pgaf does not retry this alert there: orders: poison');
  hold(400);
  expect([alerter.failingReceivers(), alerter.undeliveredSeconds()]).toEqual([[], 0]);
  until(12);
  await logs('this alert there: orders: writes are down');
  expect(webhook.requests).toHaveLength(2);
  expect(alerter.failingReceivers()).toMatchObject([{why: expect.stringContaining('status 400')}]);
  expect(alerter.undeliveredSeconds()).toBeGreaterThan(300);
});

test('a receiver that is back gets the urgent alert first', async () => {
  const webhook = await openWebhook();
  webhook.behave(503);
  const first = start([webhookAt(webhook.url)]);
  first.until(1);
  first.alerter.alarm('backup', poison);
  first.until(12);
  await first.alerter.close();
  webhook.behave('up');
  const {until, ticks} = start([webhookAt(webhook.url)], {}, first.file, 12);
  until(13);
  await webhook.has(1);
  await ticks(() => expect(titles(webhook.got)).toEqual(['writes are down', 'poison']));
});

test('the other receivers hear of one that keeps failing, also during an outage, and of its recovery', async () => {
  const [failing, well] = await Promise.all([openWebhook(), openWebhook()]);
  failing.behave(404);
  const {until, ticks, logs, alerter} = start([webhookAt(failing.url), webhookAt(well.url)]);
  const name = `webhook (${failing.origin})`;
  until(12);
  await logs('answered with status 404');
  expect(alerter.failingReceivers()).toEqual([]);
  await ticks(() => expect(titles(well.got)).toContain(`alerts do not reach ${name}`));
  expect(alerter.failingReceivers()).toEqual([{name, why: `${name} answered with status 404`}]);
  failing.behave('up');
  await ticks(() => expect(titles(well.got)).toContain(`alerts reach ${name} again`));
  expect(alerter.failingReceivers()).toEqual([]);
  expect(well.got.filter(({thread}) => thread.includes('receiver'))).toHaveLength(2);
  expect(failing.got.filter(({thread}) => thread.includes('receiver'))).toEqual([]);
});

test('a receiver that cannot work is reported at the start, and so is its removal', async () => {
  const well = await openWebhook();
  const broken: AlertReceiver = {kind: 'ntfy', address: {environment: 'NTFY'}};
  const first = start([broken, webhookAt(well.url)], {NTFY: 'S3cret-topic'});
  first.until(1);
  await first.ticks(() => expect(well.got[0]?.text).toContain('the variable NTFY has no http or https URL in it'));
  await first.alerter.close();
  const second = start([webhookAt(well.url)], {}, first.file);
  second.until(1);
  await second.ticks(() => expect(well.got.at(-1)).toMatchObject({kind: 'cleared', thread: well.got[0]?.thread}));
});

test('a receiver that takes an alert and never answers gets it four times', async () => {
  const webhook = await openWebhook();
  webhook.behave('hanging');
  const {until, ticks, hold, log, alerter} = start([webhookAt(webhook.url)], {}, undefined, 0, {answerMs: 20});
  until(1);
  alerter.alarm('backup', poison);
  await ticks(() => {
    hold(30);
    expect(log.join()).toContain('pgaf does not retry this alert there');
  });
  await vi.waitFor(() => expect(webhook.requests).toHaveLength(4), patience);
  // PagerDuty drops duplicates, and has to get the end of an alert.
  let retry: DeliveryRetry | undefined;
  for (let count = 0; count < 50; count += 1) retry = retryAfter({why: '', kind: 'unanswered'}, 'pagerduty', retry);
  expect(retry).toMatchObject({failures: 50, pauseMs: 15_000});
});

test('Retry-After holds back every alert for that receiver', async () => {
  const webhook = await openWebhook();
  webhook.behave((_, response) => (response.setHeader('retry-after', '120') ? 429 : 'up'));
  const {until, hold, ticks, logs, alerter, environment} = start([webhookAt(webhook.url)]);
  until(1);
  alerter.alarm('backup', poison);
  await logs('answered with status 429');
  const times: number[] = [];
  webhook.behave(() => (times.push(environment.elapsed()) ? 'up' : 'down'));
  until(12);
  hold(100);
  await ticks(() => expect(webhook.got).not.toEqual([]));
  expect(Math.min(...times)).toBeGreaterThanOrEqual(121_000);
});

test.each([
  [{'retry-after': 'Sat, 26 Dec 2020 10:01:30 GMT', date: 'Sat, 26 Dec 2020 10:00:00 GMT'}, 90_000],
  [{'retry-after': '1.5'}, 1500],
  [{'retry-after': '999999999'}, 3_600_000],
  [{'retry-after': 'soon'}, undefined],
])('the headers %j ask for a pause of %s ms', async (headers, ms) => {
  const webhook = await openWebhook();
  webhook.behave((_, response) => {
    response.setHeaders(new Map(Object.entries(headers)));
    return 503;
  });
  expect((await call({url: new URL(webhook.url), body: '{}', variables: {}}))?.retryAfterMs).toBe(ms);
});

test('the children of a command end with it at its deadline', async () => {
  const file = join(temporaryFolder(), 'child');
  let answerMs = 100;
  // A slow machine may need more time before the child has started.
  do {
    answerMs *= 2;
    const failure = await runWith(['sh', '-c', 'sleep 600 & echo $! >"$0"; wait', file], '', {}, answerMs);
    expect(failure?.kind).toBe('unanswered');
  } while (textOf(file) === '');
  // A process that has ended has no command line, even before somebody has collected it.
  await vi.waitFor(() => expect(textOf(`/proc/${textOf(file).trim()}/cmdline`)).toBe(''), patience);
});

test('a command can begin with ~/ or ./, and so can its words', async () => {
  const [directory, homeDirectory] = [temporaryFolder(), temporaryFolder()];
  mkdirSync(join(homeDirectory, 'my bin'));
  for (const file of [join(directory, 'tell'), join(homeDirectory, 'my bin/tell')])
    writeFileSync(file, '#!/bin/sh\necho "$PGAF_TITLE" >>"$1"\n', {mode: 0o755});
  const commands = [
    ['./tell', '~/heard'],
    ['~/my bin/tell', '~/heard'],
    ['sh', './tell', '~/heard'],
  ];
  for (const receiver of receiversOf(
    commands.map(command => ({command})),
    {directory, homeDirectory},
  ))
    expect(await send(receiver, alertOf(draft, 'orders', 0), process.env)).toBeUndefined();
  expect(textOf(join(homeDirectory, 'heard'))).toBe('orders: down\n'.repeat(3));
  const script = ['sh', '-c', './a | ~/b'];
  expect(receiversOf([{command: script}], {directory, homeDirectory})).toEqual([{kind: 'command', argv: script}]);
});

test('a chat gets whole lines of at most 2000 characters, from a client with a name', async () => {
  const slack = await openSlack();
  const lines = ['<'.repeat(300), 'b'.repeat(600), 'c'.repeat(600)];
  expect(await send({kind: 'slack', address: slack.url}, alertOf({...draft, lines}, 'orders', 0), {})).toBeUndefined();
  expect(slack.got[0]?.text).toBe(`orders: down\n${'&lt;'.repeat(300)}\n${lines[1]}`);
  expect(slack.requests[0]?.headers['user-agent']).toBe('pgaf');
});

test('the resolution of an incident is retried to PagerDuty however long that takes', () => {
  const outbox = withAlert([], alertOf({...draft, kind: 'end', isOpen: false}, 'orders', 0), 0);
  const week = 7 * 86_400_000;
  expect(withoutFinished(outbox, ['a'], ['a'], week)).toEqual(outbox);
  expect(withoutFinished(outbox, ['a'], [], week)).toEqual([]);
});

test.each([
  ['https://a.example', {HTTPS_PROXY: 'proxy.example:3128'}, 'http://proxy.example:3128/'],
  ['https://a.example', {https_proxy: 'http://one.example', HTTPS_PROXY: 'http://two.example'}, 'http://one.example/'],
  ['http://a.example', {HTTPS_PROXY: 'http://p.example'}, undefined],
  ['https://x.a.example', {HTTPS_PROXY: 'p.example', NO_PROXY: 'b.example, a.example'}, undefined],
  ['https://xa.example', {HTTPS_PROXY: 'p.example', NO_PROXY: '.a.example,10.0.0.0/99,'}, 'http://p.example/'],
  ['https://a.example', {HTTPS_PROXY: 'p.example', NO_PROXY: 'a.example:8443'}, 'http://p.example/'],
  ['https://10.1.2.3', {HTTPS_PROXY: 'p.example', no_proxy: '10.0.0.0/8'}, undefined],
  ['https://a.example', {HTTPS_PROXY: 'p.example', NO_PROXY: '*'}, undefined],
  ['http://[::1]:9093', {HTTP_PROXY: 'p.example'}, undefined],
  [
    'https://a.example',
    {HTTPS_PROXY: 'socks5://u:S3cret@p.example'},
    'the variable HTTPS_PROXY has no http or https URL in it',
  ],
])('the proxy for %s with %j is %s', (address, variables, expected) => {
  const proxy = proxyFor(new URL(address), variables);
  expect(proxy.ok ? proxy.value?.url.href : proxy.problem.message).toBe(expected);
});

test('an http address is reached through its proxy, and a proxy that refuses does not end the attempts', async () => {
  const [webhook, proxy] = await Promise.all([openWebhook(), openProxy()]);
  expect(await send(webhookAt(webhook.url), alertOf(draft, 'orders', 0), {http_proxy: proxy.url})).toBeUndefined();
  expect([proxy.asked, webhook.got.length]).toEqual([[webhook.url], 1]);
  const variables = {HTTPS_PROXY: proxy.url.replace('S3cret', 'wrong')};
  expect(await call({url: new URL(webhook.url.replace('http', 'https')), body: '{}', variables})).toEqual({
    why: 'cannot be reached through the proxy of HTTPS_PROXY: the proxy answered with status 407',
  });
});

test.each([
  ['says nothing', ''],
  ['opens a tunnel to a silent server', 'HTTP/1.1 200 OK\r\n\r\n'],
  ['refuses', 'HTTP/1.1 403 No\r\n\r\n'],
])('the connection to a proxy that %s is closed when the attempt ends', async (_title, answer) => {
  const [asked, closed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const proxy = createTcpServer(socket => {
    socket.on('error', () => undefined).on('close', () => closed.resolve());
    socket.once('data', () =>
      socket.write(answer, () =>
        answer.includes('200') ? socket.once('data', () => asked.resolve()) : asked.resolve(),
      ),
    );
  });
  const variables = {HTTPS_PROXY: `127.0.0.1:${await portOf(proxy)}`};
  vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']});
  onTestFinished(() => void vi.useRealTimers());
  const called = call({url: new URL('https://127.0.0.1:1'), body: '{}', variables});
  await asked.promise;
  vi.advanceTimersByTime(connectMs);
  expect(await called).toEqual({why: expect.stringContaining('cannot be reached through the proxy of HTTPS_PROXY')});
  await closed.promise;
});

test('a permanent error is tried 13 times in the first hour, and then every 15 minutes', () => {
  let [retry, ms, tries]: [DeliveryRetry | undefined, number, number] = [undefined, 0, 0];
  for (; ms < 3_600_000; tries += 1) {
    retry = retryAfter({why: '550', isPermanent: true}, 'email', retry);
    ms += retry?.pauseMs ?? Number.POSITIVE_INFINITY;
  }
  expect([tries, retry?.pauseMs]).toEqual([13, 900_000]);
});

test.each([false, true])(
  'an alert that is withheld when the connection stands does not arrive, proxy: %s',
  async hasProxy => {
    const [webhook, proxy] = await Promise.all([openWebhook(), openProxy()]);
    const variables = hasProxy ? {http_proxy: proxy.url} : {};
    const sendIf = (title: string, maySend: boolean) =>
      send(webhookAt(webhook.url), alertOf({...draft, title}, 'orders', 0), variables, undefined, () => maySend);
    expect([await sendIf('stale', false), await sendIf('fresh', true)]).toEqual([
      {why: expect.stringContaining(withheld.why)},
      undefined,
    ]);
    expect([titles(webhook.got), webhook.requests.length]).toEqual([['fresh'], 1]);
  },
);
