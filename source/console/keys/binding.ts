/** A key and what it does on the screens where it works. Footer, help and dispatch use this table. */
export type Binding = {
  id: Command;
  /** Names as in `KeyEvent.key`; the first one is shown. */
  keys: readonly string[];
  /** Where the person has chosen others: the keys that pgaf gives it. */
  usual?: readonly string[];
  /** For the help screen: a short phrase. */
  title: string;
  /** For the footer: one word or two. Empty: not in the footer. */
  short: string;
  screens: readonly ScreenName[];
  group: 'move' | 'look' | 'change' | 'general';
};

export type Command =
  | 'down'
  | 'up'
  | 'page-down'
  | 'page-up'
  | 'top'
  | 'bottom'
  | 'left'
  | 'right'
  | 'open'
  | 'node'
  | 'findings'
  | 'logs'
  | 'events'
  | 'triage'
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
  | 'help'
  | 'prompt'
  | 'back'
  | 'quit'
  | 'redraw'
  | 'retry'
  | 'suspend'
  | 'previous-cluster'
  | `log:${string}`
  | `replay:${string}`
  | `action:${string}`;

/** The screens that show a list or a text to move in. */
export const lists = ['cluster', 'node', 'finding', 'log', 'events', 'triage', 'help', 'page'] as const;
/** Every screen of a console. A `Screen` of the store compiles only with a name from this list. */
export const everywhere = [...lists, 'action', 'bootstrap'] as const;
export type ScreenName = (typeof everywhere)[number];
/** The screens on which a node is selected. */
export const withNode: readonly ScreenName[] = ['cluster', 'node'];
