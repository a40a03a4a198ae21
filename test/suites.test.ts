import {globSync, readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {parse} from 'yaml';
import {batchesOf, mustRunEveryTest, selectTests} from '../scripts/select-tests.ts';
import {parts, partsOfNight} from './parts.ts';
import {testFiles} from './suites.ts';

const read = (path: string) => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');

function pathsOf(command: string, ...words: readonly string[]): readonly string[] {
  const selection = selectTests(command, words);
  if ('refusal' in selection) throw new Error(selection.refusal);
  return selection.parts.flatMap(({files}) => files.map(({path}) => path));
}

test('every test file runs in a week of nights, and every job has files', () => {
  const files = globSync('test/**/*.test.{ts,tsx}', {cwd: new URL('..', import.meta.url)});
  const week = new Set([0, 1, 2, 3, 4, 5, 6].flatMap(partsOfNight));
  expect(week).toEqual(new Set(parts));
  expect(new Set(['test:all', 'test:soak', 'bench'].flatMap(command => pathsOf(command)))).toEqual(new Set(files));
  expect(new Set(testFiles().flatMap(file => file.parts))).toEqual(week);
});

test('`test:all` has all of CI, and its estimates add up to at most four hours', () => {
  const all = pathsOf('test:all');
  expect(testFiles().filter(({command, path}) => command !== undefined && !all.includes(path))).toEqual([]);
  const minutes = parts.flatMap(part => (part.command === 'test:all' ? part.minutes : []));
  expect(Math.max(...minutes)).toBeLessThanOrEqual(35);
  expect(minutes.reduce((sum, each) => sum + each)).toBeLessThanOrEqual(240);
});

test('`npm test` needs no lab, and CI has an upgrade, a restore and an undo', () => {
  const others = testFiles().filter(({command, project}) => command === 'test' && project !== 'unit');
  expect(others.map(({path}) => path)).toEqual(['test/robot/switchover.robot.test.ts']);
  expect(read('.ci/run').match(/^npm .*/gm)).toEqual(['npm test', 'npm run test:slow', 'npm run test:lab']);
  expect(pathsOf('test:lab', 'upgrade/lifecycle', 'bad-delete')).toHaveLength(2);
});

test('an argument of test:all is the name of a part, or else part of a path', () => {
  expect(pathsOf('test:all', 'foreign')).toEqual([
    'test/contract/contract.lab.test.ts',
    'test/lab/foreign.lab.test.ts',
  ]);
  expect(pathsOf('test:soak', 'new-episodes', 'undo/undo-17.lab')).toEqual([
    'test/soak/one-hour.lab.test.ts',
    'test/undo/undo-17.lab.test.ts',
  ]);
  expect(selectTests('test:all', ['journey-17'])).toMatchObject({parts: [{journey: 'newest'}]});
  expect(() => pathsOf('bench', 'nowhere')).toThrow('Its parts are: watched, ');
});

test('the files of `test:all` share a cluster, and those of the soak do not', () => {
  const files = testFiles().filter(({path}) => /robot\/(console|lifeline|remote|session)\.lab/.test(path));
  expect(batchesOf(files).map(({length}) => length)).toEqual([2, 1, 1]);
});

test('a file gets the shared lab only if it asks for it', () => {
  const projectOf = (name: string) => testFiles().find(({path}) => path === `test/${name}.lab.test.ts`)?.project;
  expect(['router/router', 'router/rules'].map(projectOf)).toEqual(['lab', 'own-lab']);
});

test('the nightly run may skip no test, and its workflow installs the one program that Debian lacks', () => {
  const commands = ['test', 'test:quick', 'test:slow', 'test:lab', 'test:all'];
  expect(commands.filter(command => mustRunEveryTest(command, undefined))).toEqual([
    'test:slow',
    'test:lab',
    'test:all',
  ]);
  expect(mustRunEveryTest('test:all', 'a title')).toBe(false);
  expect(parse(read('.github/workflows/night.yml')).jobs.part.steps).toContainEqual(
    expect.objectContaining({
      if: 'matrix.needsS3',
      run: expect.stringContaining('/usr/local/bin/weed'),
    }),
  );
});

test('an unknown test file is refused', () => {
  expect(() => pathsOf('test', 'test/nowhere')).toThrow('No file of `npm run test` matches: test/nowhere');
});

test('every guarantee cites a test that CI runs', () => {
  const rows = /^\| failure .*\n.*\n((?:\|.*\n)+)/m.exec(read('docs/guarantees.md'))?.[1]?.trim().split('\n') ?? [];
  expect(rows).not.toEqual([]);
  const inCi = pathsOf('test:lab');
  for (const row of rows) expect(inCi).toContain(`test/${/\| `([^`]+)` \|$/.exec(row)?.[1]}.lab.test.ts`);
});
