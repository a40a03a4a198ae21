import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import {TemplateMistake} from '../go-template.ts';
import {type OptionTable, parseOptions, type ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {composeOptions, dockerCompose} from './compose.ts';
import {dockerCopy} from './copy.ts';
import {DockerFailure, daemonAnswers} from './daemon.ts';
import {dockerEvents} from './events.ts';
import {dockerExec, execOptions} from './exec.ts';
import {dockerPull, inspectImages, inspectManifest} from './image.ts';
import {dockerInspect, inspectContainers} from './inspect.ts';
import {lifecycle} from './lifecycle.ts';
import {dockerLogs} from './logs.ts';
import {dockerPs} from './ps.ts';
import {dockerRun, runOptions} from './run.ts';
import {printInfo, printVersion} from './system.ts';
import {inspectVolumes, listVolumes, removeVolumes} from './volumes.ts';

type DockerCommand = (process: SimulatedProcess, place: ProgramHost, options: ShellOptions) => Promise<number>;

/** The commands that pgaf and its fixes use. */
const commands = new Map<string, DockerCommand>(
  Object.entries({
    ps: dockerPs,
    inspect: dockerInspect,
    events: dockerEvents,
    logs: dockerLogs,
    exec: dockerExec,
    cp: dockerCopy,
    pull: dockerPull,
    run: dockerRun,
    version: printVersion,
    info: printInfo,
    compose: dockerCompose,
    ...lifecycle,
    'container inspect': inspectContainers,
    'image inspect': inspectImages,
    'manifest inspect': inspectManifest,
    'volume ls': listVolumes,
    'volume inspect': inspectVolumes,
    'volume rm': removeVolumes,
    // Every simulated container uses the network of its host, so no project has one.
    'network ls': async () => 0,
  }),
);

const usualOptions: OptionTable = {
  valued: ['filter', 'format', 'since', 'until', 'tail', 'timeout', 'time', 'signal', 'restart'],
  short: {a: 'all', q: 'quiet', f: 'force', t: 'timeout'},
};
const ownOptions: Readonly<Record<string, OptionTable>> = {exec: execOptions, run: runOptions, compose: composeOptions};

/** Simulates the `docker` command on a host. It hangs while the daemon is frozen. */
export async function docker(process: SimulatedProcess, place: ProgramHost): Promise<number> {
  const output = outputOf(process);
  const length = commands.has(process.argv[1] ?? '') ? 1 : 2;
  const name = process.argv.slice(1, 1 + length).join(' ');
  try {
    const command = commands.get(name);
    if (command === undefined) throw new DockerFailure(`docker: unknown command: docker ${name}`);
    await daemonAnswers(place.world, place.host, process.signal);
    if (process.signal.aborted) return 130;
    return await command(
      process,
      place,
      parseOptions(process.argv.slice(1 + length), ownOptions[name] ?? usualOptions),
    );
  } catch (error) {
    if (error instanceof DockerFailure) {
      await (error.where === 'stdout' ? output.out : output.error)(`${error.message}\n`);
      return error.status;
    }
    if (!(error instanceof TemplateMistake)) throw error;
    await output.error(`${error.message}\n`);
    return 64;
  }
}
