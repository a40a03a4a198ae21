import {bad, errorText} from '../../outcome/outcome.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import {typedWord} from '../../text/quoting.ts';
import type {WindowContext} from '../keys/navigation.ts';
import {keyOf, typeInto} from '../keys/typing.ts';
import {type MenuContext, menuEntries, withAnswer} from '../menu/menu-entries.ts';
import type {ArgumentQuestion} from '../menu/questions.ts';
import {
  commandOf,
  completeLine,
  type MenuEntry,
  type PromptCommand,
  type PromptState,
  readLine,
  splitWords,
} from './prompt.ts';

/** The `:` prompt of a console, with the menu above it. */
export type PromptLine = {
  /** Opens the menu. With a list of command lines, it has only their entries. Their commands get the words `more`. */
  open(only?: readonly string[], more?: readonly string[]): void;
  /** Starts the entry of this command, as the menu would. */
  start(command: string, more?: readonly string[]): void;
  /** Handles a key while the prompt is open. Returns false when it is closed. */
  press(event: KeyEvent): boolean;
};

/** Where the prompt gets its entries. `commands` receives the text so far, which may name a node. */
export type PromptSource = {
  commands(typed?: string): readonly PromptCommand[];
  menu(): MenuContext;
  questionFor?(placeholder: string, words: readonly string[]): ArgumentQuestion;
};

type PartialCommand = Pick<MenuEntry, 'words' | 'rest'>;

const mostRemembered = 100;

