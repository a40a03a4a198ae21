import {existsSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {assert, expect, test} from 'vitest';
import {loadConfiguredCluster} from '../../../source/config/load-cluster.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {collect} from '../../../source/watch/collect.ts';
import {closeAfterTest} from '../../ssh/hosts.ts';
import {clusterWithFile} from '../cluster-with-file.ts';
import {ended, startPgafAt} from '../run-pgaf.ts';

async function stage(cluster: Readonly<Record<string, unknown>> = {}) {
  const scenario = scenarioNamed('bare');
  assert(scenario !== undefined);
  const {config, folder} = await clusterWithFile({scenario, speed: 10}, cluster);
  const pgaf = (...argv: string[]) => ended(startPgafAt(folder, ...argv, '--config', config));
  return {
    config,
    pgaf,
    bootstrap: (...argv: string[]) => pgaf('bootstrap', ...argv),
    audit(): readonly object[] {
      const file = join(folder, '.local/state/pgaf/audit-demo.jsonl');
      if (!existsSync(file)) return [];
      const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
      return lines.map(line => JSON.parse(line));
    },
  };
}

/** Imitates another console that runs an action on the cluster. */
async function act(config: string): Promise<void> {
  const cluster = await loadConfiguredCluster({config});
  if (!cluster.ok) throw new Error(cluster.problem.message);
  const other = closeAfterTest(
    collect(cluster.value, {now: Date.now, random: Math.random, ask: askNobody, readOnly: false}),
  );
  await other.settled(20_000);
  expect((await other.lock('ann@bastion')).kind).toBe('held');
}

test('a change is refused while another console acts, and begins with --force; the audit log has both', async () => {
  const {config, pgaf, bootstrap, audit} = await stage({bootstrap: {database: {name: 'shop', user: 'shop'}}});
  expect(await bootstrap('--yes')).toMatchObject({exitCode: 0});
  await act(config);
  const {exitCode, stderr} = await pgaf('change-application-password', 'new', '--yes');
  const reason =
    /another console is acting on this formation: ann@bastion from 127\.0\.0\.1, for \d+ s; nothing was changed/;
  expect(stderr).toMatch(reason);
  expect(exitCode).toBe(4);
  await pgaf('change-application-password', 'new', '--yes', '--force');
  expect(audit().slice(2)).toMatchObject([
    {event: 'refused', title: 'New password of the application', message: expect.stringMatching(reason)},
    {event: 'begin', forced: true},
    {event: 'end', outcome: 'done'},
  ]);
});

test('a bootstrap that a check refuses is in the audit log, and a mere --plan is not', async () => {
  const {bootstrap, audit} = await stage({image: 'citusdata/pg_auto_failover:16'});
  expect(await bootstrap('--plan')).toMatchObject({exitCode: 4});
  expect(audit()).toEqual([]);
  expect(await bootstrap('--yes')).toMatchObject({exitCode: 4});
  const message = expect.stringMatching(
    /^vm1.*: no host has the image .*, and it cannot be pulled: .*; nothing was changed$/,
  );
  expect(audit()).toMatchObject([{event: 'refused', outcome: 'refused', message, options: []}]);
});

test('a bootstrap that read-only mode refuses is in the audit log', async () => {
  const {bootstrap, audit} = await stage();
  expect(await bootstrap('--yes', '--read-only')).toMatchObject({exitCode: 4});
  expect(audit()).toMatchObject([{event: 'refused', message: expect.stringContaining('read-only mode')}]);
});
