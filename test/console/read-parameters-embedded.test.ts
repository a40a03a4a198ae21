import {expect, onTestFinished, test, vi} from 'vitest';
import {problemOf} from '../../source/cluster/sample.ts';
import {readParameters} from '../../source/console/parameters/read-parameters.ts';
import {scenarioNamed} from '../../source/simulator/scenarios/scenarios.ts';
import {askNobody} from '../../source/ssh/ask.ts';
import {collect} from '../../source/watch/collect.ts';
import {currentSituation} from '../../source/watch/situation.ts';
import {startEmbedded} from '../simulator/embedded/start-embedded.ts';

test('readParameters with patience has the values of nodes whose psql restarts after a late answer', async () => {
  const thread = await startEmbedded({scenario: scenarioNamed('healthy') ?? expect.unreachable(), speed: 1});
  onTestFinished(() => thread.close());
  const cluster = thread.configuration;
  const collector = collect(cluster, {now: Date.now, random: Math.random, ask: askNobody, readOnly: false});
  onTestFinished(() => collector.close());
  await collector.identified(60_000);
  const {assessment} = currentSituation(cluster, collector)();
  const hang = (word: string) =>
    Promise.all(assessment.nodes.map(({name}) => thread.ask({ask: 'command', line: `hang ${name}${word}`})));
  const problems = () => collector.snapshot().hosts.map(({postgres}) => problemOf(postgres)?.kind);
  await hang('');
  await vi.waitFor(() => expect(problems()).toEqual(['timeout', 'timeout', 'timeout']), {timeout: 60_000});
  expect(await readParameters(collector, assessment, {})).toEqual([]);
  const patient = readParameters(collector, assessment, {}, 60_000);
  await hang(' off');
  expect(await patient).toHaveLength(3);
});
