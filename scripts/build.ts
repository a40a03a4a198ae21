import {createHash} from 'node:crypto';
import {mkdir, readdir, readFile, rename, rm, writeFile} from 'node:fs/promises';
import {createRequire} from 'node:module';
import {basename} from 'node:path';
import {fileURLToPath} from 'node:url';
import {build, transform} from 'esbuild';
import {completionScripts} from '../source/commands/completion/completion-scripts.ts';
import {manPage} from '../source/commands/help/man-page.ts';
import {builtFrom} from './built-from.ts';
import {licenceNotices} from './licence-notices.ts';
import {programFiles} from './program-files.ts';

/**
 * Bundles pgaf into dist, where it needs nothing but Node. cli.js checks the version of Node and starts the program. simulator.js is the thread
 * of `pgaf demo`.
 */
const root = fileURLToPath(new URL('..', import.meta.url));
const {version, engines, pinnedNode} = JSON.parse(await readFile(`${root}package.json`, 'utf8'));

const dist = `${root}dist`;
const {outputFiles, metafile} = await build({
  absWorkingDir: root,
  entryPoints: {program: 'cli.tsx', simulator: 'source/simulator/embedded/thread.ts'},
  outdir: dist,
  write: false,
  metafile: true,
  bundle: true,
  platform: 'node',
  format: 'esm',
  // The VMs run the same bundle.
  target: `node${pinnedNode['linux-x64'].version}`,
  jsx: 'automatic',
  // Identifiers are not minified, because ssh2 recognizes one of its classes by name.
  minifyWhitespace: true,
  minifySyntax: true,
  // Lines are kept short, because after a crash Node prints the whole line that threw.
  lineLimit: 200,
  legalComments: 'none',
  define: {
    'process.env.NODE_ENV': '"production"',
    PGAF_PROGRAMS: JSON.stringify(programFiles(root)),
    'process.env.DEV': '"false"',
  },
  // ssh2 and pg work without their native accelerators, and Ink without its tools for developers.
  external: ['cpu-features', 'pg-native', '*/devtools.js'],
  // The bundle would hoist the imports of its ES module, and that of node:http delays every start by 50 ms.
  alias: {nodemailer: createRequire(import.meta.url).resolve('nodemailer')},
  loader: {'.node': 'empty'},
  banner: {
    // CommonJS libraries need `require`. This one loads Node's own modules, and nothing from a folder around dist.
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
const [program, simulator] = ['program.js', 'simulator.js'].map(name =>
  outputFiles.find(({path}) => basename(path) === name),
);
if (program === undefined || simulator === undefined) throw new Error('esbuild has left out an entry');
const launcher = await transform(await readFile(`${root}source/launcher.ts`, 'utf8'), {
  loader: 'ts',
  platform: 'node',
  target: 'node10',
  supported: {'dynamic-import': true},
  define: {
    PGAF_OLDEST_NODE: engines.node.replace(/^>=/, ''),
    PGAF_PINNED_NODE: JSON.stringify(pinnedNode['linux-x64'].version),
    PGAF_PROGRAM: '"./program.js"',
  },
  banner: '#!/usr/bin/env node',
});

// The checksum tells builds apart where the commit cannot: with uncommitted changes, or without git.
const checksum = createHash('sha256')
  .update(program.contents)
  .update(simulator.contents)
  .update(launcher.code)
  .digest('hex');
const commit = builtFrom(root);
const shownVersion = `${version} (${commit === undefined ? '' : `commit ${commit}, `}build ${checksum.slice(0, 8)})`;

// The launcher is written last, so a console that starts during the build finds a complete program.
const files = {
  'program.js': `const PGAF_VERSION = ${JSON.stringify(shownVersion)};\n${program.text}`,
  'simulator.js': simulator.contents,
  'THIRD-PARTY-NOTICES.txt': licenceNotices(root, Object.keys(metafile.inputs)),
  'share/pgaf.1': manPage(version),
  'share/pgaf.bash': `${completionScripts.bash}\n`,
  'share/_pgaf': `${completionScripts.zsh}\n`,
  'share/pgaf.fish': `${completionScripts.fish}\n`,
  'cli.js': launcher.code,
};
await mkdir(`${dist}/share`, {recursive: true});
for (const [name, contents] of Object.entries(files)) {
  const unfinished = `${dist}/${name}.${process.pid}`;
  await writeFile(unfinished, contents, {mode: name === 'cli.js' ? 0o755 : 0o644});
  await rename(unfinished, `${dist}/${name}`);
}
for (const name of await readdir(dist))
  if (/\.(js|map)$/.test(name) && !(name in files)) await rm(`${dist}/${name}`, {force: true});
