import {packTar} from 'modern-tar';
import {containerFiles, filesOf, overlayPath} from '../../model/machines/container-files.ts';
import {absolutePath, baseName, makeFolders, parentOf} from '../../model/machines/files.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import type {OptionTable, ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {containerOf, DockerFailure} from './daemon.ts';

export const copyOptions: OptionTable = {
  flags: ['archive', 'follow-link', 'quiet'],
  valued: [],
  short: {a: 'archive', L: 'follow-link', q: 'quiet'},
};

export const copyUsage =
  '[OPTIONS] CONTAINER:SRC_PATH DEST_PATH|-\n\tdocker cp [OPTIONS] SRC_PATH|- CONTAINER:DEST_PATH';

/** Simulates `docker cp` for one file, out of a container or into it. */
export async function dockerCopy(
  process: SimulatedProcess,
  place: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const [from = '', to = ''] = options.words;
  const [source, target] = [inContainer(from), inContainer(to)];
  if (source !== undefined && target !== undefined) {
    throw new DockerFailure('copying between containers is not supported');
  }
  if (source !== undefined) return copyOut(process, place, source, to);
  if (target !== undefined) return copyIn(process, place, from, target);
  throw new DockerFailure('must specify at least one container source');
}

type Inside = {container: string; path: string};

/** Parses `CONTAINER:PATH`. Returns undefined for a path on the host. */
function inContainer(word: string): Inside | undefined {
  const [, container, path] = /^([^:/]+):(.*)$/s.exec(word) ?? [];
  return container === undefined || path === undefined ? undefined : {container, path: absolutePath(path, '/')};
}

async function copyOut(
  process: SimulatedProcess,
  place: ProgramHost,
  {container, path}: Inside,
  to: string,
): Promise<number> {
  const {world, host} = place;
  const view = containerOf(world, host, container);
  const inside = containerFiles({world, host, container: view.name});
  const below = [...inside].filter(([each]) => each.startsWith(`${path}/`));
  if (to === '-' && (inside.has(path) || below.length > 0)) {
    const files = inside.has(path) ? [[path, inside.get(path) ?? ''] as const] : below;
    const parent = parentOf(path) === '/' ? '/' : `${parentOf(path)}/`;
    await outputOf(process).out(
      await packTarball(files.map(([each, content]) => [each.slice(parent.length), content])),
    );
    return 0;
  }
  const text = inside.get(path);
  if (text === undefined) {
    throw new DockerFailure(`Error response from daemon: Could not find the file ${path} in container ${container}`);
  }
  const files = world.files(host);
  const wanted = absolutePath(to, process.directory ?? '/');
  const target = files.entry(wanted)?.kind === 'directory' ? `${wanted}/${baseName(path)}` : wanted;
  const complaint = files.write(target, text, {owner: process.environment.USER || 'root', mode: 0o644});
  if (complaint !== undefined)
    throw new DockerFailure(`invalid output path: directory "${parentOf(target)}" does not exist`);
  return 0;
}

function copyIn(process: SimulatedProcess, place: ProgramHost, from: string, {container, path}: Inside): number {
  const {world, host} = place;
  const view = containerOf(world, host, container);
  if (from === '-') throw new DockerFailure('the simulated cluster reads no tarball: name a file');
  const files = world.files(host);
  const entry = files.entry(absolutePath(from, process.directory ?? '/'));
  if (entry === undefined) throw new DockerFailure(`lstat ${from}: no such file or directory`);
  if (entry.kind === 'directory') throw new DockerFailure('the simulated cluster copies no directory: name a file');
  const inside = filesOf({world, host, container: view.name});
  const isFolder = (place: string) => inside.entry(place)?.kind === 'directory';
  const target = isFolder(path) ? absolutePath(baseName(from), path) : path;
  const parent = parentOf(target);
  if (!isFolder(parent)) {
    throw new DockerFailure(`Error response from daemon: Could not find the file ${parent} in container ${container}`);
  }
  const overlay = overlayPath(view.name, target);
  makeFolders(files, parentOf(overlay), {owner: 'root', mode: 0o710});
  files.write(overlay, entry.content, {owner: 'root', mode: entry.mode});
  return 0;
}

/** Packs files into a tarball, as `docker cp CONTAINER:PATH -` does. */
export async function packTarball(files: readonly (readonly [name: string, content: string])[]): Promise<string> {
  const entries = files.map(([name, body]) => ({
    header: {name, size: Buffer.byteLength(body), mtime: new Date(0)},
    body,
  }));
  return Buffer.from(await packTar(entries)).toString();
}
