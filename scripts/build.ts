import {createHash} from 'node:crypto';
import {mkdir, readdir, readFile, rename, rm, writeFile} from 'node:fs/promises';
import {isBuiltin} from 'node:module';
import {fileURLToPath} from 'node:url';
import {type BuildOptions, build, type Plugin, transform} from 'esbuild';
import {completionScripts} from '../source/commands/completion/completion-scripts.ts';
import {manPage} from '../source/commands/help/man-page.ts';
import {explainingPart} from '../source/explanations/findings-page.ts';
import {builtFrom} from './built-from.ts';
import {licenceNotices} from './licence-notices.ts';
import {programFiles} from './program-files.ts';

/**
 * Bundles pgaf into dist, where it needs nothing but Node. cli.js checks the version of Node, and loader.js starts program.js with its compiled code.
 * simulator.js is the thread of `pgaf demo`.
 */
const root = fileURLToPath(new URL('..', import.meta.url));
const {version, engines} = JSON.parse(await readFile(`${root}package.json`, 'utf8'));
const oldestNode = engines.node.replace(/^>=/, '');

const dist = `${root}dist`;
const common = {
  absWorkingDir: root,
  write: false,
  metafile: true,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: `node${oldestNode}`,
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
    PGAF_EXPLANATIONS: JSON.stringify(explainingPart(await readFile(`${root}docs/findings.md`, 'utf8'))),
    'process.env.DEV': '"false"',
    // Yoga, the layout engine of Ink, has its WebAssembly in a data URL. Without `fetch` it decodes that itself, and Node need not load its HTTP client.
    fetch: 'undefined',
  },
  // ssh2 and pg work without their native accelerators, and Ink without its tools for developers.
  external: ['cpu-features', 'pg-native', '*/devtools.js'],
  loader: {'.node': 'empty'},
} satisfies BuildOptions;

/** CommonJS libraries need `require`. This one loads Node's own modules, and nothing from a folder around dist. */
const requireBuiltin = `const require = name => {
  const found = process.getBuiltinModule(name);
  if (found === undefined) throw Object.assign(new Error('no module ' + name), {code: 'MODULE_NOT_FOUND'});
  return found;
};`;

/** Turns each import of one of Node's modules into a `require`, because a function cannot have imports. The module is then loaded only when it is needed. */
const requiredBuiltins: Plugin = {
  name: 'required builtins',
  setup({onResolve, onLoad}) {
    onResolve({filter: /^[a-z]/}, ({path, kind}) =>
      isBuiltin(path) && kind !== 'require-call' ? {path, namespace: 'builtin'} : undefined,
    );
    onLoad({filter: /./, namespace: 'builtin'}, ({path}) => ({contents: `module.exports = require('${path}');`}));
  },
};

const bundles = await Promise.all([
  // The program is one function, which the loader calls. V8 can save the compiled code of a script that has run, but not that of a module.
  build({
    ...common,
    entryPoints: ['cli.tsx'],
    define: {...common.define, 'import.meta': 'PGAF_META'},
    plugins: [requiredBuiltins],
    banner: {
      js: `(async (PGAF_META, PGAF_KEEP_CODE) => {\n'use strict';\n${requireBuiltin}\nconst {filename: __filename, dirname: __dirname} = PGAF_META;`,
    },
    footer: {js: '})'},
  }),
  build({
    ...common,
    entryPoints: ['source/simulator/embedded/thread.ts'],
    banner: {js: `${requireBuiltin}\nconst {filename: __filename, dirname: __dirname} = import.meta;`},
  }),
  build({...common, entryPoints: ['source/loader.ts']}),
]);
const [program, simulator, loader] = bundles.map(({outputFiles}) => outputFiles[0]);
if (program === undefined || simulator === undefined || loader === undefined)
  throw new Error('esbuild has left out an entry');
const launcher = await transform(await readFile(`${root}source/launcher.ts`, 'utf8'), {
  loader: 'ts',
  platform: 'node',
  target: 'node10',
  supported: {'dynamic-import': true},
  define: {
    PGAF_OLDEST_NODE: oldestNode,
    PGAF_LOADER: '"./loader.js"',
  },
  banner: '#!/usr/bin/env node',
});

// The checksum tells builds apart where the commit cannot: with uncommitted changes, or without git.
const checksum = createHash('sha256')
  .update(program.contents)
  .update(simulator.contents)
  .update(loader.contents)
  .update(launcher.code)
  .digest('hex');
const commit = builtFrom(root);
const shownVersion = `${version} (${commit === undefined ? '' : `commit ${commit}, `}build ${checksum.slice(0, 8)})`;

// The launcher is written last, so a console that starts during the build finds a complete program.
const files = {
  'program.js': `const PGAF_VERSION = ${JSON.stringify(shownVersion)};\n${program.text}`,
  'simulator.js': simulator.contents,
  'loader.js': loader.contents,
  'THIRD-PARTY-NOTICES.txt': licenceNotices(
    root,
    bundles.flatMap(({metafile}) => Object.keys(metafile.inputs)),
  ),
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
