import type {KeyEvent} from '../../terminal/key-decoder.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import {isWatchingAction} from '../pane/pane-state.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import type {Screen} from '../screen.ts';
import {isTyping} from '../store.ts';
import type {Binding, Command} from './binding.ts';
import {bindingAmong} from './bindings.ts';
import {asUsual} from './key-map.ts';
import {keyOf} from './typing.ts';
import {type KeyHandler, windowKeys} from './window-keys.ts';

const dialogScrolling = new Map<string, Command>([
  ['down', 'down'],
  ['up', 'up'],
  ['pagedown', 'page-down'],
  ['pageup', 'page-up'],
]);
const worksBesideAction: readonly Command[] = ['down', 'up', 'pane:next', 'pane:previous', 'pane:size'];

/** Returns the console's key dispatcher: the first handler that accepts a key consumes it. `run` executes a key binding. */
export function pressing(
  context: ConsoleContext,
  parts: ConsoleParts,
  prompt: PromptLine,
  {run, suspend, quit}: {run(binding: Binding): void; suspend(): void; quit(): void},
): (event: KeyEvent) => void {
  const {store} = context;
  const isOn = (name: Screen['name']) => context.screen().name === name;
  /** A handler that runs `work` for every key, and then passes the key on. */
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
  /** An open dialog consumes every key except ctrl-l, which redraws the screen. Of the keys that move, only those that are no letters scroll it. */
  const dialog: KeyHandler = event => {
    if (!isOn('action') || keyOf(event) === 'ctrl-l') return false;
    const scrolling = context.usualBindings.find(({id}) => id === dialogScrolling.get(keyOf(event)));
    if (scrolling === undefined) parts.actions.press(event);
    else run(scrolling);
    return true;
  };
  /** The table and the pane keep their keys while they show an action. */
  const besideAction: KeyHandler = event => {
    const state = store.getState();
    const binding = isWatchingAction(state) ? bindingAmong(state.bindings, keyOf(event), 'cluster') : undefined;
    if (binding === undefined || !worksBesideAction.includes(binding.id)) return false;
    run(binding);
    return true;
  };

  const handlers: readonly KeyHandler[] = [
    parts.pointing.press,
    on('ctrl-z', suspend),
    windowKeys(context, prompt, quit),
    event => isOn('log') && parts.logs.press(event),
    event => isOn('cluster') && parts.nodeFilter.press(event),
    parts.lineFilter.press,
    // A key press shows that the user is watching, so connections that are waiting to retry do so now.
    first(() => context.collector.retryNow(false)),
    besideAction,
    dialog,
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
