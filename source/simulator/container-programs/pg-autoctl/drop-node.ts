import {type AutoctlCommand, exitCode} from './autoctl-command.ts';
import {callMonitor, monitorReached} from './monitor-link.ts';

/** Simulates `pg_autoctl drop node --name NAME --wait 0` on the monitor. */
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
  return exitCode.ok;
}
