import {readFileSync} from 'node:fs';
import {afterAll, afterEach, beforeAll, beforeEach, expect} from 'vitest';
import {parse} from 'yaml';
import {ended} from '../commands/run-pgaf.ts';
import type {LabServer} from '../lab/lab.ts';
import {waitUntil} from '../lab/wait.ts';
import {lostRows, notBack} from '../soak/promises/of-cluster.ts';
import {twoPrimaries} from '../soak/promises/of-history.ts';
import {type SoakCluster, soakCluster} from '../soak/soak-cluster.ts';
import {rowsTable, startWriters, type Writers} from '../soak/writers.ts';

export const patience = 1_800_000;
const waitMs = 300_000;

/** A cluster with all parts, and a writer at every node, router and pool. PGAF_TEST_SOAK_LAB names a standing lab of the soak. */
export function recoveryLab(createdBy?: string) {
  let cluster: SoakCluster;
  let writers: Writers;

  function findMonitor(): LabServer {
    const [{hosts}] = parse(readFileSync(cluster.file, 'utf8')).clusters;
    cluster.lab.monitor.host = hosts.find((host: {monitor?: unknown}) => host.monitor).name;
    return cluster.lab.nodes.find(({host}) => host === cluster.lab.monitor.host) ?? cluster.lab.monitor;
  }
  const status = async (...more: string[]) => JSON.parse((await cluster.pgaf('status', '--json', ...more)).stdout);
  const commitOn = (isMeant: (node: string) => boolean, since = Date.now()) =>
    waitUntil('a node commits', waitMs, () =>
      writers.commits.find(({node, sentAt}) => node && isMeant(node) && sentAt > since),
    );
  /** Types a command that has to succeed, and prints its output. */
  async function type(...argv: string[]): Promise<string> {
    const {exitCode, stdout, stderr} = await cluster.pgaf(...argv);
    console.log(`$ pgaf ${argv.join(' ')}\n${stdout}${stderr}`);
    expect(exitCode, stderr).toBe(0);
    return stderr.replaceAll(/\s+/g, ' ');
  }

  beforeAll(async () => {
    cluster = await soakCluster({nodes: 3, failover: 'quick', postgres: 15}, process.env.PGAF_TEST_SOAK_LAB, createdBy);
    await Promise.all(cluster.lab.nodes.map(node => cluster.ask(node, `set role shop; ${rowsTable}`)));
  }, patience);
  beforeEach(() => {
    writers = startWriters(cluster);
  });
  afterEach(() => writers.stop());
  afterAll(() => cluster.close());

  return {
    cluster: () => cluster,
    writers: () => writers,
    status,
    type,
    commitOn,
    besideMonitor: findMonitor,
    promote: ({name}: LabServer) => type('promote', name, '--yes'),
    /** Waits until every node has recorded the present primary, after the last change. */
    async untilRecorded() {
      const script = `docker exec "$1" sh -c 'grep -q "|primary|primary|1|" ~/.pgaf-members && stat -c %Y ~/.pgaf-members'`;
      const {at} = await commitOn(() => true);
      for (const {host, container} of cluster.lab.nodes)
        await waitUntil(
          `${container} has its record`,
          waitMs,
          async () => Number(await cluster.onHost(host, script, container)) > at / 1000 + 3,
        );
    },
    /** Runs `pgaf recover`, and prints how long after its confirmation a survivor has committed. */
    async recover(lost: LabServer): Promise<string> {
      const program = cluster.start('recover', '--yes');
      let confirmedAt = 0;
      program.stderr?.on('data', chunk => {
        if (String(chunk).includes('Recovery')) confirmedAt ||= Date.now();
      });
      const {exitCode, stderr} = await ended(program);
      console.log(stderr);
      expect(exitCode, stderr).toBe(0);
      const {at} = await commitOn(node => node !== lost.name, confirmedAt);
      console.log(`writes were back ${(at - confirmedAt) / 1000} s after the confirmation`);
      const since = Date.now();
      await waitUntil('the other routers and pools write', waitMs, () =>
        writers.silentSince(since).every(line => line.includes(`through ${lost.host}:`)),
      );
      return stderr.replaceAll(/\s+/g, ' ');
    },
    /** The servers themselves show full protection, every acknowledged row, and never two primaries. pgaf agrees. */
    async expectWhole() {
      const beside = findMonitor();
      const [since, poll] = [Date.now(), {timeout: waitMs, interval: 1000}];
      await expect.poll(() => notBack(cluster, writers, since), poll).toEqual([]);
      const ids = writers.commits.map(({id}) => id);
      await expect.poll(() => lostRows(cluster, ids), poll).toEqual([]);
      expect(twoPrimaries(writers.commits)).toEqual([]);
      const settings = `select string_agg(nodename, '') filter (where candidatepriority < 50), bool_and(replicationquorum), min(number_sync_standbys)
        from pgautofailover.node join pgautofailover.formation using (formationid)`;
      expect(await cluster.ask(cluster.lab.monitor, settings)).toBe(`${beside.name}|t|1`);
      await expect.poll(async () => (await status()).verdict, poll).toMatchObject({toleratesFailures: 1});
      console.log(
        `${ids.length} acknowledged rows; the alerts:`,
        cluster.phone.got.map(({urgency, title}) => `${urgency}: ${title}`),
      );
    },
  };
}
