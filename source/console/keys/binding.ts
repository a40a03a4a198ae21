import type {Screen} from '../store.ts';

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
  screens: readonly Screen['name'][];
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

/** Every screen of a console. */
export const everywhere: readonly Screen['name'][] = [
  ...(['cluster', 'node', 'finding', 'log', 'action'] as const),
  ...(['bootstrap', 'events', 'triage', 'help', 'page'] as const),
];
/** The screens that show something to move about in. */
export const lists: readonly Screen['name'][] = [
  ...(['cluster', 'node', 'finding', 'log'] as const),
  ...(['events', 'triage', 'help', 'page'] as const),
];
/** The screens on which a node is selected. */
export const withNode: readonly Screen['name'][] = ['cluster', 'node'];
