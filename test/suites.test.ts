import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {parse} from 'yaml';
import {mustRunEveryTest, selectTests} from '../scripts/select-tests.ts';
import {placeOf, suiteNames, testFiles} from './suites.ts';

const read = (path: string) => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');

function pathsOf(command: string, ...words: readonly string[]): readonly string[] {
  const selection = selectTests(command, words);
  if ('refusal' in selection) throw new Error(selection.refusal);
  return selection.parts.flatMap(({files}) => files.map(({path}) => path));
}

test('the suites together have every file once, and none is empty', () => {
  const paths = testFiles().map(({path}) => path);
  expect(new Set(pathsOf('test:all'))).toEqual(new Set(paths));
  expect(pathsOf('test:all')).toHaveLength(paths.length);
  expect(suiteNames.filter(name => pathsOf('test:all', name).length === 0)).toEqual([]);
});

test('a new test of a real cluster needs a row, because it would otherwise never run', () => {
  expect(() => placeOf('test/unknown/unknown.lab.test.ts')).toThrow('add it to test/suites.ts');
  expect(placeOf('test/undo/undo.test.tsx')).toMatchObject({project: 'unit', command: 'test'});
});

test('the workflow of the night has a job for each suite, and the manual a row', () => {
  expect(parse(read('.github/workflows/night.yml')).jobs.suite.strategy.matrix.suite).toEqual(suiteNames);
  const page = read('docs/development.md');
  expect(suiteNames.filter(name => !page.includes(`\n| \`${name}\` |`))).toEqual([]);
});

test('a suite may skip no test, and the workflow of the night installs the one program that Debian lacks', () => {
  const commands = ['test', 'test:quick', 'test:lab', 'test:all'];
  expect(commands.filter(command => mustRunEveryTest(command, undefined))).toEqual(['test:lab', 'test:all']);
  expect(mustRunEveryTest('test:all', 'a title')).toBe(false);
  expect(parse(read('.github/workflows/night.yml')).jobs.suite.steps).toContainEqual(
    expect.objectContaining({
      if: "startsWith(matrix.suite, 's3-')",
      run: expect.stringContaining('/usr/local/bin/weed'),
    }),
  );
});

test('a named file runs as it does in its suite', () => {
  const [named] = [selectTests('test', ['./test/lab/truth/machines.lab.test.ts'])].flatMap(each =>
    'parts' in each ? each.parts : [],
  );
  expect(selectTests('test:all', ['truth'])).toEqual({parts: [{name: 'truth', files: named?.files}]});
});

test('an unknown suite or file is refused, with the names of the suites', () => {
  expect(() => pathsOf('test:all', 'backup')).toThrow(/There is no suite backup\..* backups, /);
  expect(() => pathsOf('test', 'test/nowhere')).toThrow('No file of `npm run test` matches: test/nowhere');
});
