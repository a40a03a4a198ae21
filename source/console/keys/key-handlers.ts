import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import {answerByKey} from '../sessions/question.ts';
import type {ConsoleState, Screen} from '../store.ts';
import type {Binding} from './binding.ts';
import {bindingAmong} from './bindings.ts';
import {asUsual} from './key-map.ts';
import {keyOf} from './typing.ts';

/** Takes a key; false: the next handler gets it. */
type KeyHandler = (event: KeyEvent) => boolean;

/** What a key does: the first handler that takes it decides. `run` does what a binding says. */
export function pressing(
  context: ConsoleContext,
  parts: ConsoleParts,
  prompt: PromptLine,
  {run, suspend}: {run(binding: Binding): void; suspend(): void},
): (event: KeyEvent) => void {
  const {store, set} = context;
  const isOn = (name: Screen['name']) => context.screen().name === name;
  /** Does something before the handlers that follow, whatever the key is. */
  const first =
    (work: () => void): KeyHandler =>
    () => {
      work();
      return false;
    };
  const on =
    (key: string, work: () => void): KeyHandler =>
    event => {
      if (keyOf(event) !== key) return false;
      work();
      return true;
    };
  /** A dialog has all keys but the one that draws the screen again. */
  const dialog =
    (name: 'action' | 'bootstrap', press: (event: KeyEvent) => void): KeyHandler =>
    event => {
      if (!isOn(name) || keyOf(event) === 'ctrl-l') return false;
      press(event);
      return true;
    };

  const handlers: readonly KeyHandler[] = [
    parts.pointing.press,
    on('ctrl-z', suspend),
    event => store.getState().question === undefined && prompt.press(event),
    on('ctrl-c', parts.leaving.interrupt),
    first(() => {
      if (store.getState().quitAskedAt !== undefined) set({quitAskedAt: undefined}, true);
    }),
    event => {
      const {question} = store.getState();
      if (question !== undefined) answerByKey(question, event, typed => set({question: typed}, true));
      return question !== undefined;
    },
    event => isOn('log') && parts.logs.press(event),
    event => isOn('cluster') && parts.nodeFilter.press(event),
    parts.lineFilter.press,
    // A person is looking: whoever waits for a back-off tries again now.
    first(() => context.collector.retryNow(false)),
    dialog('action', parts.actions.press),
    dialog('bootstrap', parts.bootstrap.press),
    event => {
      const binding = bindingAmong(context.usualBindings, keyOf(event), context.screen().name);
      if (binding !== undefined) run(binding);
      return binding !== undefined;
    },
  ];

  return event =>
    context.byKey(() => {
      const state = store.getState();
      const usual = isTyping(state) ? event : asUsual(event, state.bindings, context.screen().name);
      handlers.some(handle => handle(usual));
    });
}

/** Whether letters are letters now, or the keys those of a dialog. */
export function isTyping({question, prompt, nodeFilter, logPane, screens}: ConsoleState): boolean {
  const top = screens.at(-1);
  if (question !== undefined || prompt !== undefined || top?.name === 'action' || top?.name === 'bootstrap')
    return true;
  if (top?.name === 'cluster') return nodeFilter?.editing === true;
  if (top?.name === 'log') return logPane?.editingFilter === true;
  return top !== undefined && 'filter' in top && top.filter?.editing === true;
}
