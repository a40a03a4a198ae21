import {type Binding, lists} from './keys/binding.ts';
import type {ChosenKeys} from './keys/key-map.ts';

/** A key of the list of all clusters. */
export type OverviewBinding = Pick<Binding, 'keys' | 'title' | 'short'> & {id: OverviewCommand};

export type OverviewCommand =
  | 'open'
  | 'previous-cluster'
  | 'down'
  | 'up'
  | 'page-down'
  | 'page-up'
  | 'top'
  | 'bottom'
  | 'filter-nodes'
  | 'help'
  | 'prompt'
  | 'retry'
  | 'redraw'
  | 'suspend'
  | 'back'
  | 'quit';

/** Help, footer and dispatch of the list of all clusters come out of this table. The names are those of the commands in a console. */
const overviewBindings: readonly OverviewBinding[] = [
  {id: 'open', keys: ['enter', 'd'], title: 'go to the selected cluster; esc comes back', short: 'open'},
  {id: 'previous-cluster', keys: ['ctrl-o'], title: 'go to the cluster that you looked at before', short: ''},
  {id: 'filter-nodes', keys: ['/', '&'], title: 'show only matching clusters (text, /regex/, !text)', short: 'filter'},
  {id: 'down', keys: ['j', 'down', 'ctrl-n'], title: 'move down', short: ''},
  {id: 'up', keys: ['k', 'up', 'ctrl-p'], title: 'move up', short: ''},
  {id: 'page-down', keys: ['ctrl-d', 'ctrl-f', 'pagedown'], title: 'move a page down', short: ''},
  {id: 'page-up', keys: ['ctrl-u', 'ctrl-b', 'pageup'], title: 'move a page up', short: ''},
  {id: 'top', keys: ['g', 'home'], title: 'go to the first cluster', short: ''},
  {id: 'bottom', keys: ['G', 'end'], title: 'go to the last cluster', short: ''},
  {id: 'prompt', keys: [':'], title: 'type a command, such as :cluster NAME; tab completes it', short: ''},
  {id: 'retry', keys: ['r', 'ctrl-r'], title: 'connect and read again now', short: 'retry'},
  {id: 'redraw', keys: ['ctrl-l'], title: 'draw the screen again', short: ''},
  {id: 'suspend', keys: ['ctrl-z'], title: 'suspend pgaf; fg continues', short: ''},
  {id: 'help', keys: ['?', 'f1'], title: 'show every key', short: 'help'},
  {id: 'back', keys: ['escape'], title: 'show all clusters again', short: ''},
  {id: 'quit', keys: ['q'], title: 'quit (ctrl-c twice quits anywhere)', short: 'quit'},
];

/** The same with the keys that a person has chosen for these commands. A chosen key loses the meaning that it has only in this list. */
export function overviewBindingsWith(chosen: ChosenKeys): readonly OverviewBinding[] {
  const taken = overviewBindings.flatMap(({id}) => chosen[id] ?? []);
  return overviewBindings.map(binding => ({
    ...binding,
    keys: chosen[binding.id] ?? binding.keys.filter(key => !taken.includes(key)),
  }));
}

/** The bindings of a console from which a person can go on to other clusters. */
export function withOtherClusters(own: readonly Binding[]): readonly Binding[] {
  const previous: Binding = {
    id: 'previous-cluster',
    keys: ['ctrl-o'],
    title: 'go to the cluster that you looked at before',
    short: '',
    screens: lists,
    group: 'general',
  };
  return [...own.map(toOverview), previous];
}

function toOverview(binding: Binding): Binding {
  if (binding.id === 'all-nodes')
    return {...binding, title: 'show all nodes again, or go back to all clusters', short: 'clusters'};
  if (binding.id === 'quit')
    return {...binding, title: 'go back; in the list of all clusters: quit (ctrl-c twice quits anywhere)', short: ''};
  return binding;
}
