/** The texts of the files on a simulated disk, by their absolute paths. A directory exists as long as it has a file. */
export type SimulatedFiles = Map<string, string>;

/** The files below a directory, by their paths within it. */
export function filesBelow(files: ReadonlyMap<string, string>, directory: string): SimulatedFiles {
  const below = [...files].filter(([path]) => path.startsWith(`${directory}/`));
  return new Map(below.map(([path, text]) => [path.slice(directory.length + 1), text]));
}

/** The sorted names of the files and directories in a directory. */
export function namesIn(files: SimulatedFiles, directory: string): readonly string[] {
  const names = [...filesBelow(files, directory).keys()].map(path => path.replace(/\/.*/, ''));
  return [...new Set(names)].toSorted((one, other) => (one < other ? -1 : 1));
}
