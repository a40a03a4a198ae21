import {expect} from 'vitest';
import {waitUntil} from '../../lab/wait.ts';
import {expectNoOutage} from '../cast/accounts.ts';
import {overSsh} from '../cast/administration.ts';
import {nextCommit} from '../cast/application.ts';
import {chapter} from '../cast/chapter.ts';
import {attempt, minutes, pgaf, phone, status, theConsole} from '../cast/person.ts';

chapter(
  "in a planned outage of the monitor's VM, nothing starts Docker after systemctl stop docker",
  async ({besideMonitor: vm}) => {
    const since = Date.now();
    await pgaf(`outage begin ${vm.host} --yes`);
    expect(await attempt('apply --yes')).toMatchObject({
      exitCode: 4,
      stderr: expect.stringMatching(/planned\s+outage,\s+begun\s+by\s+\S+@/),
    });
    await overSsh(vm, 'sudo systemctl stop docker');
    await theConsole().waitFor(/outage/);
    // Docker stays stopped for longer than an alert would wait.
    await nextCommit('router', Date.now() + 70_000);
    const {findings} = await status();
    expect(await overSsh(vm, 'systemctl is-active docker.socket docker || true')).toBe('active\ninactive');
    expect(findings.filter(({severity}: {severity: string}) => severity !== 'info')).toMatchObject([{code: 'R54'}]);
    await overSsh(vm, 'sudo systemctl start docker');
    const isBack = async () => (await status()).nodes.every(({health}: {health: string}) => health === 'good');
    await waitUntil('the monitor finds every node healthy', 2 * minutes, isBack);
    await pgaf(`outage end ${vm.host} --yes`);
    await expectNoOutage(since);
    expect(phone.got.filter(({urgency, arrivedAt}) => arrivedAt > since && urgency !== 'quiet')).toEqual([]);
  },
);
