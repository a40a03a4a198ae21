import type {ActionKind} from '../../actions/action.ts';
import {actionKinds} from '../../actions/registry.ts';
import {curvesBindings} from '../curves/curves-bindings.ts';
import {incidentBindings} from '../incident/incident-bindings.ts';
import {logBindings} from '../log/log-bindings.ts';
import {paneBindings} from '../pane/pane-bindings.ts';
import {replayBindings} from '../replay/replay-bindings.ts';
import {everywhere, lists, type ScreenName, withNode} from '../screen.ts';
import {sessionsBindings} from '../sessions/sessions-bindings.ts';
import type {Binding, Command} from './binding.ts';

/** Commands that were added after the first release. If a configured action uses the key of one of them, the action keeps the key. */
export const overridableCommands: readonly Command[] = [
  ...(['connect', 'curves', 'findings', 'previous-cluster', 'remedy'] as const),
  ...(['sessions', 'single-events', 'suspend', 'triage'] as const),
];

/** The built-in bindings. `bindingsOf` adds those of a cluster's own actions. */
export const bindings: readonly Binding[] = bindingsWith(actionKinds);

function bindingsWith(kinds: readonly ActionKind[]): readonly Binding[] {
  const isTaken = (key: string) => kinds.some(kind => kind.key === key);
  return allBindings(kinds).map(binding =>
    overridableCommands.includes(binding.id) && binding.screens.some(screen => withNode.includes(screen))
      ? {...binding, keys: binding.keys.filter(key => !isTaken(key))}
      : binding,
  );
}

