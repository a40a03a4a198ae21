import {createHash} from 'node:crypto';
import {basename} from 'node:path';
import {build, type Metafile, type OutputFile} from 'esbuild';

type Part = {file: OutputFile; text: string; exports: readonly string[]; imports: readonly string[]};

/**
 * Makes one file of all parts that one step of the start loads. esbuild makes a part for every set of entries that need it, here sixty for the
 * start, and Node takes longer to find, read and link each of them than to run it. `steps`: what is loaded first, one after the other.
 */
export async function mergeParts(
  files: readonly OutputFile[],
  {outputs}: Metafile,
  steps: readonly string[],
): Promise<readonly OutputFile[]> {
  const parts = new Map<string, Part>();
  for (const [path, {exports, imports}] of Object.entries(outputs)) {
    const file = files.find(each => basename(each.path) === basename(path));
    if (file === undefined || path.endsWith('.map')) continue;
    const loaded = imports.filter(({kind, external}) => kind === 'import-statement' && external !== true);
    parts.set(basename(path), {file, text: file.text, exports, imports: loaded.map(each => basename(each.path))});
  }
  const isTaken = new Set(withImports(parts, ['program.js']));
  const mergedAs = new Map<string, string>();
  for (const step of steps) {
    const entry = Object.entries(outputs).find(([, {entryPoint}]) => entryPoint === step);
    if (entry === undefined) throw new Error(`no part of the program begins with ${step}`);
    const together = withImports(parts, [basename(entry[0])]).filter(name => !isTaken.has(name));
    const name = `part-${createHash('sha256').update(together.join()).digest('hex').slice(0, 8).toUpperCase()}.js`;
    for (const each of together) {
      isTaken.add(each);
      mergedAs.set(each, name);
    }
  }
  const rewritten = (name: string, {text}: Part) => withMergedImports(text, mergedAs, mergedAs.get(name));
  const merged = await Promise.all(
    [...new Set(mergedAs.values())].map(name => {
      const own = [...parts].filter(([each]) => mergedAs.get(each) === name);
      return mergeInto(name, new Map(own.map(([each, part]) => [each, {...part, text: rewritten(each, part)}])));
    }),
  );
  const others = [...parts].filter(([name]) => !mergedAs.has(name));
  const kept = others.map(([name, part]) => {
    const contents = new TextEncoder().encode(rewritten(name, part));
    return {...part.file, path: part.file.path, contents};
  });
  const maps = files.filter(({path}) => path.endsWith('.map') && !mergedAs.has(basename(path, '.map')));
  return [...merged.flat(), ...kept, ...maps];

  async function mergeInto(name: string, own: ReadonlyMap<string, Part>): Promise<readonly OutputFile[]> {
    const [first] = own.values();
    if (first === undefined) return [];
    const folder = first.file.path.slice(0, -basename(first.file.path).length);
    const entry = [...own].flatMap(([each, {exports}]) => [
      ...exports.map(word => `export {${word} as ${prefixOf(each)}${word}} from './${each}';`),
      `export * as ${prefixOf(each)} from './${each}';`,
    ]);
    const result = await build({
      stdin: {contents: entry.join('\n'), resolveDir: folder},
      outfile: `${folder}${name}`,
      write: false,
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node22',
      minify: true,
      sourcemap: true,
      sourcesContent: false,
      legalComments: 'none',
      // What there is to say of the code was said when the parts were made.
      logLevel: 'error',
      plugins: [
        {
          name: 'parts',
          setup(setup) {
            setup.onResolve({filter: /^\.\/part-/}, ({path}) =>
              own.has(basename(path)) ? {path: basename(path), namespace: 'part'} : {path, external: true},
            );
            setup.onLoad({filter: /.*/, namespace: 'part'}, ({path}) => ({
              contents: withSourceMap(
                own.get(path)?.text ?? '',
                files.find(file => file.path.endsWith(`${path}.map`)),
              ),
              resolveDir: folder,
            }));
          },
        },
      ],
    });
    return result.outputFiles;
  }
}

/** These and all that they import, whatever is needed first at the front. */
function withImports(parts: ReadonlyMap<string, Part>, names: readonly string[]): string[] {
  const found = new Set<string>();
  const visit = (name: string) => {
    if (found.has(name)) return;
    found.add(name);
    for (const each of parts.get(name)?.imports ?? []) visit(each);
  };
  for (const name of names) visit(name);
  return [...found];
}

const prefixOf = (part: string) => `${part.replace(/^part-|\.js$/g, '')}_`.replace(/^/, '$');

/** Lets a part import from the merged files. `own`: the one that it is in. */
function withMergedImports(text: string, mergedAs: ReadonlyMap<string, string>, own: string | undefined): string {
  const isElsewhere = (part: string) => mergedAs.has(part) && mergedAs.get(part) !== own;
  return text
    .replaceAll(/import\{([^}]*)\}from"\.\/(part-\w+\.js)"/g, (whole, words: string, part: string) => {
      if (!isElsewhere(part)) return whole;
      const renamed = words.split(',').map(word => {
        const [outside = '', inside = outside] = word.split(' as ');
        return `${prefixOf(part)}${outside} as ${inside}`;
      });
      return `import{${renamed.join(',')}}from"./${mergedAs.get(part)}"`;
    })
    .replaceAll(/import"\.\/(part-\w+\.js)"/g, (whole, part: string) =>
      isElsewhere(part) ? `import"./${mergedAs.get(part)}"` : whole,
    )
    .replaceAll(/import\("\.\/(part-\w+\.js)"\)/g, (whole, part: string) =>
      // Also from its own file: esbuild would wrap the part in a function, and the compile cache does not keep the code of that.
      mergedAs.has(part) ? `import("./${mergedAs.get(part)}").then(found=>found.${prefixOf(part)})` : whole,
    );
}

/** esbuild follows the map of a file that it reads from the disk. */
function withSourceMap(text: string, map: OutputFile | undefined): string {
  const plain = text.replace(/\/\/# sourceMappingURL=.*\s*$/, '');
  if (map === undefined) return plain;
  const encoded = Buffer.from(map.contents).toString('base64');
  return `${plain}\n//# sourceMappingURL=data:application/json;base64,${encoded}\n`;
}
