import {suiteNames, type TestFile, testFiles} from '../test/suites.ts';

/** What a command runs. The time of each part is printed at the end. */
type Selection = {parts: readonly {name: string; files: readonly TestFile[]}[]} | {refusal: string};

/** Chooses the test files of an npm script. `words` are suites for `test:all`, and parts of paths for the others. */
export function selectTests(command: string, words: readonly string[]): Selection {
  const all = testFiles();
  if (command === 'test:all') {
    const unknown = words.find(word => !suiteNames.includes(word));
    if (unknown !== undefined)
      return {refusal: `There is no suite ${unknown}. The suites are: ${suiteNames.join(', ')}.`};
    const names = words.length === 0 ? suiteNames : words;
    return {parts: names.map(name => ({name, files: all.filter(({suite}) => suite === name)}))};
  }
  const isNamed = command === 'test' && words.length > 0;
  const files = all
    .filter(file => isNamed || (command === 'test:quick' ? file.project === 'unit' : file.command === command))
    .filter(({path}) => words.length === 0 || words.some(word => matches(path, word)));
  if (files.length === 0) return {refusal: `No file of \`npm run ${command}\` matches: ${words.join(' ')}`};
  return {parts: [{name: command, files}]};
}

/** A test skips itself if a program is missing. A suite has then not shown what it should, unless somebody has chosen tests by their titles. */
export function mustRunEveryTest(command: string, titles: unknown): boolean {
  return (command === 'test:all' || command === 'test:lab') && titles === undefined;
}

/** A word is a part of a path. A shell may have completed it from `./` or from the root of the file system. */
function matches(path: string, word: string): boolean {
  return path.toLowerCase().includes(word.replace(/^(?:.*\/)?test\//, 'test/').toLowerCase());
}
