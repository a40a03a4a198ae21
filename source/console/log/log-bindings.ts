import type {ActionKind} from '../../actions/action.ts';
import type {Binding} from '../keys/binding.ts';

const onLog = {screens: ['log'], group: 'look'} as const;

/** The keys for logs. If a configured action already uses the key that opens all logs, the action keeps that key. */
const all: readonly Binding[] = [
  {
    id: 'log:all',
    keys: ['L'],
    title: 'show the logs of all containers, including the monitor, merged by time',
    short: '',
    screens: ['cluster', 'node'],
    group: 'look',
  },
  {id: 'log:entry', keys: ['enter'], title: 'show the whole entry', short: 'entry', ...onLog},
  {
    id: 'log:source',
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9'],
    title: 'show or hide the source with this number',
    short: '',
    ...onLog,
  },
  {id: 'log:next', keys: ['n'], title: 'go to the next match of the search', short: '', ...onLog},
  {id: 'log:previous', keys: ['N'], title: 'go to the previous match of the search', short: '', ...onLog},
  {
    id: 'log:only',
    keys: ['&'],
    title: 'show only matching lines, or switch a filter on or off',
    short: '',
    ...onLog,
  },
  {id: 'log:hide', keys: ['!'], title: 'hide matching lines, or switch a filter on or off', short: '', ...onLog},
  {id: 'log:error', keys: ['E'], title: 'go to the next error; then n and N continue from it', short: '', ...onLog},
  {id: 'log:warning', keys: ['W'], title: 'go to the next warning; then n and N continue from it', short: '', ...onLog},
  {id: 'log:level', keys: ['v'], title: 'show warnings and worse, errors only, or all', short: '', ...onLog},
  {id: 'log:time', keys: ['t'], title: 'show times as local, as UTC, or how long ago', short: '', ...onLog},
  {id: 'log:copy', keys: ['y'], title: 'copy the entry to the clipboard of your terminal', short: '', ...onLog},
  {id: 'log:mark', keys: ['m'], title: 'mark the entry, or remove its mark', short: '', ...onLog},
  {id: 'log:next-mark', keys: ['u'], title: 'go to the next mark', short: '', ...onLog},
  {id: 'log:previous-mark', keys: ['U'], title: 'go to the previous mark', short: '', ...onLog},
  {id: 'log:copy-range', keys: ['Y'], title: 'copy the shown lines from the nearest mark to here', short: '', ...onLog},
  {id: 'log:pager', keys: ['|'], title: 'open the shown lines in your pager ($PAGER, or less)', short: '', ...onLog},
  {
    id: 'log:around',
    keys: ['enter'],
    title: 'show the logs of all containers around the selected event, or the newest one',
    short: 'logs',
    screens: ['events'],
    group: 'look',
  },
  {id: 'log:all-sources', keys: ['0'], title: 'show all sources', short: '', ...onLog},
  {id: 'log:next-source', keys: ['tab'], title: 'show the next source alone', short: '', ...onLog},
];

/** The log key bindings, without the one whose key is taken by one of these actions. */
export function logBindings(kinds: readonly ActionKind[]): readonly Binding[] {
  const owned = new Set(kinds.map(kind => kind.key));
  return all.filter(({id, keys}) => id !== 'log:all' || !keys.some(key => owned.has(key)));
}

/** Returns the command that a key runs on the log screen; undefined when the key has none. */
export function logCommandOf(key: string): Binding['id'] | undefined {
  return all.find(binding => binding.screens.includes('log') && binding.keys.includes(key))?.id;
}
