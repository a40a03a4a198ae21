import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {text} from 'node:stream/consumers';
import {getCACertificates, setDefaultCACertificates} from 'node:tls';
import {SMTPServer, type SMTPServerOptions} from 'smtp-server';
import {describe, expect, onTestFinished, test} from 'vitest';
import * as z from 'zod';
import type {ChatService} from '../../source/config/services.ts';
import {alertOf} from '../../source/serve/alerts/alert.ts';
import {requestFor} from '../../source/serve/alerts/delivery/formats.ts';
import {signed} from '../../source/serve/alerts/delivery/outbox.ts';
import {send} from '../../source/serve/alerts/delivery/send.ts';
import {withheld} from '../../source/serve/alerts/delivery/transport.ts';
import {privateCertificate} from './private-network.ts';
import {openReceiver, openWebhook} from './receivers.ts';

const lines = [
  '``` @everyone <users/all> <!channel> [pay](https://pay.example)',
  ...Array(4).fill('long '.repeat(130)),
];
const draft = {thread: 'x', kind: 'begin', urgency: 'urgent', isOpen: true, title: 'pg_node1 is down', lines} as const;
const message = alertOf(draft, 'orders', 0);
const sendTo = (kind: ChatService, ADDRESS: string, maySend?: () => boolean) =>
  send({kind, address: {environment: 'ADDRESS'}}, message, {ADDRESS}, undefined, maySend);

const oneCodeBlock = z.string().refine(value => value.split('```').length === 3);
const richText = z.object({
  type: z.literal('RichTextBlock'),
  inlines: z.array(z.object({type: z.literal('TextRun'), text: z.string().min(1)})),
});
const card = z.object({
  contentType: z.literal('application/vnd.microsoft.card.adaptive'),
  content: z.object({type: z.literal('AdaptiveCard'), version: z.string(), body: z.array(richText)}),
});
const teams = z.object({type: z.literal('message'), attachments: z.tuple([card])});
const discord = z.object({content: oneCodeBlock.max(2000), allowed_mentions: z.object({parse: z.tuple([])})});
const onlyText = z.strictObject({text: oneCodeBlock});
const telegram = z.object({chat_id: z.literal('-7'), text: z.string().max(4096), parse_mode: z.never().optional()});

