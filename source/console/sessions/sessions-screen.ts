import type {ActionKind} from '../../actions/action.ts';
import {cancel, cancelLike, terminate, terminateIdle, terminateLike} from '../../actions/sessions/signal.ts';
import {type SessionScope, type SessionSource, serversOf} from '../../cluster/sessions/servers.ts';
import {clientText, type ListedRow, orders, type SessionView} from '../../cluster/sessions/session-rows.ts';
import {safeLine} from '../../text/safe-line.ts';
import {type HintState, weights} from '../keys/hint.ts';
import {type ScreenControls, type ScreenKey, type ScreenRecord, within} from '../screen-record.ts';
import type {ConsoleState} from '../store.ts';
import {listedRows, type SessionsScreenState, selectedRow, shownServers} from './listed-sessions.ts';
import {rowDetails} from './row-details.ts';
import {showDetails} from './show-details.ts';

declare module '../screen.ts' {
  interface ScreenStates {
    sessions: FilterState & {
      view: SessionView;
      scope: SessionScope;
      /** Indexes the sort orders of the view. */
      order: number;
      /** It keeps the index of its row, in case the session ends. */
      selected?: {key: string; index: number} | undefined;
      paused?: readonly SessionSource[] | undefined;
    };
  }
}

const nextView = {now: 'connections', connections: 'load', load: 'now'} as const;
const idleMinutes = '10';
const aboutSessions: readonly string[] = ['lock-waits', 'connections', 'long-transaction'];

const keys: readonly ScreenKey<'sessions'>[] = [
  {
    id: 'sessions:view',
    keys: ['tab'],
    title: 'switch between the views Now, Connections and Load',
    short: 'view',
    run: ({replace}, {view, scope}) => replace({name: 'sessions', view: nextView[view], scope, order: 0}),
  },
  {
    id: 'sessions:open',
    keys: ['enter'],
    title: 'show a session or statement with its plan, or the sessions of a client',
    short: 'details',
    run: onRow((controls, row, screen) => {
      if (row.view !== 'connections') return void showDetails(controls, row);
      const filter = {text: clientText(row.most), editing: false};
      controls.show({
        name: 'sessions',
        view: 'now',
        order: 0,
        scope: {node: row.server},
        filter,
        paused: screen.paused,
      });
    }),
  },
  {
    id: 'sessions:cancel',
    keys: ['C'],
    title: 'cancel the statement of the session; a dialog asks first',
    short: 'cancel',
    group: 'change',
    run: onRow((controls, row) => signal(controls, row.view === 'connections' ? cancelLike : cancel, row)),
    offer: offerSignal('cancel'),
  },
  {
    id: 'sessions:terminate',
    keys: ['K'],
    title: "end the session, or a client's sessions in their most frequent state; a dialog asks first",
    short: 'terminate',
    group: 'change',
    run: onRow((controls, row) => signal(controls, row.view === 'connections' ? terminateLike : terminate, row)),
    offer: offerSignal('terminate'),
  },
  {
    id: 'sessions:idle',
    keys: ['I'],
    title: 'end the sessions of the node that are idle for more than 10 minutes; a dialog asks first',
    short: '',
    group: 'change',
    run(controls, screen) {
      const [first] = shownServers(controls.store.getState(), screen);
      const node = selectedRow(rowsOn(controls, screen), screen)?.server ?? first?.name;
      if (node !== undefined) controls.actions.start(terminateIdle.of({node, value: idleMinutes}));
    },
  },
  {
    id: 'sessions:filter',
    keys: ['/', '&'],
    title: 'show only matching rows, also of idle sessions (text, /regex/, !text)',
    short: 'filter',
    run: ({editFilter}) => editFilter(),
  },
  {
    id: 'sessions:order',
    keys: ['o'],
    title: 'sort by something else',
    short: 'sort',
    run: ({replace}, screen) => replace({...screen, order: (screen.order + 1) % orders[screen.view].length}),
  },
  {
    id: 'sessions:pause',
    keys: ['space', '='],
    title: 'pause the list',
    short: 'pause',
    run: (controls, screen) =>
      controls.replace({...screen, paused: screen.paused === undefined ? servers(controls) : undefined}),
  },
  {
    id: 'sessions:node',
    keys: ['n'],
    title: 'show the primary, whichever node that is, then each standby, then all',
    short: 'node',
    run: (controls, screen) =>
      controls.replace({...screen, scope: nextScope(screen.scope, servers(controls)), selected: undefined}),
  },
  {
    id: 'sessions:copy',
    keys: ['y'],
    title: 'copy the details of the row to the clipboard of your terminal',
    short: '',
    run: onRow(({copy, notify}, row) => {
      const {title, lines} = rowDetails(row);
      copy(`${[title, ...lines].map(safeLine).join('\n')}\n`);
      notify('the details were sent to the clipboard of your terminal', 'info');
    }),
  },
];

