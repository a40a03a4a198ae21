import {commandsForWord} from '../../actions/command-synonyms.ts';
import {typedWord} from '../../text/quoting.ts';
import type {Binding} from '../keys/binding.ts';
import {type CommandForm, type MenuEntry, type PromptCommand, splitWords} from '../prompt/prompt.ts';
import {meaningOf} from './search-words.ts';
import {type MenuTask, type TaskSection, taskSections} from './tasks.ts';

/** What the menu knows of the window. `selected` is the selected row of the table; `isNode` is false for the monitor. */
export type MenuContext = {
  bindings: readonly Binding[];
  isFirstScreen: boolean;
  selected?: {name: string; host: string | null; isNode: boolean} | undefined;
};

const thisScreen = 'ON THIS SCREEN';

/** The entries that match the typed text, best match first. While nothing is typed: all entries, by situation. */
export function menuEntries(
  typed: string,
  commands: readonly PromptCommand[],
  context: MenuContext,
): readonly MenuEntry[] {
  const entries = allEntries(commands.flatMap(formsOf), context);
  const words = splitWords(typed.toLowerCase());
  if (words.length === 0) return entries;
  const {commands: meant, refusal, isExact} = meaningOf(words.join(' '));
  // A known phrase comes after the command of that name. Among other words, it comes after the entries that have them all.
  const rankOfMeant = (index: number) => (isExact ? 0.7 : 2.5) + index / 100;
  const ranked = entries.flatMap(entry => {
    const index = meant.indexOf(entry.note);
    const rank = Math.min(rankOf(entry, words) ?? 4, index < 0 ? 4 : rankOfMeant(index));
    return rank === 4 ? [] : {entry: {...entry, isFound: index >= 0 || hasWords(entry, typed)}, rank};
  });
  const note = refusal && {...refusal, usage: '', words: [], rest: [], note: '', isFound: true};
  return [...ranked, ...(note === undefined ? [] : [{entry: note, rank: rankOfMeant(0)}])]
    .toSorted((one, other) => one.rank - other.rank)
    .map(({entry}) => ({...entry, section: undefined}));
}

/** Whether an entry has all typed words. */
function hasWords({title, note, help}: MenuEntry, typed: string): boolean {
  const text = `${title} ${note} ${help}`.toLowerCase();
  return splitWords(typed.toLowerCase()).every(word => text.includes(word));
}

function allEntries(forms: readonly CommandForm[], context: MenuContext): readonly MenuEntry[] {
  const byName = Map.groupBy(forms, ({usage}) => usage.split(' ', 1)[0]);
  const listed = taskSections.flatMap(section =>
    section.tasks.flatMap(task => {
      const words = splitWords(task.line);
      const form = formFor(words, byName.get(words[0]));
      return form === undefined ? [] : {form, section, entry: taskEntry(task, form, section, context)};
    }),
  );
  const isMain = ({section, entry}: (typeof listed)[number]) =>
    section.node === 'main' && entry.unavailable === undefined;
  const isMore = (each: (typeof listed)[number]) => each.section.node !== undefined && !isMain(each);
  const used = new Set(listed.map(({form}) => form));
  const others = forms.filter(form => !used.has(form)).map(form => formEntry(form, context));
  const ofScreen = others.filter(({section}) => section === thisScreen);
  const titled = (title: string) => (each: (typeof listed)[number]) => ({
    ...each.entry,
    section: `${title} ${subjectOf(context)}`,
  });
  return [
    ...(context.isFirstScreen ? [] : ofScreen),
    ...listed.filter(isMain).map(titled('WITH')),
    ...listed.filter(({section}) => section.node === undefined).map(({entry}) => entry),
    ...listed.filter(isMore).map(titled('MORE WITH')),
    ...(context.isFirstScreen ? ofScreen : []),
    ...others.filter(({section}) => section !== thisScreen),
  ];
}

function subjectOf({selected}: MenuContext): string {
  if (selected === undefined) return 'A NODE';
  return `${selected.isNode ? selected.name : 'THE MONITOR'}${selected.host === null ? '' : ` ON ${selected.host}`}`;
}

function formsOf({name, parameters, help, usages, unavailable, binding}: PromptCommand): readonly CommandForm[] {
  return usages ?? [{usage: `${name} ${parameters}`.trim(), help, unavailable, binding}];
}

/** The form with the most required words that all fit the task's line. `named` are the forms that begin with its first word. */
function formFor(words: readonly string[], named: readonly CommandForm[] = []): CommandForm | undefined {
  const fits = (part: string, word = '') => part === word || (word !== '' && isPlaceholder(part));
  return named
    .map(form => ({form, parts: requiredParts(form.usage)}))
    .filter(({form, parts}) => !form.isCustom && parts.every((part, index) => fits(part, words[index])))
    .toSorted((one, other) => other.parts.length - one.parts.length)[0]?.form;
}

