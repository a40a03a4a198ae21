import {readdir, readFile} from 'node:fs/promises';
import path from 'node:path';
import {promisify} from 'node:util';
import {gzip} from 'node:zlib';
import {type TarFile, tar} from './tar.ts';

/** What an archive is made of: the folder of pgaf's package with a built program in it, and a Node for the other machine. */
type ProgramParts = {
  packageFolder: string;
  /** The program itself, and the text of its licence. */
  node: {program: string; licence: string};
  /** The folder that unpacking makes. */
  name: string;
};

/** Starts the program with the Node beside it, also through a link: a machine with nothing but a shell can run it. */
const launcher = `#!/bin/sh
# Starts pgaf with the Node in this folder.
self=$0
case $self in (*/*) ;; (*) self=./$self ;; esac
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in (/*) self=$target ;; (*) self=\${self%/*}/$target ;; esac
done
folder=\${self%/*}
exec "$folder/node/bin/node" "$folder/dist/cli.js" "$@"
`;

/** A .tar.gz that runs on any Linux with glibc of Node's kind of processor. */
export async function programArchive({packageFolder, node, name}: ProgramParts): Promise<Buffer> {
  const files: TarFile[] = [
    {path: 'pgaf', isProgram: true, content: Buffer.from(launcher)},
    {path: 'node/bin/node', isProgram: true, content: await readFile(node.program)},
    {path: 'node/LICENSE', isProgram: false, content: Buffer.from(node.licence)},
  ];
  for (const file of await packageFiles(packageFolder))
    files.push({path: file, isProgram: false, content: await readFile(path.join(packageFolder, file))});
  const inFolder = files.map(file => ({...file, path: `${name}/${file.path}`}));
  return promisify(gzip)(tar(inFolder));
}

/** What the npm package has as well; sorted, so that the same program gives the same archive. */
async function packageFiles(folder: string): Promise<readonly string[]> {
  const found = ['package.json', 'README.md', 'ARCHITECTURE.md', 'CONTRIBUTING.md', 'SECURITY.md', 'LICENSE'];
  for (const part of ['config', 'dist', 'docs']) {
    const entries = await readdir(path.join(folder, part), {recursive: true, withFileTypes: true});
    const files = entries.filter(entry => entry.isFile() && isPartOfIt(entry.name));
    found.push(...files.map(entry => path.relative(folder, path.join(entry.parentPath, entry.name))));
  }
  return found.toSorted((one, other) => (one < other ? -1 : 1));
}

/** Whether a file belongs in the archive. The name of a file that a build is still writing ends with a process number. */
function isPartOfIt(name: string): boolean {
  return !/\.\d{2,}$/.test(name);
}
