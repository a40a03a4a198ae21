import {notedFile} from '../../postgres/setup/node-parameters.ts';
import {validateParameters, withoutLibraries} from './validate-parameters.ts';

/** The parameters that a bootstrap has set, by name. Null means that the parameter was reset, and may still wait for a restart. */
type NotedParameters = ReadonlyMap<string, string | null>;

/** The text of the notes file, one line per parameter: `work_mem = 64MB`, or only `work_mem` after a reset. */
export function notedText(noted: NotedParameters): string {
  return [...noted].map(([name, value]) => `${value === null ? name : `${name} = ${value}`}\n`).join('');
}

export function parseNoted(text: string): NotedParameters {
  const lines = text.split('\n').flatMap(line => {
    const [, name, value] = /^([a-z0-9_.]+)(?: = (.*))?$/.exec(line) ?? [];
    return name === undefined ? [] : [[name, value ?? null] as const];
  });
  return new Map(lines);
}

/** The content of the notes file before and after parameters are changed. A parameter that is neither configured nor reset is somebody else's. */
export function notesFor(
  noted: NotedParameters,
  set: readonly {name: string; to: string}[],
  reset: readonly string[],
  isOurs: (name: string) => boolean,
): {before: NotedParameters; after: NotedParameters} {
  const before = new Map([...noted, ...set.map(({name, to}) => [name, to] as const)]);
  const after = [...before].flatMap(([name, value]) => {
    if (reset.includes(name)) return [[name, null] as const];
    return isOurs(name) ? [[name, value] as const] : [];
  });
  return {before, after: new Map(after)};
}

/**
 * Tests the new parameters, then runs the SQL on standard input. Arguments: the port, the notes before and after the change, the new configuration
 * lines, and the names of the reset parameters. The first notes are written before anything is set, so that an interruption leaves no parameter without
 * a note.
 */
export const setParametersScript = [
  'set -e',
  validateParameters,
  `export 'PGOPTIONS=${withoutLibraries}'`,
  `noted="$PGDATA/${notedFile}"`,
  'note() { (umask 077; printf %s "$1" >"$noted.new"); sync "$noted.new"; mv "$noted.new" "$noted"; }',
  'note "$2"',
  'psql -X -q -v ON_ERROR_STOP=1 -p "$1" -d postgres',
  'note "$3"',
].join('\n');
