import meow from 'meow';
import {bad, errorText, good, type Outcome, type Problem} from '../../cluster/problem.ts';
import {closestWord} from '../../config/parsing/closest-word.ts';
import {commandList, commandsCalled, fixedWords, mostWords, youngerWords} from './command-list.ts';
import {actionOptions, type CommandOption, commonOptions, options, optionsOfActions, typedAs} from './options.ts';

/** What the command line says: the words (command and its arguments) and the flags, or a usage problem. */
export type Arguments = {
  words: readonly string[];
  /** What stands behind `--`, as it is. */
  argv: readonly string[] | undefined;
  flags: Flags;
  /** Options that usages of actions name, as far as they were given, by their names. */
  actionOptions: ReadonlyMap<string, string | true>;
};

export type Flags = {
  config: string | undefined;
  cluster: string | undefined;
  formation: string | undefined;
  readOnly: boolean;
  color: boolean;
  logFile: string | undefined;
  json: boolean;
  showPassword: boolean;
  all: boolean;
  watch: boolean;
  changes: boolean;
  timeout: number;
  count: number;
  follow: boolean;
  output: string | undefined;
  full: boolean;
  redact: boolean;
  tail: number | undefined;
  grep: string | undefined;
  level: string | undefined;
  secrets: boolean;
  encoding: string | undefined;
  dryRun: boolean;
  yes: boolean;
  force: boolean;
  plan: boolean;
  resume: boolean;
  rolling: boolean;
  replace: string | undefined;
  rebuildMonitor: boolean;
  changeAddresses: boolean;
  rotatePasswords: boolean;
  ssl: boolean;
  removeAccess: boolean;
  keepPassword: boolean;
  details: boolean;
  database: string | undefined;
  teardown: string | undefined;
  restore: string | undefined;
  rate: string | undefined;
  scenario: string | undefined;
  speed: number;
  seed: number;
  nodes: number;
  groups: number;
  step: boolean;
  write: boolean;
  tty: boolean;
  interactive: boolean;
  archive: string | undefined;
  help: boolean;
  version: boolean;
};

/** Speeds above this only keep the machine busy. Simulated seconds a second. */
export const mostSpeed = 100;

/** Parses argv (without the program's name): a known command, with options that it takes. */
export function parseArguments(argv: readonly string[], version: string): Outcome<Arguments> {
  const ofActions = actionOptions();
  const actionFlags: Record<string, {type: 'string' | 'boolean'}> = Object.fromEntries(
    [...ofActions].map(([key, {takes}]) => [key, {type: takes === undefined ? ('boolean' as const) : 'string'}]),
  );
  const end = argv.indexOf('--');
  try {
    const {
      input: words,
      flags: all,
      unnormalizedFlags,
    } = meow({
      importMeta: import.meta,
      argv: end < 0 ? [...argv] : argv.slice(0, end),
      pkg: {name: 'pgaf', version},
      autoHelp: false,
      autoVersion: false,
      flags: {...actionFlags, ...options},
    });
    const given = givenKeys(all);
    const unknown = given.find(key => !Object.hasOwn(options, key) && !ofActions.has(key));
    if (unknown !== undefined) return unknownOption(dashes(unnormalizedFlags, unknown));
    for (const key of given) if (all[key] === '') return usage(`${typedAs(key)} needs a value`);
    const {config, cluster, formation, logFile, scenario, archive, output, tail, grep, level, encoding, ...rest} = all;
    const flags = {...rest, nodes: rest.nodes ?? rest.groups * nodesPerGroup};
    const wrong = flags.help || flags.version ? undefined : (unfitting(words, given) ?? outOfRange(flags));
    if (wrong !== undefined) return {ok: false, problem: wrong};
    const actionOptionsGiven = [...ofActions].flatMap(([key, {name, takes}]): [string, string | true][] =>
      given.includes(key) ? [[name, takes === undefined ? true : String(all[key])]] : [],
    );
    return good({
      words,
      argv: end < 0 ? undefined : argv.slice(end + 1),
      flags: {...flags, config, cluster, formation, logFile, scenario, archive, output, tail, grep, level, encoding},
      actionOptions: new Map(actionOptionsGiven),
    });
  } catch (error) {
    return usage(errorText(error));
  }
}

/** What differs from what holds when it is not given. */
function givenKeys(flags: Readonly<Record<string, unknown>>): readonly string[] {
  const standards: Readonly<Record<string, CommandOption>> = options;
  return Object.keys(flags).filter(
    key => flags[key] !== undefined && flags[key] !== (standards[key]?.default ?? false),
  );
}

