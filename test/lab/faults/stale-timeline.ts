import {restartNotes} from '../../../source/docker/keeper-process.ts';
import {primaryOf} from '../clients/witness.ts';
import {isSettled} from '../cluster.ts';
import type {Lab, LabServer} from '../lab.ts';
import {waitUntil} from '../wait.ts';
import {movePrimary} from './move-primary.ts';

const minutes = 60_000;

/** Runs a shell script in the container of a node, and returns its output. */
export async function inNode(lab: Lab, {host, container}: LabServer, script: string): Promise<string> {
  const {exitCode, stdout, stderr} = await lab.dockerExec(host, container, ['sh', '-c', script]);
  if (exitCode !== 0) throw new Error(`${container}: ${script}: ${stderr}`);
  return stdout.trim();
}

/** Restarts the container of a standby, as a reboot does, and waits until it is secondary again. `then` runs in the new container at once. */
export async function restartStandby(lab: Lab, node: LabServer, then = 'true'): Promise<void> {
  await lab.exec(node.host, ['docker', 'restart', '-t', '60', node.container], {timeout: 2 * minutes});
  await inNode(lab, node, then);
  await lab.restore();
}

/**
 * Makes a standby the primary, with a pg_autoctl that holds the timeline from before that. An empty note keeps the start script from preventing this,
 * so the node behaves as in a cluster that pgaf did not create.
 */
export async function primaryWithStaleTimeline(lab: Lab): Promise<LabServer> {
  const {name} = await primaryOf(lab);
  const standby = lab.nodes.find(node => node.name !== name);
  if (standby === undefined) throw new Error('the lab has no standby');
  await restartStandby(lab, standby, `: >>${restartNotes}node-active`);
  await movePrimary(lab, standby.name);
  return standby;
}

/**
 * Stops PostgreSQL in fast mode, and holds up its last checkpoint until the monitor finds the node unhealthy. pg_autoctl then reports the stop, and
 * the node has the most WAL in the election that follows. A busy database takes as long to stop.
 */
export async function stopSlowly(lab: Lab, node: LabServer): Promise<void> {
  const checkpointer = await inNode(lab, node, 'pgrep -f "postgres: .*checkpointe[r]"');
  await inNode(lab, node, `kill -STOP ${checkpointer} && pg_ctl stop --mode fast --no-wait`);
  try {
    await lab.waitFor(nodes => nodes.some(each => each.nodename === node.name && each.health === 0), 2 * minutes);
    await waitUntil('pg_autoctl has stopped asking PostgreSQL', 2 * minutes, async () => {
      const silent = `select from pgautofailover.node where nodename = '${node.name}' and walreporttime < now() - interval '6 s'`;
      return (await lab.monitorQuery(silent)).length > 0;
    });
  } finally {
    await inNode(lab, node, `kill -CONT ${checkpointer}`);
  }
}

/** Waits until the cluster is at rest, or until the election waits for a node that has the most WAL. */
export function endOfElection(lab: Lab): Promise<'settled' | 'stuck'> {
  const waitsForItself = `select from pgautofailover.node where reportedstate = 'report_lsn' and goalstate = 'fast_forward'
    and statechangetime < now() - interval '5 s' and reportedlsn = (select max(reportedlsn) from pgautofailover.node)`;
  const before = lab.loadProgress()?.acknowledged ?? 0;
  return waitUntil('the election ends or is stuck', 4 * minutes, async () => {
    if ((await lab.monitorQuery(waitsForItself)).length > 0) return 'stuck';
    const writes = (lab.loadProgress()?.acknowledged ?? 0) > before + 100;
    return writes && isSettled(await lab.showState(), lab.nodes.length) ? 'settled' : undefined;
  });
}
