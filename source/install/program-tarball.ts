import {randomUUID} from 'node:crypto';
import {createReadStream, createWriteStream, openSync, rmSync} from 'node:fs';
import {readdir, readFile} from 'node:fs/promises';
import {tmpdir} from 'node:os';
import path from 'node:path';
import {pipeline} from 'node:stream/promises';
import {createGzip} from 'node:zlib';
import {packTar, type TarSource} from 'modern-tar/fs';
import {singleQuoted} from '../text/quoting.ts';
import {type NodeFiles, pieceBytes} from './pinned-node.ts';
import {readTarball, type Tarball} from './tarball-file.ts';

/** The contents of an archive: pgaf's package folder with the built program, and a Node.js binary for the other machine. */
type ProgramParts = {
  packageFolder: string;
  /** `installed` takes the Node of the pgaf that this one replaces, which is nine tenths of the bytes. */
  node: NodeFiles | 'installed' | undefined;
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

/** Starts the bundled Node with libatomic. The dynamic linker replaces $ORIGIN by Node's directory, and skips the library for the other CPU. */
const nodeLauncher = `#!/bin/sh
libraries='$ORIGIN/../../vendor/libatomic'
export LD_LIBRARY_PATH="$libraries/arm64:$libraries/x64\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
exec "\${0%/*}/../libexec/node" "$@"
`;

/** Builds a .tar.gz that runs on any Linux with glibc and the CPU architecture of the bundled Node.js. The same files give the same bytes. */
export async function programTarball({packageFolder, node, usersNode = '', name}: ProgramParts): Promise<Tarball> {
  const entry = (file: string, mode: number, content: string | NodeFiles['program']): TarSource => ({
    target: `${name}/${file}`,
    mode,
    mtime: new Date(0),
    ...(typeof content === 'string' || Buffer.isBuffer(content)
      ? {type: 'content', content}
      : {type: 'stream', content: createReadStream(content.file, {highWaterMark: pieceBytes}), size: content.length}),
  });
  const entries = [entry('pgaf', 0o755, launcher(usersNode))];
  for (const file of await packageFiles(packageFolder))
    entries.push(entry(file, 0o644, await readFile(path.join(packageFolder, file))));
  if (node !== undefined) entries.push(entry('node/bin/node', 0o755, nodeLauncher));
  if (typeof node === 'object')
    entries.push(entry('node/libexec/node', 0o755, node.program), entry('node/LICENSE', 0o644, node.licence));
  // The file has no name, so it disappears when this process ends.
  const file = path.join(tmpdir(), `pgaf-${randomUUID()}.tar.gz`);
  const descriptor = openSync(file, 'wx+', 0o600);
  rmSync(file);
  const zip = createGzip({chunkSize: pieceBytes / 4});
  await pipeline(packTar(entries), zip, createWriteStream('', {fd: descriptor, autoClose: false}));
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
  for (const part of ['config', 'dist', 'docs', 'vendor']) {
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
