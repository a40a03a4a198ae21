import {machineScript} from '../../docker/machine/load.ts';
import {playLoginShell} from '../../ssh/channels/login-shell.ts';
import {machineText} from '../model/machines/machine-load.ts';
import type {ContainerPrograms, SimulatedProcess} from '../model/machines/program.ts';
import {outputOf} from '../shell/output.ts';
import {programIn, runLine, startProgram} from '../shell/shell.ts';
import {tools} from '../shell/tools.ts';
import {docker} from './docker/docker.ts';
import {runIdentityScript} from './identity-scripts.ts';
import {lifelineCall, withinLifeline} from './lifeline-call.ts';
import {parseOptions} from './options.ts';
import type {ProgramHost} from './program-host.ts';

/** Runs the command line of an SSH session on a simulated host, and returns its exit status. It ends soon after the process's abort signal. */
export function runOnHost(place: ProgramHost, line: string, session: SimulatedProcess): Promise<number> {
  const onHost = {world: place.world, host: place.host, container: place.host};
  const programs: ContainerPrograms = name => programIn(table, name);
  const start = (process: SimulatedProcess) => startProgram(process, onHost, programs);
  const sh = async (process: SimulatedProcess): Promise<number> => {
    const call = lifelineCall(process.argv);
    if (call !== undefined) return withinLifeline(process, call.input, inner => start({...inner, argv: call.argv}));
    return (
      (await runIdentityScript(process, place, start)) ??
      (await loadScript(process, place)) ??
      (await bootstrapScript(process, place)) ??
      runLine(process, onHost, programs, process.argv[2] ?? '')
    );
  };
  const table = {
    ...tools,
    sh,
    docker: (process: SimulatedProcess) => docker(process, place),
    sudo: (process: SimulatedProcess) =>
      start({...process, argv: parseOptions(process.argv.slice(1), {stopAtWord: true}).words}),
  };
  return runLine(session, onHost, programs, playLoginShell(line, session));
}

/** Simulates the script that measures the load of the host. It does not wait between its readings, because the simulated time may stand still. */
async function loadScript(process: SimulatedProcess, {world, host}: ProgramHost): Promise<number | undefined> {
  if (process.argv[2] !== machineScript) return undefined;
  await outputOf(process).out(machineText(world, host, 'boot') + machineText(world, host));
  return 0;
}

/** Simulates a script of `pgaf bootstrap`. The module for these scripts is loaded only if the script's name is one of theirs. */
async function bootstrapScript(process: SimulatedProcess, place: ProgramHost): Promise<number | undefined> {
  if (!['folder', 'read', 'write', 'passwords', 'remove', 'note'].includes(process.argv[3] ?? '')) return undefined;
  const {runHostScript} = await import('./bootstrap-scripts.ts');
  return runHostScript(process, place);
}
