import type {Binding} from '../keys/binding.ts';

const common = {screens: ['cluster'], group: 'look', isOverridable: true} as const;

/** The keys of the pane on the first screen. */
export const paneBindings: readonly Binding[] = [
  {
    ...common,
    id: 'pane:next',
    keys: [']'],
    title: 'show the next tab of the pane: story, log, sessions, node',
    short: 'pane',
  },
  {...common, id: 'pane:previous', keys: ['['], title: 'show the previous tab of the pane', short: ''},
  {...common, id: 'pane:size', keys: ['z'], title: 'make the pane large, hide it, or show it again', short: ''},
];
