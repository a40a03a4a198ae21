import type {Screen, ScreenName} from '../screen.ts';

/** A key and what it does on the screens where it works. Footer, help and dispatch use this table. */
export type Binding = {
  id: Command;
  /** The names of the keys, as in `KeyEvent.key`. The first one is shown to the user. */
  keys: readonly string[];
  /** The default keys; set only when the user has configured other keys. */
  usual?: readonly string[];
  /** A short phrase that describes the key on the help screen. */
  title: string;
  /** The key's label in the footer, of one or two words. An empty label keeps the key out of the footer. */
  short: string;
  screens: readonly ScreenName[];
  group: 'move' | 'look' | 'change' | 'general';
  /** The binding yields its key to a configured action, because configurations could use that key before the binding existed. */
  isOverridable?: true;
  /** The screen that the key opens. A key that opens no screen needs a handler in command-handlers.ts. */
  opens?: Screen;
};

export type Command =
  | ScreenName
  | 'down'
  | 'up'
  | 'page-down'
  | 'page-up'
  | 'top'
  | 'bottom'
  | 'left'
  | 'right'
  | 'open'
  | 'findings'
  | 'logs'
  | 'single-events'
  | 'remedy'
  | 'connect'
  | 'bootstrap'
  | 'shell'
  | 'psql'
  | 'autoctl'
  | 'filter'
  | 'filter-nodes'
  | 'all-nodes'
  | 'filter-lines'
  | 'follow'
  | 'pause'
  | 'wrap'
  | 'prompt'
  | 'back'
  | 'quit'
  | 'redraw'
  | 'retry'
  | 'suspend'
  | 'previous-cluster'
  | `log:${string}`
  | `pane:${string}`
  | `sessions:${string}`
  | `curves:${string}`
  | `replay:${string}`
  | `action:${string}`;
