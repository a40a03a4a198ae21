import {screensWithNode} from '../screen.ts';
import type {Key} from '../screen-record.ts';
import {patchVm} from './patch-vm.ts';

const common = {screens: screensWithNode, group: 'look', isWordless: true} as const;

/** The keys that run a program in the container of the selected node, or on its VM. */
export const execKeys: readonly Key[] = [
  {
    id: 'patch',
    keys: [],
    title: 'take the VM out of service, open a shell on it, reboot it if you want, and return it',
    short: '',
    screens: screensWithNode,
    group: 'change',
    run: patchVm,
  },
  {
    ...common,
    id: 'autoctl',
    keys: ['x'],
    title: "open a prompt for pg_autoctl in the node's container",
    short: 'pg_autoctl',
    run: ({execs}) => execs.open({kind: 'autoctl', words: []}),
  },
  {
    ...common,
    id: 'shell',
    keys: ['s'],
    title: "open a shell in the node's container",
    short: 'shell',
    run: ({execs}) => execs.open({kind: 'shell'}),
  },
  {
    ...common,
    id: 'psql',
    keys: ['p'],
    title: "open psql in the node's container, read-only (to write: :psql --write)",
    short: 'psql',
    run: ({execs}) => execs.open({kind: 'psql', write: false, words: []}),
  },
];