/** Creates the `:` prompt. The arrows select an entry of the menu. Above the first entry, they recall earlier lines. */
export function promptLine({store, set, answered, show: showScreen}: WindowContext, source: PromptSource): PromptLine {
  const {commands} = source;
  const show = (prompt: PromptState | undefined) => set({prompt}, true);
  const entriesFor = (typed: string) => menuEntries(typed, commands(typed), source.menu());
  const history: string[] = [];
  let at = 0;

  function run(line: string): void {
    show(undefined);
    if (line.trim() === '') return;
    if (history.at(-1) !== line) history.push(line);
    if (history.length > mostRemembered) history.shift();
    const read = readLine(line, commands());
    if (!read.ok) {
      answered(read);
      return;
    }
    const {command, words, text} = read.value;
    void Promise.resolve(command.run(words, text)).then(answered, error =>
      answered(bad('internal', `:${command.name}: ${errorText(error)}`)),
    );
  }

  /** A command runs as it is typed. Other words select the best entry that has them. */
  function type(typed: string, candidates: readonly string[] = []): void {
    const entries = entriesFor(typed);
    const command = commandOf(splitWords(typed), commands());
    const isCommand = command !== undefined && (command.parameters !== '' || readLine(typed, [command]).ok);
    const isFound = !isCommand && entries[0] !== undefined && entries[0].isFound !== false;
    show({typed, candidates, entries, chosen: isFound ? 0 : undefined});
  }

  const questionOf = ({words, rest: [placeholder = '']}: PartialCommand): ArgumentQuestion =>
    source.questionFor?.(placeholder, words) ?? {title: `Type ${placeholder}`, choices: []};

  function start(command: PartialCommand): void {
    const {known} = questionOf(command);
    if (command.rest.length === 0) run(command.words.join(' '));
    else if (known === undefined) ask(command, '');
    else start(withAnswer(command, typedWord(known)));
  }

  function ask({words, rest}: PartialCommand, answer: string): void {
    const {title, choices} = questionOf({words, rest});
    const entries = choices
      .filter(([choice]) => choice.toLowerCase().startsWith(answer.toLowerCase()))
      .map(([choice, note = '']) => ({
        ...withAnswer({words, rest}, choice),
        title: choice,
        usage: '',
        section: title,
        note,
        help: '',
      }));
    const chosen = answer === '' && entries.length > 0 ? 0 : undefined;
    show({typed: `${words.join(' ')} ${answer}`, candidates: [], entries, chosen, asking: {title, words, rest}});
  }

  /** What is typed after the words of the command that asks; undefined once the user has deleted from these. */
  function answerIn(typed: string, {words}: PartialCommand): string | undefined {
    const before = `${words.join(' ')} `;
    return typed.startsWith(before) ? typed.slice(before.length) : undefined;
  }

  function edit({asking}: PromptState, typed: string): void {
    const answer = asking && answerIn(typed, asking);
    if (asking === undefined || answer === undefined) type(typed);
    else ask(asking, answer);
  }

  function up(before: PromptState): void {
    const {chosen = 0, typed, asking} = before;
    if (chosen > 0) show({...before, chosen: chosen - 1});
    else if (before.chosen !== undefined && typed !== '') show({...before, chosen: undefined});
    else if (asking === undefined && history.length > 0) {
      at = Math.max(0, at - 1);
      type(history[at] ?? typed);
    }
  }

  function down(before: PromptState): void {
    if (before.chosen === undefined && at < history.length) {
      at += 1;
      type(history[at] ?? '');
    } else step(before, 1);
  }

  function step(before: PromptState, by: number): void {
    if (before.entries.length > 0)
      show({...before, chosen: Math.max(0, Math.min(before.entries.length - 1, (before.chosen ?? -1) + by))});
  }

  function enter({typed, entries, chosen, asking}: PromptState): void {
    const answer = asking && answerIn(typed, asking)?.trim();
    const entry = entries[chosen ?? -1];
    if (entry !== undefined) start(entry);
    else if (asking === undefined) start(incomplete(typed, entries) ?? {words: [typed], rest: []});
    else if (answer)
      start(withAnswer(asking, questionOf(asking).isText && !/^'.*'$/.test(answer) ? typedWord(answer) : answer));
  }

  /** The entry of a typed command that lacks a required argument. */
  function incomplete(typed: string, entries: readonly MenuEntry[]): MenuEntry | undefined {
    const line = splitWords(typed).join(' ');
    return entries.find(({words, isIncomplete}) => isIncomplete === true && words.join(' ') === line);
  }

  function complete(before: PromptState): void {
    const entry = before.entries[before.chosen ?? -1];
    const {typed, candidates} = completeLine(before.typed, commands());
    const isCompleted = (before.chosen ?? 0) === 0 && (typed !== before.typed || candidates.length > 0);
    if (entry === undefined || (isCompleted && before.asking === undefined)) type(typed, candidates);
    else type(`${entry.words.join(' ')}${entry.rest.length === 0 ? '' : ' '}`);
  }

  function showKeys(): void {
    show(undefined);
    if (store.getState().screens.at(-1)?.name !== 'help') showScreen({name: 'help', scroll: 0});
  }

  const entriesOf = (lines: readonly string[], more: readonly string[] = []) => {
    const all = entriesFor('').map(each => ({...each, words: [...each.words, ...more.map(typedWord)]}));
    return lines.flatMap(line => all.filter(({note}) => note === line).slice(0, 1));
  };

  return {
    open(only, more) {
      at = history.length;
      if (only === undefined) type('');
      else
        show({
          typed: '',
          candidates: [],
          entries: entriesOf(only, more).map(each => ({...each, section: undefined})),
          chosen: 0,
        });
    },
    start(command, more) {
      at = history.length;
      start(entriesOf([command], more)[0] ?? {words: [command], rest: []});
    },
    press(event) {
      const before = store.getState().prompt;
      if (before === undefined) return false;
      const key = keyOf(event);
      const closes = before.typed === '' ? ['backspace', 'left', '?', 'f1'] : [];
      if (['escape', 'ctrl-c', ...closes].includes(key)) show(undefined);
      else if (key === 'enter') enter(before);
      else if (key === 'tab' && before.typed === '') showKeys();
      else if (key === 'tab') complete(before);
      else if (key === 'up' || key === 'ctrl-p') up(before);
      else if (key === 'down' || key === 'ctrl-n') down(before);
      else if (key === 'pagedown' || key === 'pageup') step(before, key === 'pageup' ? -10 : 10);
      else if (typeInto(before.typed, event) !== before.typed) edit(before, typeInto(before.typed, event));
      return true;
    },
  };
}
