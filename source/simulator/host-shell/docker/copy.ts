import {posix} from 'node:path';
import {packTar} from 'modern-tar';
import {containerFiles, overlayPath} from '../../model/machines/container-files.ts';
import type {SimulatedProcess} from '../../model/machines/program.ts';
import {outputOf} from '../../shell/output.ts';
import type {ShellOptions} from '../options.ts';
import type {ProgramHost} from '../program-host.ts';
import {containerOf, DockerFailure} from './daemon.ts';

/** Simulates `docker cp CONTAINER:PATH -`, and `docker cp FILE CONTAINER:FILE`. */
export async function dockerCopy(
  process: SimulatedProcess,
  {world, host}: ProgramHost,
  options: ShellOptions,
): Promise<number> {
  const [from = '', to = ''] = options.words;
  const [name = '', given = ''] = (to === '-' ? from : to).split(':');
  const [container, path] = [containerOf(world, host, name).name, posix.resolve('/', given)];
  if (to !== '-') {
    const text = world.files(host).get(from);
    if (text === undefined) throw new DockerFailure(`lstat ${from}: no such file or directory`);
    world.files(host).set(overlayPath(container, path), text);
    return 0;
  }
  const files = [...containerFiles({world, host, container})].filter(([each]) => `${each}/`.startsWith(`${path}/`));
  if (files.length === 0)
    throw new DockerFailure(`Error response from daemon: Could not find the file ${path} in container ${name}`);
  await outputOf(process).out(
    await packTarball(files.map(([each, text]) => [posix.relative(posix.dirname(path), each), text])),
  );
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