/** That there are too many words, or that the command does not take one of the options. What is no command of pgaf may be an action of a team's own. */
function unfitting(words: readonly string[], given: readonly string[]): Problem | undefined {
  const [entry = actionOfATeam] = commandsCalled(words);
  const name = entry.action === undefined ? fixedWords(entry.usage).join(' ') : (words[0] ?? '');
  if (!youngerWords.includes(words[0] ?? '')) {
    const surplusWords = surplusOf(words);
    if (surplusWords !== undefined) return surplusWords;
  }
  const taken: readonly string[] = [...commonOptions, ...entry.options, ...Object.keys(entry.optionsOfActions ?? {})];
  const surplus = given.find(
    key => !taken.includes(key) && (entry.action === undefined || Object.hasOwn(options, key)),
  );
  if (surplus === undefined) return undefined;
  return usage(`${`pgaf ${name}`.trimEnd()} takes no ${typedAs(surplus)}`).problem;
}

/** That there are more words than the command takes. */
export function surplusOf(words: readonly string[]): Problem | undefined {
  const [entry] = commandsCalled(words);
  if (entry === undefined || entry.action !== undefined || words.length <= mostWords(entry.usage)) return undefined;
  const surplus = words.slice(mostWords(entry.usage)).join(' ');
  return bad('configuration', `unexpected "${surplus}"`, {remedy: `usage: pgaf ${entry.usage}`}).problem;
}

/** What the configuration of a cluster may have in it. */
const actionOfATeam = {usage: 'ACTION', options: optionsOfActions, optionsOfActions: {}, action: true};

/** That there is no such command, with the closest one, or with those that have this word: `pgaf stop` may mean `pgaf container stop`. */
export function unknownCommand(words: readonly string[]): Problem {
  const names = [...new Set(commandList.map(entry => fixedWords(entry.usage).join(' ')))];
  const close = closestWord(words.join(' '), names);
  const [first = ''] = words;
  const having = first.length < 3 ? [] : names.filter(name => name.split(' ').some(word => word.startsWith(first)));
  const meant = close === undefined ? having : [close];
  return bad('configuration', `there is no command "${words.join(' ')}"`, {
    remedy: meant.length === 0 ? seeHelp : `did you mean ${eitherOf(meant.map(name => `pgaf ${name}`))}?`,
  }).problem;
}

function eitherOf(words: readonly string[]): string {
  return new Intl.ListFormat('en', {type: 'disjunction'}).format(words);
}

function unknownOption(typed: string) {
  const known = [...Object.keys(options).map(typedAs), ...[...actionOptions().values()].map(({name}) => `--${name}`)];
  const close = typed.startsWith('--') ? closestWord(typed, known) : undefined;
  return bad('configuration', `unknown option ${typed}`, {
    remedy: close === undefined ? seeHelp : `did you mean ${close}?`,
  });
}

/** Seconds. */
const longestTimeout = 3600;

type Numbers = Pick<Flags, 'count' | 'speed' | 'seed' | 'nodes' | 'groups' | 'timeout'>;

function outOfRange({count, speed, seed, nodes, groups, timeout}: Numbers) {
  if (!(timeout > 0 && timeout <= longestTimeout))
    return usage(`--timeout must be a number of seconds above 0 and at most ${longestTimeout}`).problem;
  if (!Number.isInteger(count) || count < 0) return usage('-n must be a whole number').problem;
  if (!(speed > 0 && speed <= mostSpeed))
    return usage(`--speed must be a number above 0 and at most ${mostSpeed}`).problem;
  if (!Number.isInteger(seed)) return usage('--seed must be a whole number').problem;
  if (!Number.isInteger(groups) || groups < 1 || groups > 100)
    return usage('--groups must be a whole number from 1 to 100').problem;
  if (!Number.isInteger(nodes) || nodes < groups || nodes > 300)
    return usage(`--nodes must be a whole number from ${groups} to 300, at least one for each group`).problem;
  if (nodes % groups !== 0) return usage(unevenWords(nodes, groups)).problem;
  return undefined;
}

/** Nodes of a simulated group when nothing is said of them. */
const nodesPerGroup = 3;

function unevenWords(nodes: number, groups: number): string {
  const fewer = nodes - (nodes % groups);
  const near = fewer + groups > 300 ? `${fewer}` : `${fewer} or ${fewer + groups}`;
  return `--nodes ${nodes} cannot be divided evenly among ${groups} groups: ${near} can`;
}

function dashes(unnormalized: Record<string, unknown>, name: string): string {
  const typed =
    Object.keys(unnormalized).find(each => each.replaceAll('-', '').toLowerCase() === name.toLowerCase()) ?? name;
  return typed.length === 1 ? `-${typed}` : `--${typed}`;
}

const seeHelp = 'pgaf --help lists the commands and options';

function usage(message: string) {
  return bad('configuration', message, {remedy: seeHelp});
}
