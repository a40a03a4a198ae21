import {autoctlFiles, configuration} from '../../model/machines/container-files.ts';
import {type AutoctlCommand, exitCode} from './autoctl-command.ts';

/** Simulates `pg_autoctl show file --state --contents --json`, with the fields that pgaf reads. */
export async function showStateFile(command: AutoctlCommand): Promise<number> {
  const {world, host, container} = command.place;
  const keeper = world.keeper(host, container);
  if (keeper?.nodeId === undefined) {
    await command.log('ERROR', `Failed to read Keeper state file "${autoctlFiles.state}"`);
    return exitCode.badState;
  }
  const state = {current_role: keeper.currentRole, assigned_role: keeper.assignedRole};
  await command.print(`${JSON.stringify(state, null, 4)}\n`);
  return exitCode.ok;
}

/** Simulates `pg_autoctl config get SECTION.NAME`. */
export async function configGet({place, argument = '', log, print}: AutoctlCommand): Promise<number> {
  const [section = '', name = ''] = argument.split('.');
  const value = configuration(place).get(section)?.get(name);
  if (value === undefined) {
    await log('ERROR', `Failed to lookup option ${argument}`);
    return exitCode.badArguments;
  }
  await print(`${value}\n`);
  return exitCode.ok;
}
