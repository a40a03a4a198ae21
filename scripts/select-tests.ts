import {type Part, parts} from '../test/parts.ts';
import {type TestFile, testFiles} from '../test/suites.ts';

/** What a command runs. The time of each part is printed at the end. */
type Selection =
  {parts: readonly (Pick<Part, 'name' | 'journey'> & {files: readonly TestFile[]})[]} | {refusal: string};

/** Chooses the test files of an npm script. A word is the name of one of its parts, or else a part of a path. */
export function selectTests(command: string, words: readonly string[]): Selection {
  const all = testFiles();
  const own = parts.filter(part => part.command === command);
  const names = own.map(({name}) => name);
  const named = own
    .filter(({name}) => words.length === 0 || words.includes(name))
    .map(part => ({...part, files: all.filter(file => file.parts.includes(part))}));
  const paths = words.filter(word => !names.includes(word));
  if (named.length > 0 && paths.length === 0) return {parts: named};
  const takesAny = own.length > 0 || (command === 'test' && words.length > 0);
  const files = all
    .filter(file => takesAny || (command === 'test:quick' ? file.project === 'unit' : file.command === command))
    .filter(({path}) => paths.length === 0 || paths.some(word => matches(path, word)));
  if (files.length > 0) return {parts: [...named, {name: command, files}]};
  const hint = names.length === 0 ? '' : `\nIts parts are: ${names.join(', ')}`;
  return {refusal: `No file of \`npm run ${command}\` matches: ${paths.join(' ')}${hint}`};
}

/** The files that start together. One of the soak or the benchmark may leave its cluster changed, so it gets a new one. A chapter leaves it whole. */
export function batchesOf(files: readonly TestFile[]): readonly (readonly TestFile[])[] {
  const isAlone = (file: TestFile) =>
    file.project !== 'journey' && file.parts.some(({command}) => command !== 'test:all');
  return [...Map.groupBy(files, file => (isAlone(file) ? file.path : '')).values()];
}

/** As root, these commands install Debian's packages. `npm test` installs nothing, unless it is given a file of the lab. */
export function installsPrograms(command: string): boolean {
  return ['test:slow', 'test:lab', 'test:all', 'test:soak', 'bench'].includes(command);
}

/** A test skips itself if a program is missing. A run has then not shown what it should, unless somebody has chosen tests by their titles. */
export function mustRunEveryTest(command: string, titles: unknown): boolean {
  return installsPrograms(command) && titles === undefined;
}

/** A word is a part of a path. A shell may have completed it from `./` or from the root of the file system. */
function matches(path: string, word: string): boolean {
  return path.toLowerCase().includes(word.replace(/^(?:.*\/)?test\//, 'test/').toLowerCase());
}
