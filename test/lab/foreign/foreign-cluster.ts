import {isSettled, monitorPsql, type NodeState, rowOf, showState} from '../cluster.ts';
import type {LocalCommandResult} from '../command.ts';
import {composeUp} from '../compose.ts';
import {runInside} from '../machines/machine.ts';
import type {LabPlan} from '../plan.ts';
import {containerArgv, foreignPasswords, hostName, type ServerDefinition, shapeOf} from '../shape.ts';
import {waitUntil} from '../wait.ts';

const minutes = 60_000;

/**
 * Creates the missing parts of a cluster without pgaf, from the Compose files in the folder foreign, one per host. Passwords are set as the
 * documentation of pg_auto_failover describes. Resolves when one node is the primary and the others are its secondaries.
 */
export async function makeForeignCluster(plan: LabPlan, say: (line: string) => void = () => undefined): Promise<void> {
  const {nodes, monitor} = shapeOf(plan);
  say(`${hostName(plan, monitor.machine)}: docker-compose up -d`);
  await compose(plan, monitor);
  const sql = `alter user autoctl_node password '${foreignPasswords.monitor}'`;
  await waitUntil('the monitor answers', 3 * minutes, async () => (await monitorPsql(plan, sql)).exitCode === 0);
  // pg_auto_failover numbers the nodes in the order in which they register.
  for (const [index, node] of nodes.entries()) {
    say(`${hostName(plan, node.machine)}: docker-compose up -d`);
    await compose(plan, node);
    const {nodename} = await waitUntil(`${hostName(plan, node.machine)} has joined`, 15 * minutes, () =>
      joined(plan, node),
    );
    await setPasswords(plan, node);
    await setName(plan, node, nodename, `node_${index + 1}`);
  }
  const isDone = async () => isSettled((await showState(plan)) ?? [], nodes.length);
  await waitUntil('the cluster is at rest', 15 * minutes, isDone);
}

/** Starts the services of the host's Compose file; `more` are further options of `up`. */
function compose(plan: LabPlan, {machine}: ServerDefinition, ...more: readonly string[]): Promise<void> {
  return composeUp(plan, machine, 'orders', `foreign/${hostName(plan, machine)}.yml`, ...more);
}

/**
 * Recreates the containers that cannot start: a killed pg_autoctl leaves its pidfile in /tmp, and the next one mistakes itself for the old process. The
 * Compose files of this cluster have no tmpfs there.
 */
export async function recreateLocked(plan: LabPlan): Promise<void> {
  const {nodes, monitor} = shapeOf(plan);
  const recreate = async (server: ServerDefinition) => {
    const argv = ['docker', 'logs', '--tail', '5', server.container];
    const {stdout, stderr} = await runInside(plan.name, server.machine, argv, {timeout: minutes});
    if (/pg_autoctl is already running with pid/.test(stdout + stderr)) await compose(plan, server, '--force-recreate');
  };
  await Promise.all([monitor, ...nodes].map(recreate));
}

async function joined(plan: LabPlan, node: ServerDefinition): Promise<NodeState | undefined> {
  const row = rowOf(plan, node, (await showState(plan)) ?? []);
  return row !== undefined && /^(single|primary|wait_primary|secondary)$/.test(row.current_group_state)
    ? row
    : undefined;
}

/**
 * pg_auto_failover 2.0 does not always store the name that it gave a node in the node's configuration, and the container then never starts again. A
 * recreated node has a new ID, and gets its original name back here.
 */
async function setName(plan: LabPlan, node: ServerDefinition, name: string, wanted: string): Promise<void> {
  const kept = await inContainer(plan, node, ['pg_autoctl', 'config', 'get', 'pg_autoctl.name']);
  if (kept.stdout.trim() !== name) await mustRun(plan, node, ['pg_autoctl', 'config', 'set', 'pg_autoctl.name', name]);
  if (name === wanted) return;
  // The rename may deadlock on the monitor with a concurrent report of the node.
  const rename = ['pg_autoctl', 'set', 'node', 'metadata', '--name', wanted];
  await waitUntil(
    `${name} is called ${wanted}`,
    minutes,
    async () => (await inContainer(plan, node, rename)).exitCode === 0,
  );
}

async function setPasswords(plan: LabPlan, node: ServerDefinition): Promise<void> {
  const {replication, application} = foreignPasswords;
  const kept = await inContainer(plan, node, ['pg_autoctl', 'config', 'get', 'replication.password']);
  if (kept.stdout.trim() !== replication) {
    await mustRun(plan, node, ['pg_autoctl', 'config', 'set', 'replication.password', replication]);
    await mustRun(plan, node, ['pg_autoctl', 'reload']);
  }
  const psql = (sql: string) => ['psql', '-XqAt', '-v', 'ON_ERROR_STOP=1', '-p', String(node.port), '-c', sql];
  // A standby restarts its PostgreSQL for the new password, a moment after the reload. The old server still answers until then.
  const onceRestarted = `select standby from pg_is_in_recovery() as standby
    where not standby or current_setting('primary_conninfo') like '%password=${replication}%'`;
  const recovery = await waitUntil(`Postgres of ${hostName(plan, node.machine)} is ready`, 3 * minutes, async () => {
    const {exitCode, stdout} = await inContainer(plan, node, psql(onceRestarted));
    return exitCode === 0 && stdout.trim() !== '' && stdout.trim();
  });
  if (recovery === 't') return;
  await mustRun(plan, node, psql(`alter user pgautofailover_replicator password '${replication}'`));
  await mustRun(plan, node, psql(`alter user orders password '${application}'`));
  // The copy for the next node begins with a checkpoint, which takes 0.1 s for each page of the new database that is not written yet.
  await mustRun(plan, node, psql('checkpoint'));
}

async function mustRun(plan: LabPlan, server: ServerDefinition, argv: readonly string[]): Promise<string> {
  const {exitCode, stdout, stderr} = await inContainer(plan, server, argv);
  if (exitCode !== 0) throw new Error(`${argv.join(' ')} on ${hostName(plan, server.machine)}: ${stderr.trim()}`);
  return stdout;
}

function inContainer(plan: LabPlan, server: ServerDefinition, argv: readonly string[]): Promise<LocalCommandResult> {
  return runInside(plan.name, server.machine, containerArgv(server, argv), {timeout: minutes});
}
