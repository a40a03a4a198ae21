import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as delay} from 'node:timers/promises';
import {expect, onTestFinished, vi} from 'vitest';
import {ended, startPgafAt} from '../commands/run-pgaf.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {openAlerts, openHeartbeat, openNtfy, openPagerDuty, openSlack, openWebhook, routingKey} from './receivers.ts';
import {startServe} from './run-serve.ts';

/** A healthy cluster whose primary is pg_node1. `config` gets the receivers. */
type Cluster = {config: string; power(state: 'off' | 'on', host: string): Promise<void> | void};

const downMs = 120_000;

/**
 * A night with a switchover and a power cut. One receiver is down for the first two minutes of the power cut, and pgaf is killed in the middle of it.
 * Returns the seconds without writes that the messages name.
 */
export async function liveThroughNight({config, power}: Cluster): Promise<{withoutWrites: number}> {
  const home = temporaryFolder();
  const [slack, ntfy, pagerduty, webhook, late, heartbeat] = await Promise.all([
    ...([openSlack(), openNtfy(), openPagerDuty(), openWebhook(), openWebhook(), openHeartbeat()] as const),
  ]);
  const secret = (name: string, value: string) => {
    writeFileSync(join(home, name), value);
    return {file: join(home, name)};
  };
  const notify = [
    {slack: secret('slack', slack.url)},
    {ntfy: secret('ntfy', ntfy.url)},
    {pagerduty: secret('pagerduty', routingKey), url: pagerduty.url},
    {webhook: secret('webhook', webhook.url)},
    {webhook: secret('late', late.url)},
  ];
  const text = readFileSync(config, 'utf8');
  writeFileSync(config, `${text}\nnotify: ${JSON.stringify(notify)}\nheartbeat: ${heartbeat.url}\n`);
  onTestFinished(() => writeFileSync(config, text));
  const pgaf = (...argv: string[]) => ended(startPgafAt(home, ...argv, '--config', config));
  const kinds = () => webhook.got.filter(({thread}) => !thread.includes('/receiver-')).map(({kind}) => kind);
  const all = (count: number) =>
    vi.waitFor(
      () => {
        expect(kinds().length).toBeGreaterThanOrEqual(count);
        expect([slack.got.length, ntfy.got.length]).toEqual([webhook.got.length, webhook.got.length]);
      },
      {timeout: 400_000, interval: 10},
    );

  const first = startServe(home, config);
  await first.says(': healthy: ');
  await heartbeat.has(1);
  expect(await pgaf('switchover', '--to', 'pg_node2', '--yes')).toMatchObject({exitCode: 0});
  await Promise.all([all(1), late.has(1)]);
  expect(webhook.got, first.output()).toMatchObject([
    {urgency: 'quiet', title: expect.stringContaining('planned action by ')},
  ]);

  late.behave('down');
  const cutAt = Date.now();
  await power('off', 'vm2');
  await Promise.all([all(2), pagerduty.has(1)]);
  // A kill after a receiver's answer, but before that is stored, would repeat the message. This gap cannot be closed.
  const stateFile = join(home, '.local/state/pgaf/serve', `${webhook.got[0]?.cluster}.json`);
  const stored = () => JSON.parse(readFileSync(stateFile, 'utf8')).outbox.at(-1).deliveredTo;
  await vi.waitFor(() => expect(stored()).toHaveLength(4), {timeout: 60_000});
  await first.stop('SIGKILL');
  const second = startServe(home, config);
  await second.says(/: (changing|down): /);

  await all(3);
  await second.says('alert (warning): alerts do not reach webhook');
  await delay(Math.max(0, cutAt + downMs - Date.now()));
  late.behave('up');
  await late.has(2);
  await power('on', 'vm2');
  await Promise.all([all(4), late.has(3)]);
  await vi.waitFor(() => expect(openAlerts(pagerduty.got), second.output()).toEqual([]), {timeout: 60_000});
  expect(await second.stop()).toMatchObject({exitCode: 0, stderr: ''});

  const log = `${first.output()}${second.output()}`;
  console.log(`${log}\n${slack.got.map(each => each.text).join('\n\n')}\n\n${late.got[1]?.text}`);
  expect(kinds()).toEqual(['planned', 'begin', 'better', 'end']);
  expect(webhook.got[1]).toMatchObject({urgency: 'urgent', text: expect.stringMatching(/Cause: .*\nWhat to do: /)});
  expect(ntfy.got.map(({title}) => title)).toEqual(webhook.got.map(({title}) => title));
  expect(slack.got).toHaveLength(6);
  expect(late.got.map(({kind}) => kind)).toEqual(['planned', 'better', 'end']);
  expect(late.got[1]?.text).toMatch(/^This alert is .* late\. The cluster is now DEGRADED: /);
  const report = (await pgaf('report')).stdout;
  expect(report).toMatch(/could not write for [\d.]+ s/);
  expect(log + report).not.toContain('S3cret');
  return {withoutWrites: webhook.got.find(({kind}) => kind === 'end')?.secondsWithoutWrites ?? Number.NaN};
}
