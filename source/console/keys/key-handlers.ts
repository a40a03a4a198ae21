import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import type {Screen} from '../screen.ts';
import {isTyping} from '../store.ts';
import type {Binding} from './binding.ts';
import {bindingAmong} from './bindings.ts';
import {asUsual} from './key-map.ts';
import {keyOf} from './typing.ts';
import {type KeyHandler, windowKeys} from './window-keys.ts';

/** What a key does: the first handler that takes it decides. `run` does what a binding says. */
export function pressing(
  context: ConsoleContext,
  parts: ConsoleParts,
  prompt: PromptLine,
  {run, suspend, quit}: {run(binding: Binding): void; suspend(): void; quit(): void},
): (event: KeyEvent) => void {
  const {store} = context;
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
    windowKeys(context, prompt, quit),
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
