import {commandsForWord} from '../../actions/command-synonyms.ts';
import {closestWord} from '../../config/parsing/closest-word.ts';
import {commandWords} from '../../exec/command-words.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {typedWord} from '../../text/quoting.ts';

/** A command that can be typed after `:`. The prompt, its completion and its help are generated from a table of these commands. */
export type PromptCommand = {
  /** One word, or two for a subcommand. */
  name: string;
  /** Other names for the command. */
  aliases?: readonly string[];
  /** The usage after the command's name, such as `NAME [SECONDS]` or `WORDS...`. Brackets mark optional parts. Empty if there are no parameters. */
  parameters: string;
  /** A short description for the help. */
  help: string;
  /** The forms of a command that has several. Each is an entry of the menu. */
  usages?: readonly CommandForm[];
  /** The id of the key that does the same. */
  binding?: string;
  /** Why the command is unavailable at the moment. */
  unavailable?: string;
  /** The completions for the next word, given the words before it. */
  complete?(before: readonly string[]): readonly string[];
  /** Runs the command. `text` is everything after the command's name, as the user typed it. */
  run(words: readonly string[], text: string): PromptAnswer | Promise<PromptAnswer>;
};

/** The result of a prompt command: a notice or a page. It has neither when the effect is visible anyway. */
export type PromptAnswer = Outcome<{text?: string; page?: {title: string; lines: readonly string[]; copied?: string}}>;

/** One form of a command. */
export type CommandForm = {
  usage: string;
  help: string;
  unavailable?: string | undefined;
  /** The id of the key that does the same. */
  binding?: string | undefined;
  /** An action of the configuration. It may have the name of one of pgaf's commands, but is not that task. */
  isCustom?: boolean;
  /** The node that the user has named in the prompt line. */
  target?: string;
};

/** One row of the menu. */
export type MenuEntry = {
  title: string;
  /** The syntax of its command. */
  usage: string;
  /** The heading above it. Absent in a filtered list. */
  section?: string | undefined;
  /** The words of the command that are known, and the rest of its usage, which may have placeholders. */
  words: readonly string[];
  rest: readonly string[];
  /** The command cannot run without the rest. */
  isIncomplete?: boolean;
  /** False for a guess at a typo: it neither has the typed words, nor is what they mean. */
  isFound?: boolean;
  /** What the right edge shows: the command, or a note on a choice. */
  note: string;
  /** The text below the list while the entry is selected. */
  help: string;
  key?: string | undefined;
  unavailable?: string | undefined;
};

/** The state of the `:` prompt: the typed text, the completions for its last word, and the entries of the menu that match it. */
export type PromptState = {
  typed: string;
  candidates: readonly string[];
  entries: readonly MenuEntry[];
  /** Present while the menu asks for an argument of this command. */
  asking?: (Pick<MenuEntry, 'words' | 'rest'> & {title: string}) | undefined;
  /** The index of the selected entry, which the enter key takes instead of the typed text; undefined when none is selected. */
  chosen: number | undefined;
};

/** Parses a prompt line into a command and its words. The error suggests the closest command, or says what is missing. */
export function readLine(
  line: string,
  commands: readonly PromptCommand[],
): Outcome<{command: PromptCommand; words: readonly string[]; text: string}> {
  const all = promptWords(line);
  const [name = ''] = all;
  const command = commandOf(all, commands);
  if (command === undefined) {
    const names = commands.map(each => each.name);
    const close =
      commandsForWord(name).find(each => names.includes(each) || names.includes(each.split(' ')[0] ?? '')) ??
      closestWord(name, names);
    const meant = close === undefined ? 'the menu lists all commands: press ?' : `did you mean :${close}?`;
    return bad('configuration', `there is no :${name}`, {remedy: meant});
  }
  const words = all.slice(splitWords(command.name).length);
  const parameters = splitWords(command.parameters);
  const needed = parameters.filter(parameter => !parameter.startsWith('[')).length;
  const most = parameters.at(-1)?.includes('...') === true ? Number.POSITIVE_INFINITY : parameters.length;
  if (words.length < needed || words.length > most) {
    const usage = `:${command.name} ${command.parameters}`.trim();
    return bad('configuration', most === 0 ? `type only :${command.name}` : `usage: ${usage}`);
  }
  return good({
    command,
    words,
    text: splitWords(command.name).reduce(rest => rest.replace(/^\S+\s*/, ''), line.trim()),
  });
}

/** Completes a line on tab: adds the common prefix of the matches, and a space after a unique match. Returns the candidates if there are several. */
export function completeLine(
  line: string,
  commands: readonly PromptCommand[],
): Pick<PromptState, 'typed' | 'candidates'> {
  const words = splitWords(line);
  const last = /\s$/.test(line) || line === '' ? '' : (words.pop() ?? '');
  const fitting = wordsAfter(words, commands).flatMap(word => {
    const typed = typedWord(word);
    return word.startsWith(last) || typed.startsWith(last) ? [typed] : [];
  });
  const start = line.slice(0, line.length - last.length);
  const [only, ...others] = fitting;
  if (only === undefined) return {typed: line, candidates: []};
  if (others.length === 0) return {typed: `${start}${only} `, candidates: []};
  return {typed: start + longer(last, commonStart(fitting)), candidates: fitting};
}

function wordsAfter(words: readonly string[], commands: readonly PromptCommand[]): readonly string[] {
  const ofNames = commands.flatMap(({name}) => {
    const parts = splitWords(name);
    return words.every((word, index) => parts[index] === word) ? (parts[words.length] ?? []) : [];
  });
  const command = commandOf(words, commands);
  const own = command?.complete?.(words.slice(splitWords(command.name).length)) ?? [];
  return [...new Set([...ofNames, ...own])];
}

/** The command with which these words begin. */
export function commandOf(
  [first = '', second]: readonly string[],
  commands: readonly PromptCommand[],
): PromptCommand | undefined {
  const named = (name: string) => commands.find(each => each.name === name || each.aliases?.includes(name) === true);
  return (second === undefined ? undefined : named(`${first} ${second}`)) ?? named(first);
}

/** The words of a prompt line. A name in quotes is one word, as in a shell. In a line without one, such as a search, a quote or a backslash is plain text. */
export function promptWords(line: string): readonly string[] {
  const words = /\s['"]/.test(line) ? commandWords(line) : undefined;
  return words?.ok === true ? words.value : splitWords(line);
}

function longer(one: string, other: string): string {
  return one.length > other.length ? one : other;
}

export function splitWords(line: string): string[] {
  return line.split(/\s+/).filter(word => word !== '');
}

function commonStart(words: readonly string[]): string {
  let start = words[0] ?? '';
  for (const word of words) while (!word.startsWith(start)) start = start.slice(0, -1);
  return start;
}
