import {spawn} from 'node:child_process';
import {appendFileSync, closeSync, openSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as delay} from 'node:timers/promises';
import {pathToFileURL} from 'node:url';
import {expect, onTestFinished, test, vi} from 'vitest';
import {writeAccess} from '../../source/commands/demo/demo-access.ts';
import {scenarioNamed} from '../../source/simulator/scenarios/scenarios.ts';
import {ended, runPgaf} from '../commands/run-pgaf.ts';
import {consoleProgram, openConsole, temporaryFolder} from '../robot/driver/console-program.ts';
import {startEmbedded} from '../simulator/embedded/start-embedded.ts';
import {manyClusters} from '../simulator/many-clusters.ts';
import {addressOf} from './metrics/served-address.ts';
import {openPrivateReceiver, openProxy} from './private-network.ts';
import {openAlerts, openPagerDuty, openWebhook, routingKey} from './receivers.ts';
import {startServe} from './run-serve.ts';

const patience = {timeout: 200_000};

test('serve with a full output reports an outage through a proxy, and reports the receiver that refuses it', async () => {
  const home = temporaryFolder();
  const [{config, play}, receiver, proxy, refusing] = await Promise.all([
    manyClusters(1),
    openPrivateReceiver(),
    openProxy(),
    openWebhook(),
  ]);
  refusing.behave(400);
  appendFileSync(config, `notify: [{webhook: "${refusing.url}"}, {webhook: "${receiver.url}"}]\n`);
  const full = openSync('/dev/full', 'w');
  const child = spawn(consoleProgram.node, [consoleProgram.bundle, 'serve', '--config', config, '--listen', 'off'], {
    env: {PATH: process.env.PATH, HOME: home, HTTPS_PROXY: proxy.url, NODE_EXTRA_CA_CERTS: receiver.authority},
    stdio: ['ignore', full, 'pipe'],
  });
  closeSync(full);
  onTestFinished(() => void child.kill('SIGKILL'));
  const end = ended(child);
  await vi.waitFor(
    () => expect(readFileSync(join(home, '.local/state/pgaf/serve/c01.json'), 'utf8')).toContain('"well"'),
    patience,
  );
  play('1:poweroff vm1');
  await vi.waitFor(() => expect(receiver.got.join()).toMatch(/"urgent".*alerts do not reach webhook/s), patience);
  expect(proxy.asked.length).toBeGreaterThanOrEqual(2);
  child.kill('SIGTERM');
  expect(await end).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/^pgaf: .*monitoring continues: ENOSPC.*\n$/),
  });
});

test('a receiver that takes 11 s gets an alert once', async () => {
  const [{config}, webhook] = await Promise.all([manyClusters(1), openWebhook()]);
  webhook.behave((_, response) => {
    void delay(11_000).then(() => response.end());
    return 'hanging';
  });
  appendFileSync(config, `notify: [{webhook: "${webhook.url}"}]\n`);
  expect(await runPgaf('serve', '--test', '--config', config)).toMatchObject({exitCode: 0});
  expect(webhook.requests).toHaveLength(1);
});

test('an incident keeps its alert over a rename by reload and by restart, also with a closed pipe', async () => {
  const home = temporaryFolder();
  const [{config, play}, webhook, pagerduty] = await Promise.all([manyClusters(1), openWebhook(), openPagerDuty()]);
  writeFileSync(join(home, 'key'), routingKey);
  appendFileSync(
    config,
    `notify: [{webhook: "${webhook.url}"}, {pagerduty: {file: ${home}/key}, url: "${pagerduty.url}"}]\n`,
  );
  const rename = (from: string, to: string) =>
    writeFileSync(config, readFileSync(config, 'utf8').replace(`name: ${from}`, `name: ${to}`));
  const first = startServe(home, config);
  await first.says('c01: healthy');
  play('1:kill pg_node3');
  await Promise.all([webhook.has(1), pagerduty.has(1)]);
  rename('c01', 'orders');
  first.hangUp();
  await first.says('orders: degraded');
  await first.stop();
  rename('orders', 'shop');
  const second = startServe(home, config);
  await second.says('shop: degraded');
  second.closeOutput();
  // The cluster would have to be well for a minute before the incident ends. A cold stop ends it at once.
  play('1:start pg_node3');
  await vi.waitFor(async () => expect((await runPgaf('status', '--config', config)).exitCode).toBe(0), patience);
  await vi.waitFor(
    async () => expect(await runPgaf('cold', 'stop', '--yes', '--config', config)).toMatchObject({exitCode: 0}),
    patience,
  );
  await vi.waitFor(
    () => expect([openAlerts(pagerduty.got), webhook.got.at(-1)?.isOpen]).toEqual([[], false]),
    patience,
  );
  const incident = webhook.got.filter(({thread}) => thread.includes('incident'));
  expect(incident.filter(({kind}) => kind === 'begin')).toHaveLength(1);
  expect(incident.at(-1)).toMatchObject({kind: 'end', cluster: 'shop', thread: incident[0]?.thread});
  expect(await second.stop()).toMatchObject({exitCode: 0});
});

