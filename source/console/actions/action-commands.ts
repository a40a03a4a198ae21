import type {Action, ActionKind, Situation} from '../../actions/action.ts';
import {available, mayChange} from '../../actions/checks/availability.ts';
import {actionKinds} from '../../actions/registry.ts';
import {targetNames, withTarget} from '../../actions/target.ts';
import {readRequest, readUsage, takesNodeName, wordsThatFollow} from '../../actions/usage.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {ConsoleContext} from '../console-context.ts';
import {type CommandForm, type PromptCommand, promptWords} from '../prompt/prompt.ts';
import {onSelected} from './bound-action.ts';

type ActionCommandContext = Pick<ConsoleContext, 'kinds' | 'situation' | 'selected'> & {
  /** The text that the user has typed at the prompt so far. */
  typed: string;
  start(action: Action, forced: boolean): void;
  /** Forces a command that is no action of the registry, such as `update`. Returns false if the words name none. */
  forcePrepared(words: readonly string[]): boolean;
};

/** Returns a prompt command for each action, plus `:force`, which runs an action even though its checks failed. */
export function actionCommands(context: ActionCommandContext): readonly PromptCommand[] {
  const {kinds} = context;
  const names = [...new Set(kinds.map(firstWord))];
  return [
    ...names.map(name => actionCommand(name, context)),
    {
      name: 'force',
      parameters: 'ACTION...',
      help: 'run an action even though checks failed, where that is allowed; recorded in the audit log',
      complete: before =>
        before.length === 0 ? names : wordsThatFollow(before, kinds, targetNames(context.situation())),
      run: words =>
        !names.includes(words[0] ?? '') && context.forcePrepared(words) ? good({}) : start(words, context, true),
    },
  ];
}

function actionCommand(name: string, context: ActionCommandContext): PromptCommand {
  const kinds = context.kinds.filter(kind => firstWord(kind) === name);
  return {
    name,
    parameters: '[WORDS...]',
    usages: kinds.map(kind => entryOf(kind, context)),
    help: kinds.map(kind => kind.help).join('; '),
    complete: before => wordsThatFollow([name, ...before], kinds, targetNames(context.situation())),
    run: words => start([name, ...words], context, false),
  };
}

/** Builds the menu's form for an action. It says why the action cannot start on the typed node, or else on the selected node. */
function entryOf(kind: ActionKind, {situation, selected, typed}: ActionCommandContext): CommandForm {
  const now = situation();
  const words = promptWords(typed);
  const target = typedTarget(kind, words);
  const request =
    target === undefined ? good(onSelected(kind, selected())) : withTarget(now, kind, {node: target}, selected());
  const whole = readAction(words, [kind], now, selected());
  const action = whole.ok ? whole.value : request.ok ? kind.of(request.value) : undefined;
  // While the node name is incomplete, show only a reason that makes the action unavailable for every node.
  const possible = action?.available(now) ?? (kind.tier === 'read' ? available : mayChange(now));
  const {usage, help} = kind;
  return {
    usage,
    help,
    isCustom: !actionKinds.includes(kind),
    ...(kind.key !== undefined && {binding: `action:${kind.key}`}),
    ...(target === undefined || !request.ok ? {} : {target}),
    ...(possible.available ? {} : {unavailable: possible.reason}),
  };
}

/** Returns the typed node name, if the words before it match the usage of this action. */
function typedTarget(kind: ActionKind, words: readonly string[]): string | undefined {
  const {parts} = readUsage(kind.usage);
  const place = parts.findIndex(part => part.part === 'placeholder' && takesNodeName(part.placeholder));
  const isThisKind = parts.slice(0, place).every((part, index) => part.part === 'word' && part.word === words[index]);
  return place !== -1 && isThisKind ? words[place] : undefined;
}

function start(
  words: readonly string[],
  {kinds, situation, selected, start: open}: ActionCommandContext,
  forced: boolean,
): Outcome<Record<string, never>> {
  const read = readAction(words, kinds, situation(), selected());
  if (!read.ok) return read;
  const possible = read.value.available(situation());
  if (!possible.available) return bad('configuration', `${read.value.title} is not possible: ${possible.reason}`);
  open(read.value, forced);
  return good({});
}

/** Parses the typed words into an action. If they name no node, the action applies to the selected node. */
function readAction(
  words: readonly string[],
  kinds: readonly ActionKind[],
  situation: Situation,
  selected: string | undefined,
): Outcome<Action> {
  const options = new Map<string, string | true>();
  const plain: string[] = [];
  for (const [index, word] of words.entries()) {
    const option = /^--([^=]+)(?:=(.*))?$/.exec(word);
    if (option?.[1] !== undefined) options.set(option[1], option[2] ?? true);
    else if (takesValue(words[index - 1], kinds)) options.set((words[index - 1] ?? '').slice(2), word);
    else plain.push(word);
  }
  const read = readRequest(plain, options, kinds, selected, ':');
  if (!read.ok) return read;
  const request = withTarget(situation, read.value.kind, read.value.request, selected);
  return request.ok ? good(read.value.kind.of(request.value)) : request;
}

/** Whether a command-line option takes the next word as its value. */
function takesValue(option: string | undefined, kinds: readonly ActionKind[]): boolean {
  if (option === undefined || !option.startsWith('--') || option.includes('=')) return false;
  return kinds.some(kind =>
    readUsage(kind.usage).options.some(each => `--${each.name}` === option && each.takes !== undefined),
  );
}

function firstWord(kind: ActionKind): string {
  return kind.usage.split(' ')[0] ?? '';
}
