import {globSync, readFileSync} from 'node:fs';

/** The texts of the programs in source/programs, by their paths there. */
export function programFiles(root: string): Readonly<Record<string, string>> {
  const folder = `${root}source/programs`;
  const paths = globSync('**/*.{sh,sql,lua,awk,sed}', {cwd: folder}).toSorted();
  return Object.fromEntries(paths.map(path => [path, readFileSync(`${folder}/${path}`, 'utf8')]));
}