/** Types commands while `pgaf serve` watches, and expects one quiet message without advice after each. Returns the work that the messages name. */
async function workTold(config: string, ready: string, commands: readonly string[]): Promise<readonly string[]> {
  const webhook = await openWebhook();
  appendFileSync(config, `notify: [{webhook: "${webhook.url}"}]\n`);
  const serve = startServe(temporaryFolder(), config, '--listen', 'off');
  await serve.says(ready);
  for (const [index, command] of commands.entries()) {
    // On a busy machine, a check may refuse the command at first. It has changed nothing then.
    const {exitCode, stderr} = await vi.waitFor(async () => {
      const end = await runPgaf(...command.split(' '), '--yes', '--config', config);
      expect(end.exitCode, end.stderr).not.toBe(4);
      return end;
    }, patience);
    expect(exitCode, stderr).toBe(0);
    await Promise.race([webhook.has(index + 1), serve.ended]);
  }
  expect(await serve.stop(), serve.output()).toMatchObject({exitCode: 0, stderr: ''});
  const loud = webhook.got.filter(({urgency, text}) => urgency !== 'quiet' || text.includes('What to do'));
  expect(loud, serve.output()).toEqual([]);
  return webhook.got.map(
    ({title, text}) => /planned action by \S+?(?:: |\n)(.*)/.exec(`${title}\n${text}`)?.[1] ?? title,
  );
}

test('a cold stop and a cold start are one quiet alert each', async () => {
  const {config} = await manyClusters(1);
  expect(await workTold(config, 'c01: healthy', ['cold stop', 'cold start'])).toEqual(['Cold stop', 'Cold start']);
});

test('a first bootstrap and a teardown are one quiet alert each', async () => {
  const scenario = scenarioNamed('bare');
  if (scenario === undefined) throw new Error('no such scenario');
  const cluster = await startEmbedded({scenario, speed: 3});
  onTestFinished(() => cluster.close());
  const {file} = writeAccess(cluster.folder, cluster.configuration, pathToFileURL(consoleProgram.bundle));
  const told = await workTold(file, 'nothing is created yet', ['bootstrap', 'teardown demo']);
  expect(told).toEqual(['Bootstrap', 'Teardown of demo']);
});

test('an open console follows the receivers: of its own file, and of a serve that has another one', async () => {
  const home = temporaryFolder();
  const [{config}, webhook] = await Promise.all([manyClusters(1), openWebhook()]);
  const text = readFileSync(config, 'utf8');
  const robot = openConsole({
    configuration: config,
    home,
    env: {XDG_STATE_HOME: join(home, '.local/state')},
    columns: 160,
    rows: 50,
  });
  const nobody = 'alerts none';
  await robot.waitFor(nobody);
  appendFileSync(config, `notify: [{webhook: "${webhook.url}"}]\n`);
  await robot.waitUntilGone(nobody);
  writeFileSync(config, text);
  await robot.waitFor(nobody);
  writeFileSync(`${config}.serve`, `${text}notify: [{command: [./missing]}]\n`);
  const serve = startServe(home, `${config}.serve`, '--listen', '0');
  await robot.waitFor('alerts do not reach the command');
  await robot.waitUntilGone(nobody);
  const address = await addressOf(serve);
  const page = async (path: string) => (await fetch(new URL(path, address))).text();
  await vi.waitFor(async () => expect(await page('/metrics')).toContain('code="receiver-fails"'), patience);
  expect(await page('/healthz')).toBe('no receiver accepts the alerts about c01\n');
  await serve.stop();
  await robot.waitFor(nobody);
});