function allBindings(kinds: readonly ActionKind[]): readonly Binding[] {
  return [
    {
      id: 'open',
      keys: ['enter'],
      title: 'show details of the selected node or finding',
      short: 'node',
      screens: ['cluster'],
      group: 'look',
    },
    ...incidentBindings,
    ...paneBindings,
    {
      id: 'node',
      keys: ['d'],
      title: 'show all values of the selected node, also those that do not fit in a narrow window',
      short: '',
      screens: ['cluster'],
      group: 'look',
    },
    {
      id: 'connect',
      keys: ['c'],
      title: 'show how an application connects, and where the data is',
      short: '',
      screens: withNode,
      group: 'look',
    },
    {
      id: 'bootstrap',
      keys: ['B'],
      title: 'create the cluster, as `pgaf bootstrap` does; shows the checks and the plan first',
      short: '',
      screens: ['cluster'],
      group: 'change',
    },
    {
      id: 'filter',
      keys: ['/'],
      title: 'search (text, /regex/, !text) and mark the matches; n and N go to them',
      short: 'search',
      screens: ['log'],
      group: 'look',
    },
    {
      id: 'filter-nodes',
      keys: ['/', '&'],
      title: 'show only nodes whose name, host, state or problem matches (text, /regex/, !text)',
      short: '',
      screens: ['cluster'],
      group: 'look',
    },
    {id: 'all-nodes', keys: ['escape'], title: 'show all nodes again', short: '', screens: ['cluster'], group: 'look'},
    {
      id: 'filter-lines',
      keys: ['/'],
      title: 'show only matching lines (text, /regex/, !text)',
      short: 'filter',
      screens: ['events', 'help'],
      group: 'look',
    },
    {id: 'follow', keys: ['f', 'F'], title: 'follow the newest line', short: 'follow', screens: ['log'], group: 'look'},
    {
      id: 'pause',
      keys: ['space', '='],
      title: 'pause the display (new lines are still collected)',
      short: 'pause',
      screens: ['log'],
      group: 'look',
    },
    {id: 'wrap', keys: ['w'], title: 'wrap long lines', short: 'wrap', screens: ['log'], group: 'look'},
    ...curvesBindings,
    ...sessionsBindings,
    ...logBindings(kinds),
    ...actionBindings(kinds),
    {
      id: 'autoctl',
      keys: ['x'],
      title: "open a prompt for pg_autoctl in the node's container",
      short: 'pg_autoctl',
      screens: withNode,
      group: 'look',
    },
    {
      id: 'shell',
      keys: ['s'],
      title: "open a shell in the node's container",
      short: 'shell',
      screens: withNode,
      group: 'look',
    },
    {
      id: 'psql',
      keys: ['p'],
      title: "open psql in the node's container, read-only (to write: :psql --write)",
      short: 'psql',
      screens: withNode,
      group: 'look',
    },
    {id: 'down', keys: ['j', 'down', 'ctrl-n'], title: 'move down', short: '', screens: lists, group: 'move'},
    {id: 'up', keys: ['k', 'up', 'ctrl-p'], title: 'move up', short: '', screens: lists, group: 'move'},
    {
      id: 'page-down',
      keys: ['ctrl-d', 'ctrl-f', 'pagedown'],
      title: 'move a page down',
      short: '',
      screens: lists,
      group: 'move',
    },
    {
      id: 'page-up',
      keys: ['ctrl-u', 'ctrl-b', 'pageup'],
      title: 'move a page up',
      short: '',
      screens: lists,
      group: 'move',
    },
    {id: 'top', keys: ['g', 'home'], title: 'go to the first line', short: '', screens: lists, group: 'move'},
    {
      id: 'bottom',
      keys: ['G', 'end'],
      title: 'go to the last line; in a log: follow it',
      short: '',
      screens: lists,
      group: 'move',
    },
    {id: 'left', keys: ['left', 'h'], title: 'scroll long lines back', short: '', screens: ['log'], group: 'move'},
    {id: 'right', keys: ['right'], title: 'scroll long lines', short: '', screens: ['log'], group: 'move'},
    {
      id: 'help',
      keys: ['?', 'f1'],
      title: 'show every key',
      short: 'help',
      screens: lists,
      group: 'general',
      opens: {name: 'help', scroll: 0},
    },
    {
      id: 'prompt',
      keys: [':'],
      title: 'type a command; tab completes it, :help lists all',
      short: '',
      screens: lists,
      group: 'general',
    },
    {
      id: 'retry',
      keys: ['r', 'ctrl-r'],
      title: 'connect and read again now',
      short: 'retry',
      screens: lists,
      group: 'general',
    },
    {
      id: 'suspend',
      keys: ['ctrl-z'],
      title: 'suspend pgaf; fg continues',
      short: '',
      screens: everywhere,
      group: 'general',
    },
    {id: 'redraw', keys: ['ctrl-l'], title: 'draw the screen again', short: '', screens: everywhere, group: 'general'},
    {
      id: 'back',
      keys: ['escape'],
      title: 'go back',
      short: 'back',
      screens: everywhere.filter(name => name !== 'cluster'),
      group: 'general',
    },
    {
      id: 'quit',
      keys: ['q'],
      title: 'go back; on the first screen: quit (ctrl-c twice quits anywhere)',
      short: 'quit',
      screens: lists,
      group: 'general',
    },
  ];
}

/** A console that replays a recording has no actions. It has the replay keys instead. */
export const replayKinds: readonly ActionKind[] = [];

const known = new WeakMap<readonly ActionKind[], readonly Binding[]>([
  [actionKinds, bindings],
  [replayKinds, [...replayBindings, ...bindingsWith(replayKinds)]],
]);

/** Returns all key bindings of a console that offers the given kinds of actions. */
export function bindingsOf(kinds: readonly ActionKind[]): readonly Binding[] {
  const before = known.get(kinds);
  if (before !== undefined) return before;
  const created = bindingsWith(kinds);
  known.set(kinds, created);
  return created;
}

export function bindingAmong(among: readonly Binding[], key: string, screen: ScreenName): Binding | undefined {
  return among.find(binding => binding.screens.includes(screen) && binding.keys.includes(key));
}

/** Creates one binding for each action key. The binding's title lists all actions that share the key. */
function actionBindings(all: readonly ActionKind[]): readonly Binding[] {
  const keys = [...new Set(all.map(kind => kind.key))].filter(key => key !== undefined);
  return keys.map((key): Binding => {
    const kinds = all.filter(kind => kind.key === key);
    return {
      id: `action:${key}`,
      keys: [key],
      title: kinds.map(kind => `${kind.title}: ${kind.help}`).join('; '),
      short: (kinds[0]?.title ?? '').toLowerCase(),
      screens: ['cluster', 'node'],
      group: 'change',
    };
  });
}
