import {expect, test} from 'vitest';
import {says, settledStates} from '../bootstrap/bare-lab.ts';
import {ended} from '../commands/run-pgaf.ts';
import {waitUntil} from '../lab/wait.ts';
import {patience, recoveryLab} from './recovery-lab.ts';

const {cluster, writers, status, type, commitOn, besideMonitor, expectWhole} = recoveryLab();

const loudAlerts = (since: number) =>
  cluster().phone.got.filter(({urgency, arrivedAt}) => arrivedAt > since && urgency !== 'quiet');

/** Until its next boot, sudo on a machine runs this script instead. */
function replaceSudo(host: string, script: string) {
  return cluster().onHost(
    host,
    'mount -t tmpfs tmpfs /usr/local/bin && printf "#!/bin/sh\\n%s\\n" "$1" >/usr/local/bin/sudo && chmod 755 /usr/local/bin/sudo',
    script,
  );
}

/** Like systemd, it stops Docker first. */
async function shutDown(host: string): Promise<void> {
  await cluster().lab.exec(host, ['sh', '-c', 'pkill -x dockerd; while pgrep -x pg_autoctl; do sleep 0.2; done'], {
    timeout: 300_000,
  });
  await cluster().lab.fault('poweroff', host);
}

test(
  'a rolling reboot under writers loses no row, switches over once, and sends only quiet alerts',
  async () => {
    const {lab, start, onHost, phone} = cluster();
    const [byHand = '', ...others] = lab.hosts().map(({name}) => name);
    await replaceSudo(byHand, 'exit 1');
    for (const host of others) await replaceSudo(host, '[ "$*" = "-n reboot" ] && touch /usr/local/bin/asked');
    await onHost(byHand, 'touch /run/reboot-required');
    expect((await status()).findings).toContainEqual(
      expect.objectContaining({title: expect.stringContaining(`${byHand} needs a reboot`)}),
    );
    const since = Date.now();
    const program = start('rolling-restart', '--reboot', '--yes');
    const reboot = async (host: string, asked: Promise<unknown>) => {
      await asked;
      await shutDown(host);
      // The VM stays off for longer than an alert would wait.
      await commitOn(() => true, Date.now() + 20_000);
      await lab.fault('poweron', host);
    };
    const [{stderr}] = await Promise.all([
      ended(program).then(result => (result.exitCode === 0 ? result : Promise.reject(new Error(result.stderr)))),
      reboot(byHand, says(program, `type on ${byHand}: sudo reboot`)),
      ...others.map(host =>
        reboot(
          host,
          says(program, `waiting for ${host} to reboot`).then(async () =>
            expect(await onHost(host, 'ls /usr/local/bin/asked')).toBeDefined(),
          ),
        ),
      ),
    ]);
    console.log(stderr);
    const endedAt = Date.now();
    await waitUntil('the alert after the work', 300_000, () => phone.got.some(({arrivedAt}) => arrivedAt > endedAt));
    await expectWhole();
    expect([new Set(writers().commits.map(({reign}) => reign)).size, loudAlerts(since)]).toEqual([2, []]);
    expect(
      (await status()).findings.filter(({code}: {code: string}) => ['R54', 'R55', 'unsteady'].includes(code)),
    ).toEqual([]);
  },
  patience,
);

test(
  "status, apply and the watchers know of a planned outage of the monitor's VM",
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
