import {randomUUID} from 'node:crypto';
import {createWriteStream, openSync, rmSync} from 'node:fs';
import {readdir, readFile} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {pipeline} from 'node:stream/promises';
import {createGzip} from 'node:zlib';
import {singleQuoted} from '../text/quoting.ts';
import type {NodeFiles} from './pinned-node.ts';
import {pieceBytes, tarPieces} from './tar.ts';
import {readTarball, type Tarball} from './tarball-file.ts';

/** The contents of an archive: pgaf's package folder with the built program, and a Node.js binary for the other machine. */
type ProgramParts = {
  packageFolder: string;
  node: NodeFiles | undefined;
  /** For an installation on this machine: the path of the user's Node. It may need libraries beside it, so it is started where it is. */
  usersNode?: string;
  /** The name of the archive's top folder. */
  name: string;
};

/** Node sizes its heap by the machine's memory, and then keeps garbage for long. pgaf may share a small VM with PostgreSQL. */
export const heapOptions: readonly string[] = ['--max-semi-space-size=8', '--max-old-space-size=1024'];
/** glibc otherwise keeps the freed memory of each of Node's threads apart. */
export const mallocArenas = '1';

/** Starts pgaf, also when called through a symbolic link. The bundled Node takes over when an update has deleted the user's. */
const launcher = (usersNode: string): string => `#!/bin/sh
# Starts pgaf with the first Node that exists.
self=$0
case $self in (*/*) ;; (*) self=./$self ;; esac
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in (/*) self=$target ;; (*) self=\${self%/*}/$target ;; esac
done
folder=\${self%/*}
case $NODE_OPTIONS in (*-space-size*) heap= ;; (*) heap='${heapOptions.join(' ')}' ;; esac
export MALLOC_ARENA_MAX="\${MALLOC_ARENA_MAX:-${mallocArenas}}"
node=${singleQuoted(usersNode)}
[ -x "$node" ] || node=$folder/node/bin/node
[ -x "$node" ] || node=node
exec "$node" $heap "$folder/dist/cli.js" "$@"
`;

/** Builds a .tar.gz that runs on any Linux with glibc and the CPU architecture of the bundled Node.js. */
export async function programTarball({packageFolder, node, usersNode = '', name}: ProgramParts): Promise<Tarball> {
  const files: {path: string; isProgram: boolean; content: NodeFiles['program']}[] = [
    {path: 'pgaf', isProgram: true, content: Buffer.from(launcher(usersNode))},
  ];
  if (node !== undefined)
    files.push(
      {path: 'node/bin/node', isProgram: true, content: node.program},
      {path: 'node/LICENSE', isProgram: false, content: Buffer.from(node.licence)},
    );
  for (const file of await packageFiles(packageFolder))
    files.push({path: file, isProgram: false, content: await readFile(path.join(packageFolder, file))});
  const inFolder = files.map(file => ({...file, path: `${name}/${file.path}`}));
  // The file has no name, so it disappears when this process ends.
  const file = path.join(tmpdir(), `pgaf-${randomUUID()}.tar.gz`);
  const descriptor = openSync(file, 'wx+', 0o600);
  rmSync(file);
  const zip = createGzip({chunkSize: pieceBytes / 4});
  const written = pipeline(zip, createWriteStream('', {fd: descriptor, autoClose: false}));
  const packed = (async () => {
    for await (const piece of tarPieces(inFolder))
      await new Promise<void>((resolve, reject) => zip.write(piece, error => (error ? reject(error) : resolve())));
    zip.end();
  })();
  await Promise.all([written, packed]);
  return readTarball(descriptor);
}

/** Lists the files that the npm package has. They are sorted, so that the same program gives the same archive. */
async function packageFiles(folder: string): Promise<readonly string[]> {
  const found = [
    'package.json',
    'README.md',
    'ARCHITECTURE.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'SECURITY.md',
    'LICENSE',
  ];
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
