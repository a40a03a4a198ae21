import {globSync, readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {parse} from 'yaml';
import {mustRunEveryTest, selectTests} from '../scripts/select-tests.ts';
import {nightJobs, testFiles} from './suites.ts';

const read = (path: string) => readFileSync(new URL(`../${path}`, import.meta.url), 'utf8');

function pathsOf(command: string, ...words: readonly string[]): readonly string[] {
  const selection = selectTests(command, words);
  if ('refusal' in selection) throw new Error(selection.refusal);
  return selection.parts.flatMap(({files}) => files.map(({path}) => path));
}

test('every test file runs in `npm test`, in `test:slow`, or as a job of the night', () => {
  const files = globSync('test/**/*.test.{ts,tsx}', {cwd: new URL('..', import.meta.url)});
  expect(new Set([...pathsOf('test'), ...pathsOf('test:slow'), ...nightJobs()])).toEqual(new Set(files));
  expect(pathsOf('test:all').toSorted()).toEqual(files.toSorted());
});

test('`npm test` needs no lab, and CI has an upgrade, a restore, an undo and the hung keeper', () => {
  const others = testFiles().filter(({command, project}) => command === 'test' && project !== 'unit');
  expect(others.map(({path}) => path)).toEqual(['test/robot/switchover.robot.test.ts']);
  expect(read('.ci/run').match(/^npm .*/gm)).toEqual(['npm test', 'npm run test:slow', 'npm run test:lab']);
  expect(pathsOf('test:lab', 'upgrade/lifecycle', 'hung-keeper')).toHaveLength(2);
});

test('a job of the night runs its file alone, and a workflow has room for all jobs', () => {
  const paths = testFiles().map(({path}) => path);
  expect(nightJobs().filter(job => paths.filter(path => path.includes(job)).length !== 1)).toEqual([]);
  expect(pathsOf('test:all', 'test/undo/undo.lab.test.ts')).toEqual(['test/undo/undo.lab.test.ts']);
  expect(nightJobs().length).toBeLessThanOrEqual(256);
});

test('a file gets the shared lab only if it asks for it', () => {
  const projectOf = (name: string) => testFiles().find(({path}) => path === `test/${name}.lab.test.ts`)?.project;
  expect(['router/router', 'router/rules'].map(projectOf)).toEqual(['lab', 'own-lab']);
});

test('the night may skip no test, and the workflow of the night installs the one program that Debian lacks', () => {
  const commands = ['test', 'test:quick', 'test:slow', 'test:lab', 'test:all'];
  expect(commands.filter(command => mustRunEveryTest(command, undefined))).toEqual([
    'test:slow',
    'test:lab',
    'test:all',
  ]);
  expect(mustRunEveryTest('test:all', 'a title')).toBe(false);
  expect(parse(read('.github/workflows/night.yml')).jobs.file.steps).toContainEqual(
    expect.objectContaining({
      if: "contains(matrix.file, '/s3-')",
      run: expect.stringContaining('/usr/local/bin/weed'),
    }),
  );
});

test('an unknown file is refused', () => {
  expect(() => pathsOf('test', 'test/nowhere')).toThrow('No file of `npm run test` matches: test/nowhere');
});
