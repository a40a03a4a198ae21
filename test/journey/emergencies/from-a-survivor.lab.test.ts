import {expect} from 'vitest';
import {pgaf as program} from '../../bootstrap/watchers/first-user.ts';
import {waitUntil} from '../../lab/wait.ts';
import {chapter} from '../cast/chapter.ts';
import {attempt, lab, minutes, output, pgaf, status, typed} from '../cast/person.ts';
import {power, untilSettled} from '../cast/servers.ts';

const plain = (text: string) => text.replaceAll(/\s+/g, ' ');
const commandIn = (text: string, start: string) => new RegExp(`\`(${start} [^\`]+)\``).exec(text)?.[1] ?? 'false';

chapter('a new password does not apply an unrelated edit', async () => {
  await output("sed 's/urgentAfterSeconds: .*/urgentAfterSeconds: 77/' pgaf.yaml >edited.yaml");
  const {exitCode, stdout} = await attempt('change-application-password new --dry-run --config edited.yaml');
  console.log(stdout);
  expect([exitCode, plain(stdout)]).toEqual([4, expect.stringMatching(/edit of urgentAfterSeconds.*pgaf apply/)]);
});

chapter(
  'a survivor recovers and says how to get into the new VM, and the laptop replaces the node',
  async ({standby: survivor, besideMonitor: lost}) => {
    const onSurvivor = (command: string) => output(command, survivor.host);
    await power('off', lost);
    await onSurvivor(`${program} recover --vm-is-off --yes`);
    await power('on', lost);
    await waitUntil('Docker runs', 2 * minutes, async () => (await typed('docker ps', lost.host)).exitCode === 0, 1000);

    const plan = `${program} replace-node ${lost.name} --dry-run 2>&1`;
    async function advice(): Promise<string> {
      const {exitCode, stdout} = await typed(plan, survivor.host);
      console.log(stdout);
      expect(exitCode).toBe(4);
      return plain(stdout);
    }
    try {
      // To the survivor, the VM now looks like an empty one: it has another host key, and lacks the watchers' key.
      const address = lab.hosts().find(({name}) => name === lost.host)?.address;
      await onSurvivor(
        `cd .config/pgaf/clusters/orders && sed -i -E "s|^(${address}) .*|\\1 $(cut -d ' ' -f 1,2 key.pub)|" known_hosts`,
      );
      await output('sed -i /pgaf-watchers/d .ssh/authorized_keys', lost.host);
      await onSurvivor(commandIn(await advice(), 'ssh-keygen -f'));
      // The key is unknown now, as at a new address. ssh stores it before the login fails.
      const unasked = 'ssh -o BatchMode=yes -o StrictHostKeyChecking=accept-new';
      await typed(`${commandIn(await advice(), 'ssh').replace('ssh', unasked)} true`, survivor.host);
      const line = await onSurvivor(commandIn(await advice(), 'grep'));
      await output(`echo '${line}' >>.ssh/authorized_keys`, lost.host);
      expect(plain(await onSurvivor(plan))).toContain(`Create ${lost.container} with a copy`);
    } finally {
      await pgaf(`replace-node ${lost.name} --yes`);
    }

    // This finds the monitor where the laptop's file has it.
    expect((await untilSettled()).besideMonitor).not.toBe(lost);
    expect((await status()).verdict).toMatchObject({writable: true, toleratesFailures: 1});
    expect(await output('grep -c pgaf-watchers .ssh/authorized_keys', lost.host)).toBe('1');
  },
);
