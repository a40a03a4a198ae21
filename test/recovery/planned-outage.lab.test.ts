import {expect, test} from 'vitest';
import {settledStates} from '../bootstrap/bare-lab.ts';
import {patience, recoveryLab} from './recovery-lab.ts';

const {cluster, status, type, commitOn, besideMonitor, expectWhole} = recoveryLab();

const loudAlerts = (since: number) =>
  cluster().phone.got.filter(({urgency, arrivedAt}) => arrivedAt > since && urgency !== 'quiet');

/** Like systemd, it stops Docker first. */
async function shutDown(host: string): Promise<void> {
  await cluster().lab.exec(host, ['sh', '-c', 'pkill -x dockerd; while pgrep -x pg_autoctl; do sleep 0.2; done'], {
    timeout: 300_000,
  });
  await cluster().lab.fault('poweroff', host);
}

test(
  "status, apply and the watchers know of a planned outage while the monitor's VM is off",
  async () => {
    const {lab, pgaf} = cluster();
    const {host} = besideMonitor();
    const since = Date.now();
    await type('outage', 'begin', host, '--yes');
    expect(await pgaf('apply', '--yes')).toMatchObject({
      exitCode: 4,
      stderr: expect.stringMatching(/planned\s+outage,\s+begun\s+by\s+\S+@/),
    });
    await shutDown(host);
    await commitOn(() => true, Date.now() + 70_000);
    const {findings} = await status();
    expect(findings.filter(({severity}: {severity: string}) => severity !== 'info')).toMatchObject([{code: 'R54'}]);
    await lab.fault('poweron', host);
    await settledStates(lab);
    await type('outage', 'end', host, '--yes');
    await expectWhole();
    expect(loudAlerts(since)).toEqual([]);
  },
  patience,
);
