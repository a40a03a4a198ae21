import {spawn} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {diceOf} from '../dice.ts';
import {labOfShape} from '../lab/shared-lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {temporaryFolder} from '../robot/driver/console-program.ts';
import {openWebhook} from '../serve/receivers.ts';
import {startServe} from '../serve/run-serve.ts';
import {shopLab} from './invented/shop-lab.ts';
import {inventMix, startApplication, startProgram} from './invented/workload.ts';

const minuteMs = 60_000;

describe('beside an application that stays well', () => {
  const shop = shopLab(labOfShape('three'));

  function start(seed: number) {
    const mix = inventMix(diceOf(seed));
    const application = startApplication(shop().pooled, mix);
    const {said, end} = shop().watch();
    onTestFinished(async () => {
      end();
      await application.stop();
    });
    /** Waits until pgaf has printed its status for so many minutes. */
    const watchedFor = (minutes: number) =>
      waitUntil(`pgaf has watched for ${minutes} min`, 2 * minutes * minuteMs, () => {
        return Date.parse(said.at(-1)?.takenAt ?? '') - Date.parse(said[0]?.takenAt ?? '') >= minutes * minuteMs;
      });
    return {mix, application, said, watchedFor};
  }

  test('30 minutes with a batch job, and then with three times the load, raise no alarm', {
    timeout: 70 * minuteMs,
  }, async () => {
    const {mix, application, said, watchedFor} = start(1);
    const batch = (chunk: string) =>
      startProgram(shop().direct, 'nightly', 1, client =>
        client.query(`begin; update payments set total = 0 where customer between 100000 and 100200; ${chunk}; commit`),
      );
    await watchedFor(3);
    const stopChunks = await batch('select count(*), pg_sleep(0.5) from orders');
    await watchedFor(14);
    await stopChunks();
    const stopLong = await batch('select pg_sleep(40)');
    await watchedFor(26);
    for (const [transaction, perSecond] of mix) mix.set(transaction, 3 * perSecond);
    await watchedFor(30);
    await stopLong();
    expect(application.errors).toEqual([]);
    const alarms = said.flatMap(({findings, takenAt}) =>
      findings.filter(({severity}) => severity !== 'info').map(({title}) => `${takenAt} ${title}`),
    );
    expect(alarms).toEqual([]);
    expect(said.at(-1)?.verdict).toMatchObject({
      level: 'healthy',
      writeSeconds: expect.any(Number),
      usualWriteSeconds: expect.any(Number),
    });
  });

  test('with eight busy loops, no message says that something is down, and no advice changes the cluster', {
    timeout: 30 * minuteMs,
  }, async () => {
    const {application, said, watchedFor} = start(2);
    const [home, receiver] = [temporaryFolder(), await openWebhook()];
    const file = join(shop().lab.directory, 'served.yaml');
    writeFileSync(file, `${readFileSync(shop().routed.file, 'utf8')}notify: [{webhook: "${receiver.url}"}]\n`);
    const serve = startServe(home, file, '--listen', 'off');
    await serve.says(/healthy/i);
    await watchedFor(0.5);
    const loops = Array.from({length: 8}, () =>
      spawn('sh', ['-c', 'while kill -0 $PPID; do :; done'], {stdio: 'ignore'}),
    );
    onTestFinished(() => void loops.map(loop => loop.kill('SIGKILL')));
    await watchedFor(10.5);
    console.log(
      [
        ...new Set(said.map(({verdict}) => `${verdict.level} ${verdict.summary.replaceAll(/\d+/g, 'N')}`)),
        ...receiver.got.map(({title}) => `message: ${title}`),
      ].join('\n'),
    );
    expect(application.errors).toEqual([]);
    expect(
      receiver.got.filter(
        ({urgency, title}) => urgency === 'urgent' || /down|stopped|gone:|hangs|does not answer/.test(title),
      ),
    ).toEqual([]);
    const advice = said.flatMap(({findings}) =>
      findings.filter(({severity}) => severity !== 'info').map(({title, remedy}) => `${title}: ${remedy}`),
    );
    expect([
      ...new Set(
        advice.filter(line =>
          /:(?:switchover|restart|container|drop|reclone|terminate|cancel)|docker (?:restart|start|exec)/.test(line),
        ),
      ),
    ]).toEqual([]);
  });
});