/** The sessions of the database: who is connected, and who blocks whom. */
export const sessionsScreen: ScreenRecord<'sessions'> = {
  name: 'sessions',
  items: 'rows',
  openedBy: [
    {
      id: 'sessions',
      keys: ['a'],
      title: 'show who is connected, and who blocks whom',
      short: 'sessions',
      screens: ['cluster', 'node', 'finding', 'triage'],
      group: 'look',
      run(controls, from) {
        const name = from.name === 'node' ? from.node : from.name === 'finding' ? from.finding.node : null;
        const server = servers(controls).find(each => each.name === name && each.role !== 'monitor');
        const scope: SessionScope =
          server === undefined ? 'all' : server.role === 'primary' ? 'primary' : {node: server.name};
        if (controls.collector.sessions === undefined)
          controls.notify('a recording has no list of sessions; its findings name those that block', 'warning');
        else controls.show({name: 'sessions', view: 'now', scope, order: 0});
      },
      offer: ({assessment}) =>
        assessment.findings.some(({code}) => aboutSessions.includes(code))
          ? {label: 'sessions', weight: weights.incident}
          : undefined,
    },
  ],
  keys: keys.map(key => ({...key, isWordless: true})),
  move(controls, screen, by) {
    const rows = rowsOn(controls, screen);
    const row = selectedRow(rows, screen);
    // If the selected session has ended, both up and down select the row that took its place.
    const wanted =
      row === undefined ? (screen.selected?.index ?? 0) + (Math.abs(by) === 1 ? 0 : by) : rows.indexOf(row) + by;
    const index = within(rows.length, wanted);
    const key = rows[index]?.key;
    if (key !== undefined) controls.replace({...screen, selected: {key, index}});
  },
  select(controls, screen, key) {
    const index = rowsOn(controls, screen).findIndex(row => row.key === key);
    if (index !== -1) controls.replace({...screen, selected: {key, index}});
  },
};

function servers({store}: ScreenControls): readonly SessionSource[] {
  return serversOf(store.getState().snapshot, store.getState().assessment);
}

function rowsOn({store}: ScreenControls, screen: SessionsScreenState): readonly ListedRow[] {
  return listedRows(shownServers(store.getState(), screen), screen);
}

/** A handler that needs a selected row. */
function onRow(
  work: (controls: ScreenControls, row: ListedRow, screen: SessionsScreenState) => void,
): (controls: ScreenControls, screen: SessionsScreenState) => void {
  return (controls, screen) => {
    const rows = rowsOn(controls, screen);
    const row = selectedRow(rows, screen);
    const none = rows.length === 0 ? 'the list is empty' : 'what was selected has ended: j and k select another row';
    if (row === undefined) controls.notify(none, 'warning');
    else work(controls, row, screen);
  };
}

function offerSignal(label: string): (state: ConsoleState) => HintState {
  return ({snapshot}) => ({label, disabled: snapshot.cluster.readOnly, weight: weights.selection});
}

function signal(controls: ScreenControls, kind: ActionKind, row: ListedRow): void {
  const {notify, actions} = controls;
  const session =
    row.view === 'now'
      ? row.session
      : row.view === 'connections' && [cancelLike, terminateLike].includes(kind)
        ? row.most
        : undefined;
  if (session === undefined) notify('select one session in the view Now: tab goes there', 'warning');
  else if (session.pid === 0)
    notify('no signal ends a prepared transaction: :explain long-transaction says what does', 'warning');
  else if (servers(controls).some(({name, role}) => name === row.server && role === 'monitor'))
    notify('pgaf signals no session of the monitor', 'warning');
  else actions.start(kind.of({node: row.server, value: `${session.pid}`, began: session.began}));
}

function nextScope(scope: SessionScope, all: readonly SessionSource[]): SessionScope {
  if (scope === 'all') return 'primary';
  const standbys = all.filter(({role}) => role === 'standby');
  const next = standbys[scope === 'primary' ? 0 : standbys.findIndex(({name}) => name === scope.node) + 1];
  return next === undefined ? 'all' : {node: next.name};
}
