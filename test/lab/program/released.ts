import {readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {nodeOfVms} from '../../robot/driver/console-program.ts';
import {must} from '../command.ts';
import {repositoryDirectory} from '../places.ts';

/** Builds pgaf as it was at a commit, below a folder. Returns the command that starts it, with the Node for the VMs: early releases ship the Node that runs them. */
export async function released(commit: string, folder: string): Promise<readonly [node: string, program: string]> {
  const source = join(folder, commit);
  await must([
    'sh',
    '-c',
    'mkdir "$3" && git -C "$1" archive "$2" | tar -x -C "$3"',
    'unpack',
    repositoryDirectory,
    commit,
    source,
  ]);
  symlinkSync(join(repositoryDirectory, 'node_modules'), join(source, 'node_modules'));
  // For speed, one release patches its libraries and one swaps a library. Neither fits what is installed now.
  const build = join(source, 'scripts/build.ts');
  const plain = readFileSync(build, 'utf8').replace(/patchLibraries\(\[.*?\]\), /, '');
  writeFileSync(build, plain.replace("'fast-string-width'", "'string-width'"));
  const manifest = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const {pinnedNode} = manifest(repositoryDirectory);
  writeFileSync(join(source, 'package.json'), JSON.stringify({...manifest(source), pinnedNode}));
  await must([process.execPath, build], {timeout: 600_000});
  return [nodeOfVms, join(source, 'dist/cli.js')];
}
