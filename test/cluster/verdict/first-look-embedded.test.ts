import {expect, test} from 'vitest';
import {assess} from '../../../source/cluster/assess.ts';
import {writeKeys} from '../../../source/config/demo-folder.ts';
import {demoConfiguration} from '../../../source/simulator/embedded/demo-configuration.ts';
import {serveCluster} from '../../../source/simulator/embedded/serve-cluster.ts';
import {askNobody} from '../../../source/ssh/ask.ts';
import {collect} from '../../../source/watch/collect.ts';
import {settledWorld} from '../../simulator/settled-world.ts';
import {closeAfterTest} from '../../ssh/hosts.ts';

test('while pgaf connects to a healthy cluster, it never calls it degraded', async () => {
  const served = closeAfterTest(await serveCluster(settledWorld()));
  const keys = writeKeys(served.userKey, served.hosts);
  closeAfterTest({close: () => Promise.resolve(keys.forget())});
  const environment = {now: Date.now, random: Math.random, ask: askNobody, readOnly: true};
  const collector = closeAfterTest(collect(demoConfiguration(served.hosts, keys), environment));
  const said: string[] = [];
  const look = () => {
    const {level, summary} = assess(collector.snapshot(), Date.now()).verdict;
    const words = `${level}: ${summary}`;
    if (said.at(-1) !== words) said.push(words);
  };
  look();
  collector.subscribe(look);
  await collector.settled(60_000);
  look();
  expect(said.at(-1)).toMatch(/^healthy: pg_node1 accepts writes/);
  expect(said.filter(words => !/^(unknown|healthy): /.test(words))).toEqual([]);
});
