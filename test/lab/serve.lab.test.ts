import {afterAll, expect, onTestFinished, test} from 'vitest';
import {liveThroughNight} from '../serve/night.ts';
import {raiseLab} from './lab.ts';
import {removeLab} from './machines/remove.ts';
import {startApplication} from './truth/application.ts';
import {waitUntil} from './wait.ts';

const name = `serve-${process.pid}`;

afterAll(() => removeLab(name));

test('a switchover is one message, and a power cut is told in full although pgaf is killed and a receiver is down', async () => {
  // This lab has the usual timeouts, so that the outage outlasts a restart of pgaf.
  const lab = await raiseLab({name, owner: process.pid});
  const application = startApplication(lab.name);
  onTestFinished(() => application.end());
  const {acknowledged} = application;
  await waitUntil('rows are written', 180_000, () => acknowledged.length > 20);
  const {toldAfter, withoutWrites} = await liveThroughNight({
    config: lab.configFile,
    power: (state, host) => lab.fault(`power${state}`, host),
  });
  const seen = Math.max(...acknowledged.slice(1).map((at, index) => at - (acknowledged[index] ?? at))) / 1000;
  console.log(`first message after ${toldAfter} s; without writes: ${withoutWrites} s, for the application ${seen} s`);
  expect(Math.abs(withoutWrites - seen)).toBeLessThanOrEqual(6);
}, 1_800_000);
