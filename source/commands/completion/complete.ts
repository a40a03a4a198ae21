import {encodings} from '../../logs/encoding/find-encoding.ts';
import type {CommandEntry} from '../command-line/command-table.ts';
import {type CommandOption, commonOptions, type OptionValues, typedAs} from '../command-line/options.ts';

/** The suggestions for a command line: words with their descriptions, or `files` to let the shell complete file names. */
type Completion = readonly CompletionWord[] | 'files';

type CompletionWord = {word: string; help: string};

/** The names that can replace the placeholders in a command's usage. */
type Names = {
  clusters: readonly string[];
  /** The names of the nodes' containers and hosts. */
  nodes: readonly string[];
  monitors: readonly string[];
  hosts: readonly string[];
  scenarios: readonly string[];
};

/** The completions of the last word, which may be empty. `words` are the words after `pgaf`, and `list` has every command and action. */
export function complete(words: readonly string[], list: readonly CommandEntry[], names: Names): Completion {
  const last = words.at(-1) ?? '';
  const {plain, open} = withoutOptions(words.slice(0, -1), list);
  if (open !== undefined) return standingFor(open, names, last);
  // The argument of `help` is a command, so complete it like one.
  if (plain[0] === 'help' && !last.startsWith('-')) return complete([...plain.slice(1), last], list, names);
  const fitting = mostLiteral(list, plain);
  if (last.startsWith('-'))
    return beginning(
      last,
      optionsOf(fitting).flatMap(named =>
        [typedAs(named), ...(named[1].aliases ?? []).map(name => `--${name}`)].map(word => ({
          word,
          help: named[1].help,
        })),
      ),
    );
  const next = fitting.map(({usage, help}) => ({part: partsOf(usage)[plain.length], help}));
  // A scenario may also be given as a file. A dot or a slash marks a file name.
  if (next.some(({part}) => part === 'NAME|FILE') && /[./]/.test(last)) return 'files';
  if (next.some(({part}) => part === 'SOURCE')) return 'files';
  return beginning(
    last,
    next.flatMap(({part, help}) => completionsOf(part, names).map(word => ({word, help: part === word ? help : ''}))),
  );
}

/** Removes options and their values from the words. `open` is the placeholder of the last option, if its value is still missing. */
function withoutOptions(
  words: readonly string[],
  list: readonly CommandEntry[],
): {plain: string[]; open: string | undefined} {
  const plain: string[] = [];
  let open: string | undefined;
  for (const word of words) {
    if (open !== undefined) open = undefined;
    else if (word.startsWith('-')) open = valueFor(word, mostLiteral(list, plain)) ?? valueFor(word, list);
    else plain.push(word);
  }
  return {plain, open};
}

function valueFor(word: string, list: readonly CommandEntry[]): string | undefined {
  return optionsOf(list).find(
    ([key, option]) => typedAs([key, option]) === word || `-${option.shortFlag}` === word,
  )?.[1].takes;
}

/** The commands that can begin with these words. A literal match wins over a placeholder: in `set sync-standbys`, the second word is no node. */
export function mostLiteral(list: readonly CommandEntry[], words: readonly string[]): readonly CommandEntry[] {
  const counted = list.flatMap(entry => {
    const parts = partsOf(entry.usage);
    if (words.some((word, index) => !fits(parts[index], word))) return [];
    return [{entry, literal: words.filter((word, index) => parts[index] === word).length}];
  });
  const most = Math.max(0, ...counted.map(({literal}) => literal));
  return counted.filter(({literal}) => literal === most).map(({entry}) => entry);
}

function fits(part: string | undefined, word: string): boolean {
  if (part === undefined) return false;
  return /^[A-Z]/.test(part) || part.split('|').includes(word);
}

function completionsOf(part: string | undefined, names: Names): readonly string[] {
  if (part === undefined) return [];
  if (/^[a-z]/.test(part)) return part.split('|');
  switch (part) {
    case 'NODE':
      return names.nodes;
    case 'NAME':
      return [...names.nodes, ...names.monitors];
    case 'NAME|FILE':
      return names.scenarios;
    case 'HOST':
      return names.hosts;
    default:
      return [];
  }
}

function standingFor(placeholder: string, names: Names, last: string): Completion {
  if (placeholder === 'FILE' || (placeholder === 'SCENARIO' && /[./]/.test(last))) return 'files';
  const known: Readonly<Record<string, readonly string[]>> = {
    CLUSTER: names.clusters,
    NODE: names.nodes,
    NAME: [...names.nodes, ...names.monitors],
    SCENARIO: names.scenarios,
    ENCODING: encodings,
  };
  return beginning(
    last,
    (known[placeholder] ?? []).map(word => ({word, help: ''})),
  );
}

/** The options of the given commands, plus those that every command accepts. */
function optionsOf(entries: readonly CommandEntry[]): readonly (readonly [string, CommandOption])[] {
  return [...entries.map(({options}) => options), commonOptions].flatMap((options: OptionValues) =>
    Object.entries(options),
  );
}

/** The words that begin with what is typed, without duplicates. */
function beginning(typed: string, words: readonly CompletionWord[]): readonly CompletionWord[] {
  const found = new Map<string, CompletionWord>();
  for (const each of words) if (each.word.startsWith(typed) && !found.has(each.word)) found.set(each.word, each);
  return [...found.values()];
}

/** The mandatory words and placeholders of a command's usage. */
export function partsOf(usage: string): readonly string[] {
  return usage
    .replaceAll(/\[[^\]]*\]/g, '')
    .split(/\s+/)
    .filter(part => part !== '' && part !== '--');
}
