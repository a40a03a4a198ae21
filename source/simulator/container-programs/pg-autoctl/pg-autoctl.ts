import {parseOptions} from '../../host-shell/options.ts';
import {dataDirectory, userId} from '../../model/machines/paths.ts';
import type {ProgramContainer, SimulatedProcess} from '../../model/machines/program.ts';
import {type AutoctlCommand, createCommand, exitCode} from './autoctl-command.ts';
import {dropNode} from './drop-node.ts';
import {configGet, showStateFile} from './local.ts';
import {disableMaintenance, enableMaintenance} from './maintenance.ts';
import {performFailover, performPromotion} from './perform.ts';
import {reload, restartService} from './service.ts';
import {showState, showUri} from './show.ts';

/** The commands that pgaf sends, and `show state` for a person at the prompt. */
const commands: Readonly<Record<string, (command: AutoctlCommand) => Promise<number>>> = {
  'show state': showState,
  'show uri': showUri,
  'show file': showStateFile,
  'config get': configGet,
  'perform failover': performFailover,
  'perform switchover': performFailover,
  'perform promotion': performPromotion,
  'enable maintenance': enableMaintenance,
  'disable maintenance': disableMaintenance,
  'drop node': dropNode,
  reload,
  'do service restart': restartService,
};

/** Simulates pg_autoctl 2.0. Commands that wait use simulated time, and follow the monitor's notifications. */
export async function pgAutoctl(process: SimulatedProcess, place: ProgramContainer): Promise<number> {
  const container = place.world.containers(place.host).find(each => each.name === place.container);
  if (container === undefined) return exitCode.internal;
  const options = parseOptions(process.argv.slice(1), {valued: ['pgdata', 'formation', 'group', 'name', 'wait']});
  const [name = '', run] =
    Object.entries(commands).find(([each]) => `${options.words.join(' ')} `.startsWith(`${each} `)) ?? [];
  const command = createCommand(process, place, options, options.words[name.split(' ').length]);
  if (run === undefined || options.has('help')) {
    await command.log('FATAL', `The simulated pg_autoctl knows only: ${Object.keys(commands).join(', ')}`);
    return exitCode.badArguments;
  }
  if (process.user !== undefined && process.user.id !== userId) {
    // pg_autoctl keeps its configuration in the home of whoever created the node.
    const home = process.environment.HOME === '/' ? '' : process.environment.HOME;
    const file = `${home}/.config/pg_autoctl${dataDirectory}/pg_autoctl.cfg`;
    await command.log('ERROR', `Failed to read configuration file "${file}"`);
    await command.log('FATAL', `Unrecognized configuration file "${file}"`);
    return exitCode.internal;
  }
  if (container.startsAsRoot && !process.environment.PGDATA && !options.has('pgdata')) {
    await command.log('FATAL', 'Failed to get PGDATA either from the environment or from --pgdata');
    return exitCode.badArguments;
  }
  return run(command);
}
