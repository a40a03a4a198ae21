import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {expect, test} from 'vitest';
import {temporaryFolder} from './robot/driver/console-program.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** A block of code belongs to the last file that the text before it names. */
function examplesIn(page: string): readonly {path: string; language: string; code: string}[] {
  return [...page.matchAll(/(.*?)^ *```(\w+)\n(.*?)^ *```$/gms)].flatMap(
    ([, before = '', language = '', code = '']) => {
      const path = before.match(/(?<=`)(?:source|test|docs)\/[\w/.-]+\.\w+(?=`)/g)?.at(-1) ?? '';
      return language === 'sh' ? [] : {path, language, code: code.replaceAll(/^ {3}/gm, '')};
    },
  );
}

/** Adds the imports of a diff at the top of a file, and its other new lines after its first line of context. */
function withDiff(text: string, diff: string): string {
  const added = diff.match(/(?<=^\+).*\n/gm) ?? [];
  const {imports = [], lines = []} = Object.groupBy(added, line => (line.startsWith('import ') ? 'imports' : 'lines'));
  const context = /(?<=^ ).*\n/m.exec(diff)?.[0] ?? '';
  expect(text.split(context), `the file has this line once: ${context}`).toHaveLength(2);
  return imports.join('') + text.replace(context, () => context + lines.join(''));
}

test('the examples of CONTRIBUTING.md apply to a checkout, and compile', () => {
  const copy = temporaryFolder();
  for (const name of ['source', 'test', 'scripts', 'docs/findings.md', 'package.json', 'tsconfig.json'])
    cpSync(join(root, name), join(copy, name), {recursive: true, filter: path => !/\.test\.tsx?$/.test(path)});
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const examples = examplesIn(readFileSync(join(root, 'CONTRIBUTING.md'), 'utf8'));
  expect(examples.length).toBeGreaterThan(15);
  for (const {path, language, code} of examples) {
    const file = join(copy, path);
    expect(existsSync(file), `${path} exists`).toBe(language === 'diff');
    writeFileSync(file, language === 'diff' ? withDiff(readFileSync(file, 'utf8'), code) : code);
  }
  // Only these files and their imports are compiled.
  const include = ['source', ...examples.map(({path}) => path).filter(path => path.startsWith('test/'))];
  writeFileSync(join(copy, 'examples.json'), JSON.stringify({extends: './tsconfig.json', include}));
  const compiled = spawnSync('node_modules/.bin/tsc', ['--project', 'examples.json'], {cwd: copy, encoding: 'utf8'});
  expect(compiled).toMatchObject({stdout: '', status: 0});
});
