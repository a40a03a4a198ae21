import type {Binding} from '../keys/binding.ts';

const here = {screens: ['sessions'], group: 'look', isOverridable: true} as const;

/** The key that opens the sessions screen, and the keys on that screen. */
export const sessionsBindings: readonly Binding[] = [
  {
    ...here,
    id: 'sessions',
    keys: ['a'],
    title: 'show who is connected, and who blocks whom',
    short: 'sessions',
    screens: ['cluster', 'node', 'finding', 'triage'],
  },
  {
    ...here,
    id: 'sessions:view',
    keys: ['tab'],
    title: 'switch between the views Now, Connections and Statements',
    short: 'view',
  },
  {
    ...here,
    id: 'sessions:open',
    keys: ['enter'],
    title: 'show the details of a session or statement, or the sessions of a client',
    short: 'details',
  },
  {
    ...here,
    id: 'sessions:cancel',
    keys: ['C'],
    title: 'cancel the statement of the session; a dialog asks first',
    short: 'cancel',
    group: 'change',
  },
  {
    ...here,
    id: 'sessions:terminate',
    keys: ['K'],
    title: "end the session, or a client's sessions in their most frequent state; a dialog asks first",
    short: 'terminate',
    group: 'change',
  },
  {
    ...here,
    id: 'sessions:idle',
    keys: ['I'],
    title: 'end the sessions of the node that are idle for more than 10 minutes; a dialog asks first',
    short: '',
    group: 'change',
  },
  {
    ...here,
    id: 'sessions:filter',
    keys: ['/', '&'],
    title: 'show only matching rows, also of idle sessions (text, /regex/, !text)',
    short: 'filter',
  },
  {...here, id: 'sessions:order', keys: ['o'], title: 'sort by something else', short: 'sort'},
  {...here, id: 'sessions:pause', keys: ['space', '='], title: 'pause the list', short: 'pause'},
  {
    ...here,
    id: 'sessions:node',
    keys: ['n'],
    title: 'show the primary, whichever node that is, then each standby, then all',
    short: 'node',
  },
  {
    ...here,
    id: 'sessions:copy',
    keys: ['y'],
    title: 'copy the details of the row to the clipboard of your terminal',
    short: '',
  },
];
