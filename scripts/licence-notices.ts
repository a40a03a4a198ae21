import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';

/** The licence notices of all packages with a file in the bundle. `inputs` are paths below `root`, as esbuild lists them. */
export function licenceNotices(root: string, inputs: readonly string[]): string {
  const packages = Map.groupBy(inputs, input => /.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0]);
  const notices = [...packages].flatMap(([folder, files]) => {
    if (folder === undefined) return [];
    const read = (file: string) => readFileSync(join(root, file), 'utf8');
    const {name, version, license} = JSON.parse(read(`${folder}/package.json`));
    // A package that is a bundle itself has the notices of its parts beside its code.
    const texts = [...new Set([folder, ...files.map(file => join(file, '..'))])]
      .flatMap(place => readdirSync(join(root, place)).map(file => join(place, file)))
      .filter(file => /\/(licen[cs]es?|notice|copying)(-\w+)?(\.md|\.txt)?$/i.test(file))
      .map(read);
    const text =
      texts.join('\n') ||
      /^#+ licen[cs]e.*copyright.*/ims.exec(read(`${folder}/README.md`))?.[0] ||
      files.map(file => /\/\*[^/]*Copyright.*?\*\//s.exec(read(file))?.[0]).find(Boolean);
    if (text === undefined) throw new Error(`${name} has no licence notice that the build can find`);
    return [`== ${name} ${version} (${license ?? 'see below'})\n\n${text.trim()}\n`];
  });
  return ['pgaf contains code of these packages.\n', ...notices.toSorted()].join('\n');
}
