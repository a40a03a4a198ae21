import {posix} from 'node:path';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import type {NewContainer} from '../../model/world.ts';
import {outputOf} from '../../shell/output.ts';
import {parseOptions, type ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {DockerFailure, findContainer} from './daemon.ts';
import {makeVolume} from './volumes.ts';

export const composeOptions = {
  valued: ['file', 'project-name', 'project-directory'],
  short: {f: 'file', p: 'project-name'},
  stopAtWord: true,
};

/** Simulates `docker compose version`, and `docker compose up -d` for a file that describes the containers of a cluster. */
export async function dockerCompose(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
  project: ShellOptions,
): Promise<number> {
  const output = outputOf(process);
  const [command, ...rest] = project.words;
  if (command === 'version') {
    await output.out('2.29.7\n');
    return 0;
  }
  if (command !== 'up') throw new DockerFailure(`unknown docker command: "compose ${command}"`);
  const [file = '', name = ''] = [project.value('file'), project.value('project-name')];
  const text = world.files(host).get(file);
  if (text === undefined) throw new DockerFailure(`open ${file}: no such file or directory`, 14);
  // Only Compose needs the YAML library.
  const {readComposeFile} = await import('./compose-file.ts');
  const options = parseOptions(rest, {});
  for (const [service, container] of readComposeFile(text)) {
    if (options.words.length > 0 && !options.words.includes(service)) continue;
    const before = findContainer(world, host, container.name);
    if (before?.state === 'running' && !options.has('force-recreate')) continue;
    if (before !== undefined && options.has('force-recreate'))
      complainOf(world.docker.remove(host, before.name, false));
    if (container.volume !== undefined) makeVolume(world.files(host), container.volume, name);
    complainOf(world.docker.create(host, {...container, ...labelled(name, file, container)}));
    await output.error(` Container ${container.name}  Started\n`);
  }
  return 0;
}

/** Adds the labels by which Compose finds its containers again. */
function labelled(project: string, file: string, {name: service, labels}: NewContainer): Partial<NewContainer> {
  if (labels === undefined) return {};
  const own = {project, 'project.config_files': file, 'project.working_dir': posix.dirname(file), service};
  const entries = Object.entries(own).map(([key, value]) => [`com.docker.compose.${key}`, value]);
  return {labels: {...labels, ...Object.fromEntries(entries)}};
}

function complainOf(complaint: string | undefined): void {
  if (complaint !== undefined) throw new DockerFailure(complaint);
}
