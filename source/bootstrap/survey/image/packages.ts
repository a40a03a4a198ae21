import {counted, fewNames} from '../../../text/words.ts';

/** Prints `NAME VERSION` for PostgreSQL, and for each package of an image that is based on Debian. */
export const packagesScript = `postgres --version | sed 's/^postgres (PostgreSQL) \\([^ ]*\\).*/PostgreSQL \\1/'; dpkg-query --show 2>/dev/null; :`;

function versionsIn(output: string): ReadonlyMap<string, string> {
  return new Map(
    [...output.matchAll(/^([^\s:]+)\S*\s+(\S+)$/gm)].map(([, name = '', version = '']) => [name, version]),
  );
}

/** Compares two outputs of `packagesScript`. The words begin with the versions of PostgreSQL. */
export function packageChanges(before: string, after: string): {count: number; words: string} {
  const [old, fresh] = [versionsIn(before), versionsIn(after)];
  const changed = [...new Set([...fresh.keys(), ...old.keys()])].filter(name => old.get(name) !== fresh.get(name));
  const versions = (name: string) =>
    `${name} ${[...new Set([old, fresh].map(each => each.get(name) ?? 'none'))].join(' -> ')}`;
  const packages = changed.filter(name => name !== 'PostgreSQL');
  const rest =
    packages.length === 0
      ? []
      : [`${counted(packages.length, 'changed package')}: ${fewNames(packages.map(versions))}`];
  return {count: changed.length, words: [versions('PostgreSQL'), ...rest].join('; ')};
}
