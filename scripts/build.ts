import {mkdir, readdir, readFile, rename, rm, writeFile} from 'node:fs/promises';
import {basename} from 'node:path';
import {fileURLToPath} from 'node:url';
import {build, type OutputFile, transform} from 'esbuild';
import {completionScripts} from '../source/commands/completion/completion-scripts.ts';
import {manPage} from '../source/commands/help/man-page.ts';
import {builtFrom} from './built-from.ts';
import {builtInModules} from './built-in-modules.ts';
import {ink} from './faster-libraries/ink.ts';
import {meow} from './faster-libraries/meow.ts';
import {patchLibraries} from './faster-libraries/patch-libraries.ts';
import {ssh2} from './faster-libraries/ssh2.ts';
import {stringWidth} from './faster-libraries/string-width.ts';
import {groupedImports} from './grouped-imports.ts';
import {mergeParts} from './merged-parts.ts';

/**
 * Bundles the program into dist; it needs nothing but Node. cli.js checks the version of Node and starts program.js, which loads the other
 * parts when they are needed. In parts, because compiling everything takes too long for a first frame, and because Node's compile cache
 * works only for what is imported.
 */
const root = fileURLToPath(new URL('..', import.meta.url));
const {version, engines} = JSON.parse(await readFile(`${root}package.json`, 'utf8'));
const commit = builtFrom(root);
const shownVersion = commit === undefined ? version : `${version} (commit ${commit})`;

const dist = `${root}dist`;
const built = await build({
  absWorkingDir: root,
  entryPoints: {program: 'cli.tsx'},
  outdir: dist,
  write: false,
  metafile: true,
  splitting: true,
  chunkNames: 'part-[hash]',
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node22',
  jsx: 'automatic',
  minify: true,
  sourcemap: true,
  sourcesContent: false,
  legalComments: 'none',
  define: {
    'process.env.NODE_ENV': '"production"',
    PGAF_VERSION: JSON.stringify(shownVersion),
    // Only Yoga asks for it, to read its own code from a data: address; Node then loads a whole HTTP client. Without, it decodes it.
    fetch: 'undefined',
  },
  plugins: [patchLibraries([...ink, meow, ...ssh2, stringWidth]), groupedImports(root), builtInModules],
  // Only Ink's developer mode asks for it, and only the DEV variable turns that on.
  alias: {'react-devtools-core': './scripts/no-devtools.ts'},
  // Native accelerators of ssh2 and pg: both work without them.
  external: ['cpu-features', 'pg-native'],
  loader: {'.node': 'empty'},
  banner: {
    // For the libraries, which ask for modules of Node, and for their native accelerators, which are not there.
    js: [
      'const require = name => {',
      '  const found = process.getBuiltinModule(name);',
      "  if (found === undefined) throw Object.assign(new Error('no module ' + name), {code: 'MODULE_NOT_FOUND'});",
      '  return found;',
      '};',
      'const {filename: __filename, dirname: __dirname} = import.meta;',
    ].join('\n'),
  },
});
// In the order in which the console loads them. What the completion of a command line needs is apart, because that has to be quick.
const steps = [
  'source/commands/main.ts',
  'source/commands/completion/completion.ts',
  'group:look',
  'group:console',
  'source/ssh/transport/connect.ts',
];
const outputFiles = await mergeParts(built.outputFiles, built.metafile, steps);
const launcher = await transform(await readFile(`${root}source/launcher.ts`, 'utf8'), {
  loader: 'ts',
  platform: 'node',
  target: 'node10',
  // Written as text: as TypeScript sees it, the program is no module beside this one.
  supported: {'dynamic-import': true},
  define: {PGAF_OLDEST_NODE: JSON.stringify(engines.node.replace(/^>=/, ''))},
  banner: '#!/usr/bin/env node',
});

// Written beside and moved into place, the entries last: a console that starts meanwhile, or another build, finds the old one whole.
await mkdir(dist, {recursive: true});
const before = await readdir(dist);
const isEntry = ({path}: OutputFile) => Number(basename(path).startsWith('program.js'));
for (const file of outputFiles.toSorted((one, other) => isEntry(one) - isEntry(other)))
  await moveIntoPlace(file.path, file.contents, 0o644);
await moveIntoPlace(`${dist}/cli.js`, launcher.code, 0o755);

// What shells and `man` read of it.
await mkdir(`${dist}/share`, {recursive: true});
await moveIntoPlace(`${dist}/share/pgaf.1`, manPage(version), 0o644);
const scriptNames = {bash: 'pgaf.bash', zsh: '_pgaf', fish: 'pgaf.fish'} as const;
for (const shell of ['bash', 'zsh', 'fish'] as const)
  await moveIntoPlace(`${dist}/share/${scriptNames[shell]}`, `${completionScripts[shell]}\n`, 0o644);

const written = ['cli.js', ...outputFiles.map(({path}) => basename(path))];
const isOurs = (name: string) => /^(part-|(cli|program)\.js)/.test(name);
for (const name of before.filter(each => isOurs(each) && !written.includes(each) && !isUnfinished(each)))
  await rm(`${dist}/${name}`, {force: true});

async function moveIntoPlace(file: string, contents: string | Uint8Array, mode: number): Promise<void> {
  const unfinished = `${file}.${process.pid}`;
  await writeFile(unfinished, contents, {mode});
  await rename(unfinished, file);
}

/** Of another build that still runs. */
function isUnfinished(name: string): boolean {
  const [, pid] = /\.(\d+)$/.exec(name) ?? [];
  if (pid === undefined) return false;
  try {
    return process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}
