import {expect, test} from 'vitest';
import {personOn} from '../bootstrap/watchers/first-user.ts';
import {primaryOf} from '../lab/clients/witness.ts';
import {waitUntil} from '../lab/wait.ts';
import {loadRouterImage} from '../router/pooled-lab.ts';
import {lostRows, notBack} from '../soak/promises/of-cluster.ts';
import {twoPrimaries} from '../soak/promises/of-history.ts';
import {startWriters} from '../soak/writers.ts';
import {patience, recoveryLab} from './recovery-lab.ts';

const {cluster, writers, besideMonitor} = recoveryLab();
const {typed, output} = personOn(() => cluster().lab);
const pgaf = '.local/bin/pgaf';

const commandIn = (text: string, start: string) => new RegExp(`\`(${start} [^\`]+)\``).exec(text)?.[1] ?? 'false';

test('a survivor replaces a lost VM by an empty one with a new address and a new host key', {
  timeout: patience,
}, async () => {
  const {lab, ask} = cluster();
  const survivor = await primaryOf(lab);
  const lost =
    lab.nodes.find(({host}) => ![survivor.host, besideMonitor().host].includes(host)) ?? expect.unreachable();
  const addressNow = () => lab.hosts().find(({name}) => name === lost.host)?.address;
  const onSurvivor = (command: string) => output(command, survivor.host);
  const oldAddress = addressNow();
  await lab.fault('replace', lost.host);
  await lab.fault('poweron', lost.host);
  await loadRouterImage(lab, [lost.host]);
  const isLongDown = `select reporttime < now() - interval '1 min' from pgautofailover.node where nodename = '${lost.name}'`;
  await waitUntil(
    'the node has been down for a minute',
    120_000,
    async () => (await ask(lab.monitor, isLongDown)) === 't',
    2000,
  );

  async function advice(): Promise<string> {
    const {exitCode, stdout} = await typed(`${pgaf} replace-node ${lost.name} --dry-run 2>&1`, survivor.host);
    console.log(stdout);
    expect(exitCode).toBe(4);
    return stdout.replaceAll(/\s+/g, ' ');
  }
  const file = '.config/pgaf/clusters/shop/pgaf.yaml';
  expect(await advice()).toContain('clusterAddress');
  expect((await typed(`${pgaf} config check`, survivor.host)).stdout).toContain(file);
  await onSurvivor(`sed -i 's/\\b${oldAddress}\\b/${addressNow()}/' ${file}`);
  // ssh stores the host key before the login fails.
  const unasked = 'ssh -o BatchMode=yes -o StrictHostKeyChecking=accept-new';
  await typed(`${commandIn(await advice(), 'ssh').replace('ssh', unasked)} true`, survivor.host);
  await output(`echo '${await onSurvivor(commandIn(await advice(), 'grep'))}' >>.ssh/authorized_keys`, lost.host);
  const result = await onSurvivor(`${pgaf} replace-node ${lost.name} --yes 2>&1`);
  console.log(result);
  expect(result.replaceAll(/\s+/g, ' ')).toContain(`needs ${addressNow()} before a failover`);

  const withNewAddress = startWriters(cluster());
  try {
    const isWhole = (since = Date.now()) =>
      expect.poll(() => notBack(cluster(), withNewAddress, since), {timeout: 300_000, interval: 1000}).toEqual([]);
    await isWhole();
    // Every router finds a primary at the new address, and the other nodes replicate from it.
    await output(`${pgaf} promote ${lost.name} --yes`, lost.host);
    await isWhole();
    expect(await primaryOf(lab)).toEqual(lost);
    const commits = [...writers().commits, ...withNewAddress.commits];
    await expect
      .poll(() =>
        lostRows(
          cluster(),
          commits.map(({id}) => id),
        ),
      )
      .toEqual([]);
    expect(twoPrimaries(commits)).toEqual([]);
  } finally {
    withNewAddress.stop();
  }
  expect(await output(`${pgaf} apply --plan 2>&1`, lab.monitor.host)).toContain('Nothing to do');
});
