import {randomBytes} from 'node:crypto';
import {expect, onTestFinished, test} from 'vitest';
import {openBootstrap} from '../../../source/console/bootstrap/bootstrap-run.ts';
import {scenarioNamed} from '../../../source/simulator/scenarios/scenarios.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {collect} from '../../../source/watch/collect.ts';
import {startEmbedded} from '../../simulator/embedded/start-embedded.ts';
import {bootstrapProgram} from './bootstrap-program.ts';

const image = 'citusdata/pg_auto_failover:15';

/** The page that the key B shows for the simulated cluster of a scenario. */
async function pageOf(name: string) {
  const scenario = scenarioNamed(name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  const thread = await startEmbedded({scenario});
  onTestFinished(() => thread.close());
  const collector = collect(thread.configuration, {
    ...{now: Date.now, random: Math.random},
    ...{ask: askNobody, readOnly: false},
  });
  onTestFinished(() => collector.close());
  const surroundings = {...collector, now: Date.now, lock: () => collector.lock('ann')};
  const {program} = bootstrapProgram(randomBytes, async each => (each.endsWith(':here') ? 'amd64' : undefined));
  return async (of: string) => {
    const {signal} = new AbortController();
    const opened = await openBootstrap({...thread.configuration, image: of}, surroundings, signal, program);
    return opened.ok ? opened.value.page.details.join('\n') : opened.problem.message;
  };
}

test('B changes nothing in a cluster that pgaf did not create', async () => {
  const linesWith = await pageOf('healthy');
  expect(await linesWith(image)).toMatch(/pgaf did not create .*pg_node1 on vm1.*: B changes nothing here/);
});

test('the plan says whether the hosts have the image, can pull it, or get it from this machine', async () => {
  const linesWith = await pageOf('bare');
  expect(await linesWith(image)).toMatch(/✔ +✔ +✔ +the image citusdata\/pg_auto_failover:15 is there/);
  expect(await linesWith('citusdata/pg_auto_failover:nope')).toMatch(
    /no host has the image \S+, and it cannot be pulled: no such manifest: docker\.io\/citusdata\/pg_auto_failover:nope\n +the cluster gets pgaf's own image[^$]*vm1: build pgaf-postgres:15/,
  );
  expect(await linesWith('citusdata/pg_auto_failover:16')).toMatch(
    /correct `image`.* or write `image: pgaf-postgres:15`/,
  );
  expect(await linesWith('citusdata/pg_auto_failover:here')).toMatch(
    /vm1: copy citusdata\/pg_auto_failover:here from this machine/,
  );
});
