import type {ConfigurationFile} from '../schema/configuration-schema.ts';

/** A duplicate in the file: the path of the second occurrence, and a function for its message, which names the line of the first. */
type DuplicateMistake = {path: PropertyKey[]; sentence(lineOf: (path: PropertyKey[]) => number): string};

/** Finds the mistakes that the schema cannot detect: duplicate names, and a second monitor. */
export function duplicateMistakes(content: ConfigurationFile): DuplicateMistake[] {
  const mistakes = repeated(
    content.clusters.map(({name}, index) => ({text: name, path: ['clusters', index, 'name']})),
    (name, line) => `a second cluster named \`${name}\` (the first is on line ${line}); choose another name`,
  );
  content.clusters.forEach((cluster, clusterIndex) => {
    const at = (host: number, ...more: PropertyKey[]) => ['clusters', clusterIndex, 'hosts', host, ...more];
    mistakes.push(
      ...repeated(
        cluster.hosts.map(({name}, index) => ({text: name, path: at(index, 'name')})),
        (name, line) =>
          `a second host named \`${name}\` (the first is on line ${line}); write each VM once, with its node and its monitor`,
      ),
    );
    const monitors = cluster.hosts.flatMap((host, index) => (host.monitor === undefined ? [] : [at(index, 'monitor')]));
    const [first, ...others] = monitors;
    for (const path of others) {
      mistakes.push({
        path,
        sentence: lineOf =>
          `a second monitor in cluster \`${cluster.name}\` (the first is on line ${first === undefined ? 0 : lineOf(first)}); each cluster has one monitor: write the second as a cluster of its own`,
      });
    }
  });
  return mistakes;
}

function repeated(
  entries: readonly {text: string; path: PropertyKey[]}[],
  sentence: (text: string, firstLine: number) => string,
): DuplicateMistake[] {
  const firsts = new Map<string, PropertyKey[]>();
  return entries.flatMap(({text, path}) => {
    const first = firsts.get(text);
    firsts.set(text, first ?? path);
    return first === undefined
      ? []
      : [{path, sentence: (lineOf: (path: PropertyKey[]) => number) => sentence(text, lineOf(first))}];
  });
}
