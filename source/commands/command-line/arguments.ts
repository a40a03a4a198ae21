import meow, {type TypedFlags} from 'meow';
import {commandsForWord} from '../../actions/command-synonyms.ts';
import {closestWord} from '../../config/parsing/closest-word.ts';
import {errorText, good, type Outcome, type Problem} from '../../outcome/outcome.ts';
import {commandList, fixedWords, mostWords} from './command-list.ts';
import type {CommandEntry, CommandName, commands} from './command-table.ts';
import {type CommandOption, commonOptions, type OptionValues, typedAs, wrongUsage} from './options.ts';

/** The flags of a command: its own, and those that every command takes. */
export type CommandFlags<Name extends CommandName = ''> = FlagsWith<(typeof commands)[Name]['options']>;

type FlagsWith<Own extends OptionValues> = TypedFlags<typeof commonOptions & Own>;

/** A parsed command line, before its command is looked up. */
export type CommandLine = {
  /** The arguments before `--`. */
  argv: readonly string[];
  /** The arguments after `--`, unchanged. */
  passedOn: readonly string[] | undefined;
  /** The command and its arguments. */
  words: readonly string[];
  flags: CommandFlags;
  /** The options that differ from their defaults. */
  given: readonly {key: string; typed: string; value: unknown}[];
};

/** Parses a command line with the options of all commands, because options may come before the name of the command. */
export function readCommandLine(all: readonly string[]): Outcome<CommandLine> {
  const end = all.indexOf('--');
  const known: OptionValues = Object.assign({}, commonOptions, ...commandList.map(({options}) => options));
  try {
    const argv = end < 0 ? all : all.slice(0, end);
    const {input: words, flags: values, unnormalizedFlags: flags} = parse(argv, known);
    const given = [];
    for (const [key, value] of Object.entries(values)) {
      const option = Object.hasOwn(known, key) ? known[key] : undefined;
      if (value === undefined || value === (option?.default ?? false)) continue;
      if (option === undefined) return unknownOption(key, known);
      const alias = option.aliases?.map(name => `--${name}`).find(name => argv.includes(name));
      const typed = alias ?? typedAs([key, option]);
      if (value === '') return wrongUsage(`${typed} needs a value`);
      given.push({key, typed, value});
    }
    return good({argv, passedOn: end < 0 ? undefined : all.slice(end + 1), words, flags, given});
  } catch (error) {
    return wrongUsage(errorText(error));
  }
}

/** The flags of a command, parsed with its own options. Refuses the words and options that it does not take. */
export function flagsOf<Own extends OptionValues>(
  {argv, words, given}: CommandLine,
  {usage, options, action}: Pick<CommandEntry, 'usage' | 'action'> & {options: Own},
): Outcome<FlagsWith<Own>> {
  if (action === undefined && words.length > mostWords(usage))
    return wrongUsage(`unexpected "${words.slice(mostWords(usage)).join(' ')}"`, `usage: pgaf ${usage}`);
  const taken: OptionValues = {...commonOptions, ...options};
  for (const {key, typed, value} of given) {
    const option = taken[key];
    if (option === undefined) return wrongUsage(`${['pgaf', ...fixedWords(usage)].join(' ')} takes no ${typed}`);
    if (option.type === 'string' && option.form?.[0](String(value)) === false)
      return wrongUsage(`${typed} must be ${option.form[1]}`);
    if (option.type === 'number' && option.range?.[0](Number(value)) === false)
      return wrongUsage(
        `${option.shortFlag === undefined ? typed : `-${option.shortFlag}`} must be ${option.range[1]}`,
      );
  }
  return good(parse(argv, options).unnormalizedFlags);
}

function parse<Own extends OptionValues>(argv: readonly string[], own: Own) {
  const flags = {...commonOptions, ...own};
  return meow({importMeta: import.meta, pkg: {name: 'pgaf'}, autoHelp: false, autoVersion: false, argv, flags});
}

/** The error for an unknown command. It suggests what the word means in other tools, the closest command, or those that contain the word: `pgaf stop` may mean `pgaf container stop`. */
export function unknownCommand(words: readonly string[]): Problem {
  const names = [...new Set(commandList.map(entry => fixedWords(entry.usage).join(' ')))];
  const close = closestWord(words.join(' '), names);
  const [first = ''] = words;
  const having = first.length < 3 ? [] : names.filter(name => name.split(' ').some(word => word.startsWith(first)));
  const other = commandsForWord(first);
  const meant = (other.length > 0 ? other : close === undefined ? having : [close]).map(name => `pgaf ${name}`);
  return wrongUsage(`there is no command "${words.join(' ')}"`, didYouMean(meant)).problem;
}

function unknownOption(key: string, known: OptionValues) {
  const unknown: CommandOption = {type: 'string', help: ''};
  const typed = key.length === 1 ? `-${key}` : typedAs([key, unknown]);
  const close = key.length === 1 ? undefined : closestWord(typed, Object.entries(known).map(typedAs));
  return wrongUsage(`unknown option ${typed}`, didYouMean(close === undefined ? [] : [close]));
}

function didYouMean(words: readonly string[]): string | undefined {
  return words.length === 0
    ? undefined
    : `did you mean ${new Intl.ListFormat('en', {type: 'disjunction'}).format(words)}?`;
}
