import {expect} from 'vitest';
import {parse} from 'yaml';
import type {LabServer} from '../../lab/lab.ts';
import {waitUntil} from '../../lab/wait.ts';
import {lab, minutes, output} from './person.ts';

// What the servers themselves say, without pgaf.

/** Runs SQL as the superuser of a server. Returns the error if it fails. */
export async function ask({host, container, port}: LabServer, statements: string): Promise<string> {
  const database = container === lab.monitor.container ? 'pg_auto_failover' : 'orders';
  const psql = ['psql', '-XqAt', '-v', 'ON_ERROR_STOP=1', '-p', String(port), '-d', database];
  const options = {input: statements, timeout: 5 * minutes};
  const {stdout, stderr} = await lab.exec(host, ['docker', 'exec', '-i', container, ...psql], options);
  return `${stdout}${stderr}`.trim();
}

/** A recovery moves the monitor. */
async function findMonitor(): Promise<LabServer> {
  const [{hosts}] = parse(await output('cat pgaf.yaml')).clusters;
  return {...lab.monitor, host: hosts.find((host: {monitor?: unknown}) => host.monitor).name};
}

/** `standby` is not on the monitor's VM. */
export type Roles = {primary: LabServer; standby: LabServer; besideMonitor: LabServer};

/** Waits until the monitor has its guard and three healthy nodes, and the primary streams to two synchronous standbys. Nothing helps them. */
export async function untilSettled(): Promise<Roles> {
  const monitor = await findMonitor();
  const nodes = `select nodename, reportedstate, goalstate, health, reportedpgisrunning and reporttime > now() - interval '5 s'
    from pgautofailover.node where exists (select from pg_trigger where tgname = 'pgaf_guard') order by reportedstate::text`;
  const streaming = "select count(*) from pg_stat_replication where state = 'streaming' and sync_state = 'quorum'";
  let rows = '';
  const roles = async () => {
    rows = await ask(monitor, nodes);
    const [, name] = /^(\w+)\|primary\|primary\|1\|t(\n\w+\|secondary\|secondary\|1\|t){2}$/.exec(rows) ?? [];
    const primary = lab.nodes.find(node => node.name === name);
    const besideMonitor = lab.nodes.find(({host}) => host === monitor.host);
    const standby = lab.nodes.find(node => node !== primary && node !== besideMonitor);
    return (
      primary &&
      standby &&
      besideMonitor &&
      (await ask(primary, streaming)) === '2' && {primary, standby, besideMonitor}
    );
  };
  return waitUntil('the cluster settles', 4 * minutes, roles, 1000).catch(error =>
    expect.unreachable(`${error}; the monitor says:\n${rows}`),
  );
}

/** How many of these rows a node lacks. */
export function missingRows(node: LabServer, rows: readonly {id: string}[]): Promise<string> {
  const ids = rows.map(({id}) => id).join();
  return ask(node, `select count(*) from (select unnest('{${ids}}'::uuid[]) except select id from orders) missing`);
}

export async function power(state: 'on' | 'off', ...servers: readonly LabServer[]): Promise<void> {
  await Promise.all(servers.map(({host}) => lab.fault(`power${state}`, host)));
}

export async function inWatcher({host}: LabServer, script: string): Promise<string> {
  return (await lab.dockerExec(host, 'orders_watcher', ['sh', '-c', script])).stdout;
}

export function untilOneWatcherLeads(): Promise<LabServer> {
  const leader = async () => {
    const statuses = await Promise.all(lab.nodes.map(node => inWatcher(node, 'cat /tmp/status')));
    const [only, second] = lab.nodes.filter((_, index) => statuses[index]?.includes('"hasVerdict":true'));
    return second === undefined && !statuses.includes('') && only;
  };
  return waitUntil('three watchers run, and one of them leads', 2 * minutes, leader, 1000);
}

/** Waits until the start script holds a node back. A power cut may have damaged the container's log, so this does not read it. */
export async function untilFenced({host, container}: LabServer): Promise<void> {
  const script = 'test -e ~/fenced && ! grep -qx pg_autoctl /proc/1/comm';
  const isFenced = async () => (await lab.dockerExec(host, container, ['sh', '-c', script])).exitCode === 0;
  await waitUntil(`${container} is fenced`, 3 * minutes, isFenced, 1000);
}

/** Waits until the standbys have replayed the present WAL, and written it to their files. */
export async function untilReplayed(
  primary: LabServer,
  standbys = lab.nodes.filter(each => each !== primary),
): Promise<void> {
  const end = await ask(primary, 'select pg_current_wal_lsn()');
  for (const node of standbys) {
    const hasReplayed = async () => (await ask(node, `select pg_last_wal_replay_lsn() >= '${end}'`)) === 't';
    await waitUntil(`${node.name} has replayed the WAL`, 10 * minutes, hasReplayed, 1000);
    await ask(node, 'checkpoint');
  }
}

/** Ends the spread checkpoint with which a clone begins, because that can take minutes. */
export async function whileHastening<T>(primary: LabServer, cloning: Promise<T>): Promise<T> {
  const hasten = "select 'checkpoint' from pg_stat_progress_basebackup where backup_total is null \\gexec";
  let hasEnded = false;
  const [result] = await Promise.all([
    cloning.finally(() => {
      hasEnded = true;
    }),
    waitUntil('the clone ends', 30 * minutes, () => ask(primary, hasten).then(() => hasEnded), 2000),
  ]);
  return result;
}