test.each<[ChatService, z.ZodType, string, string]>([
  ['discord', discord, '/api/webhooks/1/a', '/api/webhooks/1/a?wait=true'],
  ['teams', teams, '/invoke?sp=%2Frun&sig=a', '/invoke?sp=%2Frun&sig=a'],
  ['googleChat', onlyText, '/messages?token=a%3D', '/messages?token=a%3D'],
  ['mattermost', onlyText, '/hooks/a', '/hooks/a'],
  ['telegram', telegram, '/bot1:a/sendMessage?chat_id=-7', '/bot1:a/sendMessage'],
])('%s gets its format, without a mention or a link', async (kind, format, pasted, called) => {
  const {origin, got} = await openReceiver(format, called, 200);
  expect(await sendTo(kind, `${origin}${pasted}`)).toBeUndefined();
  expect(JSON.stringify(got)).toContain('orders: pg_node1 is down');
  expect(JSON.stringify(got)).not.toMatch(/@everyone|<users|<!channel|https:\/\//);
});

test.each<[string, z.ZodType]>([
  ['https://discord.com/api/webhooks/1/a', discord],
  ['https://chat.googleapis.com/v1/spaces/a/messages', onlyText],
  ['https://prod-1.westus.logic.azure.com:443/workflows/a', teams.extend({urgency: z.literal('urgent')})],
  ['https://discord.com.example/hook', z.object({urgency: z.literal('urgent')})],
])('a `webhook` at %s gets a format that is accepted there', (address, format) => {
  expect(format.safeParse(requestFor('webhook', new URL(address), message).body).error).toBeUndefined();
});

test.each([
  ['{"ok": false, "description": "chat not found"}', ': chat not found'],
  ['{"error": {"code": 404, "message": "no such space"}}', ': no such space'],
  ['Cannot POST /hook/S3cret', ': Cannot POST /hook/***'],
  ['<html>Not found</html>', ''],
])('the refusal %s is shown without the secret', async (answer, reason) => {
  const webhook = await openWebhook();
  webhook.behave((_body, response) => {
    response.writeHead(404).end(answer);
    return 'hanging';
  });
  const failure = await sendTo('webhook', webhook.url);
  expect(failure?.why).toBe(`webhook (the variable ADDRESS) answered with status 404${reason}`);
});

describe('e-mail', () => {
  async function openServer(options: SMTPServerOptions = {}, isTrusted = true) {
    const {key, cert, authority} = privateCertificate();
    const trusted = getCACertificates();
    if (isTrusted) setDefaultCACertificates([readFileSync(authority)]);
    const got: {to: string[]; mail: string}[] = [];
    const passwords: unknown[] = [];
    const server = new SMTPServer({
      key,
      cert,
      disableReverseLookup: true,
      onAuth({username: user, password}, _session, done) {
        passwords.push(password);
        done(password === 'S3cret/1' ? null : new Error(`${password} is wrong`), {user});
      },
      onData(stream, {envelope}, done) {
        void text(stream).then(mail => {
          got.push({to: envelope.rcptTo.map(({address}) => address), mail});
          done();
        });
      },
      ...options,
    }).on('error', () => undefined);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => {
      setDefaultCACertificates(trusted);
      server.close();
    });
    const {port} = z.object({port: z.number()}).parse(server.server.address());
    const scheme = options.secure ? 'smtps' : 'smtp';
    const sendWith = (password: string, maySend?: () => boolean) =>
      sendTo(
        'email',
        `${scheme}://db@example.com:${password}@127.0.0.1:${port}?to=on+call@example.com,%22Ops,+night%22+%3Cb@example.com%3E`,
        maySend,
      );
    return {got, passwords, sendWith};
  }

  test.each([false, true])('arrives after a login, with TLS from the start: %s', async secure => {
    const {got, sendWith} = await openServer({secure});
    expect(await sendWith('S3cret%2F1')).toBeUndefined();
    expect(got.map(({to}) => to)).toEqual([['on+call@example.com', 'b@example.com']]);
    expect(got[0]?.mail).toMatch(/^From: pgaf <db@example.com>[\s\S]*^Subject: orders: pg_node1 is down/m);
  });

  test('can be withheld when the server is reached', async () => {
    const {got, sendWith} = await openServer();
    expect([await sendWith('S3cret%2F1', () => false), got.length]).toEqual([
      {why: expect.stringContaining(withheld.why)},
      0,
    ]);
    expect([await sendWith('S3cret%2F1', () => true), got.length]).toEqual([undefined, 1]);
  });

  test("a refusal has the server's reason, and not the password", async () => {
    const {sendWith} = await openServer();
    expect(await sendWith('S3cret2')).toMatchObject({
      why: expect.stringContaining('535 *** is wrong'),
      isPermanent: true,
    });
  });

  test('a percent sign that encodes nothing stays in the password', async () => {
    const {passwords, sendWith} = await openServer();
    await sendWith('Sale50%aff');
    expect(passwords).toEqual(['Sale50%aff']);
  });

  test.each([
    ['without TLS', {disabledCommands: ['STARTTLS'], allowInsecureAuth: true}, true],
    ['with an unknown certificate', {}, false],
  ])('a server %s gets no password', async (_name, options, isTrusted) => {
    const {passwords, sendWith} = await openServer(options, isTrusted);
    expect(await sendWith('S3cret%2F1')).toBeDefined();
    expect(passwords).toEqual([]);
  });
});

test.each(['slack', 'discord', 'telegram'] as const)('a shortened alert to %s keeps the ssh command', kind => {
  const command = 'ssh -t ops@vm2 .local/bin/pgaf';
  const long = signed(message, {host: 'vm2', command}, undefined);
  expect(JSON.stringify(requestFor(kind, new URL('https://chat.example'), long).body)).toContain(command);
});
