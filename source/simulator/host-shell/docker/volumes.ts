import {filesBelow, type SimulatedFiles} from '../../model/machines/files.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {DockerFailure} from './daemon.ts';

/** A simulated volume is a file in this directory, with the name of its Compose project. */
const folder = '/var/lib/docker/volumes';

/** Creates a container's data volume unless it exists, as Compose does before it creates the container. */
export function makeVolume(files: SimulatedFiles, name: string, project: string): void {
  files.set(`${folder}/${name}`, project);
}

/** Simulates `docker volume ls --quiet`, including the filter by Compose project. */
export async function listVolumes(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const wanted = options.values('filter').flatMap(filter => /^label=.*\.project=(.*)$/.exec(filter)?.[1] ?? []);
  for (const [name, project] of filesBelow(world.files(host), folder))
    if (wanted.every(each => each === project)) await outputOf(process).out(`${name}\n`);
  return 0;
}

/** Simulates `docker volume inspect`. pgaf reads only its exit status. */
export async function inspectVolumes(
  _process: SimulatedProcess,
  {world, host}: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  for (const name of options.words) if (!world.files(host).has(`${folder}/${name}`)) throw missing(name);
  return 0;
}

/** Simulates `docker volume rm`. */
export async function removeVolumes(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  for (const name of options.words) {
    const user = world.containers(host).find(each => each.volume === name);
    if (user !== undefined)
      throw new DockerFailure(`Error response from daemon: remove ${name}: volume is in use - [${user.id}]`);
    if (!world.files(host).delete(`${folder}/${name}`)) throw missing(name);
    await outputOf(process).out(`${name}\n`);
  }
  return 0;
}

function missing(name: string): DockerFailure {
  return new DockerFailure(`Error response from daemon: get ${name}: no such volume`);
}