function taskEntry(task: MenuTask, form: CommandForm, {title, node}: TaskSection, context: MenuContext): MenuEntry {
  const parts = splitWords(task.line);
  const filled = withNode(parts, form.target, node === undefined ? undefined : context.selected);
  const command = [...filled.words, ...filled.rest].join(' ');
  const hasOptions = parts.some(part => part.startsWith('--'));
  return {
    ...filled,
    title: task.title,
    isIncomplete: filled.words.length < requiredParts(form.usage).length,
    section: title,
    usage: form.usage,
    note: parts.filter(part => !isPlaceholder(part) && part !== '--').join(' '),
    help: `${capitalized(form.help)}. ${task.isConsoleOnly ? `Or type :${command}` : `In a shell: pgaf ${command}`}`,
    key: hasOptions ? undefined : keyOf(form, context),
    unavailable: form.unavailable,
  };
}

function formEntry(form: CommandForm, context: MenuContext): MenuEntry {
  const {usage, help, unavailable, binding, target} = form;
  const parts = requiredParts(usage);
  return {
    ...withNode(parts, target, context.selected),
    title: capitalized(help),
    section: binding === undefined || binding.startsWith('action:') ? 'MORE' : thisScreen,
    usage,
    note: parts.filter(part => !isPlaceholder(part)).join(' '),
    help: `${capitalized(help)}. Or type :${usage}`,
    key: keyOf(form, context),
    unavailable,
  };
}

function keyOf({usage, binding = splitWords(usage)[0]}: CommandForm, {bindings}: MenuContext): string | undefined {
  return bindings.find(({id}) => id === binding)?.keys[0];
}

/** Fills in the node that was typed, or else the selected one, up to the first placeholder that needs an answer. */
function withNode(
  parts: readonly string[],
  typed: string | undefined,
  selected: MenuContext['selected'],
): Pick<MenuEntry, 'words' | 'rest'> {
  const known = parts.map(part => {
    if (part === 'NAME' || (part === 'NODE' && (typed !== undefined || selected?.isNode === true)))
      return typed ?? (selected && typedWord(selected.name));
    return isPlaceholder(part) ? undefined : part;
  });
  const end = known.includes(undefined) ? known.indexOf(undefined) : known.length;
  return {words: known.slice(0, end).filter(word => word !== undefined), rest: parts.slice(end)};
}

/** The words of a command after an answer, up to its next placeholder. */
export function withAnswer(
  {words, rest}: Pick<MenuEntry, 'words' | 'rest'>,
  answer: string,
): Pick<MenuEntry, 'words' | 'rest'> {
  const later = withNode(rest.slice(1), undefined, undefined);
  return {words: [...words, answer, ...later.words], rest: later.rest};
}

/** 0: the command begins with the words. 1: its title has them all. 2: its help does, or another tool calls it so. 3: it has their letters in order. */
function rankOf(entry: MenuEntry, words: readonly string[]): number | undefined {
  const begins = (parts: readonly string[]) =>
    words.every((word, index) => matchesWord(parts[index], word, index === words.length - 1));
  const typed = words.join(' ');
  const own = [...entry.words, ...entry.rest].filter(part => part.startsWith('--'));
  // A task with an option comes after the plain command, unless the option is typed.
  if (begins(splitWords(entry.note))) return own.length === 0 ? 0 : 0.2;
  if (begins(splitWords(entry.usage.replaceAll(/[[\]]/g, '')))) return own.length === 0 ? 0.4 : 0.6;
  if (hasWords({...entry, help: ''}, typed)) return 1;
  if (hasWords(entry, typed) || commandsForWord(typed).includes(entry.note)) return 2;
  return isSubsequence(words.join(''), entry.note) ? 3 : undefined;
}

function matchesWord(part: string | undefined, word: string, isLast: boolean): boolean {
  if (part === undefined) return false;
  if (isPlaceholder(part) && !part.includes('|')) return true;
  const choices = part.toLowerCase().split('|');
  return isLast ? choices.some(choice => choice.startsWith(word)) : choices.includes(word);
}

/** Whether a part of a usage is a placeholder: `NODE`, `WORDS...`, or a choice such as `on|off`. */
function isPlaceholder(part: string): boolean {
  return /^[A-Z]+(\.\.\.)?(\|[A-Z]+)*$/.test(part) || part.includes('|');
}

function requiredParts(usage: string): readonly string[] {
  return splitWords(usage.replaceAll(/\[[^\]]*\]/g, ''));
}

function capitalized(text: string): string {
  return text.replace(/^[a-z](?![a-z]*_)/, first => first.toUpperCase()).replace(/\.$/, '');
}

function isSubsequence(letters: string, text: string): boolean {
  let at = 0;
  for (const letter of letters) {
    at = text.indexOf(letter, at) + 1;
    if (at === 0) return false;
  }
  return true;
}
