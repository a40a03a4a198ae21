import type {MonitorRow} from '../../monitor-functions/tables.ts';
import {type AutoctlCommand, exitCode, waitOf} from './autoctl-command.ts';
import {followStates} from './follow-states.ts';
import {callMonitor, monitorReached} from './monitor-link.ts';

/** Simulates `pg_autoctl drop node --name NAME` on the monitor. */
export async function dropNode(command: AutoctlCommand): Promise<number> {
  const {options, formation} = command;
  const {world, container} = command.place;
  const name = options.value('name');
  if (name === undefined || container !== world.monitor.container) {
    await command.log('FATAL', 'The simulated pg_autoctl drops a node only on the monitor, and with --name');
    return exitCode.badArguments;
  }
  if (!(await monitorReached(command))) return exitCode.monitor;
  const which = `"${name}" in formation "${formation}"`;
  await command.log('INFO', `Removing node with name ${which} from the monitor`);
  const row = world.monitor.nodes(formation).find(each => each.nodename === name);
  if (row === undefined) {
    await command.log('ERROR', 'Failed to find the node to remove on the monitor');
    await command.log('ERROR', `Failed to remove node ${which} from the monitor: could not parse monitor's result.`);
    return exitCode.monitor;
  }
  const call = {call: 'remove_node', nodeId: row.nodeid, force: options.has('force')} as const;
  if (!(await callMonitor(command, call)).ok) {
    await command.log('FATAL', `Failed to remove node ${row.nodeid} from the monitor, see above for details`);
    return exitCode.monitor;
  }
  return waitUntilGone(command, row);
}

async function waitUntilGone(command: AutoctlCommand, row: MonitorRow): Promise<number> {
  const {world} = command.place;
  const node = `node with id ${row.nodeid} in group ${row.groupid}`;
  const isGone = () => !world.monitor.nodes().some(each => each.nodeid === row.nodeid);
  const wait = waitOf(command);
  if (wait > 0 && !isGone()) {
    const orFor = `or for ${wait / 1000}s, whichever comes first`;
    await command.log('INFO', `Waiting until the ${node} has been dropped from the monitor, ${orFor}`);
    const follower = followStates(command, row.groupid, {of: row.nodeid});
    try {
      const end = await follower.until(({nodeId, reported}) => nodeId === row.nodeid && reported === 'dropped', wait);
      if (end === 'aborted') return exitCode.internal;
      if (end !== 'reached') {
        await command.log('ERROR', 'Failed to wait until the node has been dropped');
        return exitCode.internal;
      }
    } finally {
      follower.close();
    }
    await command.log(
      'INFO',
      `Node with id ${row.nodeid} in group ${row.groupid} has been successfully dropped from the monitor`,
    );
  }
  return exitCode.ok;
}
