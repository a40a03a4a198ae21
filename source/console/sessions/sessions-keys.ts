import type {Action, ActionKind} from '../../actions/action.ts';
import {cancel, terminate, terminateIdle, terminateLike} from '../../actions/sessions/signal.ts';
import {type Scope, serversOf} from '../../cluster/sessions/servers.ts';
import {clientText, type ListedRow, orders} from '../../cluster/sessions/session-rows.ts';
import {safeLine} from '../../text/safe-line.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {CommandHandlers} from '../keys/window-keys.ts';
import {listedRows, type SessionsScreenState, selectedRow, shownServers} from './listed-sessions.ts';
import {rowDetails} from './row-details.ts';

export type SessionsKeys = {handlers: CommandHandlers; move(by: number): void; select(key: string): void};

const nextView = {now: 'connections', connections: 'statements', statements: 'now'} as const;
const idleMinutes = '10';

/** Handles the keys of the sessions screen. `start` opens the dialog of an action. */
export function sessionsKeys(context: ConsoleContext, start: (action: Action) => void): SessionsKeys {
  const {store, screen, show, replace, notify} = context;
  const on = (work: (top: SessionsScreenState, rows: readonly ListedRow[]) => void) => () => {
    const top = screen();
    if (top.name === 'sessions') work(top, listedRows(shownServers(store.getState(), top), top));
  };
  const onRow = (work: (row: ListedRow, top: SessionsScreenState) => void) =>
    on((top, rows) => {
      const row = selectedRow(rows, top);
      if (row !== undefined) work(row, top);
      else
        notify(
          rows.length === 0 ? 'the list is empty' : 'what was selected has ended: j and k select another row',
          'warning',
        );
    });
  const choose = (top: SessionsScreenState, rows: readonly ListedRow[], index: number) => {
    const key = rows[index]?.key;
    if (key !== undefined) replace({...top, selected: {key, index}});
  };
  const servers = () => serversOf(store.getState().snapshot, store.getState().assessment);

  function signal(kind: ActionKind, row: ListedRow): void {
    const session =
      row.view === 'now' ? row.session : row.view === 'connections' && kind === terminateLike ? row.most : undefined;
    if (session === undefined) notify('select one session in the view Now: tab goes there', 'warning');
    else if (session.pid === 0)
      notify('no signal ends a prepared transaction: :explain long-transaction says what does', 'warning');
    else if (servers().some(({name, role}) => name === row.server && role === 'monitor'))
      notify('pgaf signals no session of the monitor', 'warning');
    else start(kind.of({node: row.server, value: `${session.pid}`, began: session.began}));
  }

  function open(): void {
    const top = screen();
    const name = top.name === 'node' ? top.node : top.name === 'finding' ? top.finding.node : null;
    const server = servers().find(each => each.name === name && each.role !== 'monitor');
    const scope: Scope = server === undefined ? 'all' : server.role === 'primary' ? 'primary' : {node: server.name};
    if (context.collector.sessions === undefined)
      notify('a recording has no list of sessions; its findings name those that block', 'warning');
    else show({name: 'sessions', view: 'now', scope, order: 0});
  }

  function nextScope(scope: Scope): Scope {
    if (scope === 'all') return 'primary';
    const standbys = servers().filter(({role}) => role === 'standby');
    const next = standbys[scope === 'primary' ? 0 : standbys.findIndex(({name}) => name === scope.node) + 1];
    return next === undefined ? 'all' : {node: next.name};
  }

  return {
    move: by =>
      on((top, rows) => {
        const row = selectedRow(rows, top);
        // If the selected session has ended, both up and down select the row that took its place.
        const index =
          row === undefined ? (top.selected?.index ?? 0) + (Math.abs(by) === 1 ? 0 : by) : rows.indexOf(row) + by;
        choose(top, rows, Math.max(0, Math.min(rows.length - 1, index)));
      })(),
    select: key =>
      on((top, rows) =>
        choose(
          top,
          rows,
          rows.findIndex(row => row.key === key),
        ),
      )(),
    handlers: {
      sessions: open,
      'sessions:view': on(top => replace({name: 'sessions', view: nextView[top.view], scope: top.scope, order: 0})),
      'sessions:open': onRow((row, top) => {
        if (row.view !== 'connections') context.showPage(rowDetails(row));
        else
          show({
            ...top,
            view: 'now',
            order: 0,
            selected: undefined,
            scope: {node: row.server},
            filter: {text: clientText(row.most), editing: false},
          });
      }),
      'sessions:cancel': onRow(row => signal(cancel, row)),
      'sessions:terminate': onRow(row => signal(row.view === 'connections' ? terminateLike : terminate, row)),
      'sessions:idle': on((top, rows) => {
        const [first] = shownServers(store.getState(), top);
        const node = selectedRow(rows, top)?.server ?? first?.name;
        if (node !== undefined) start(terminateIdle.of({node, value: idleMinutes}));
      }),
      'sessions:order': on(top => replace({...top, order: (top.order + 1) % orders[top.view].length})),
      'sessions:pause': on(top => replace({...top, paused: top.paused === undefined ? servers() : undefined})),
      'sessions:node': on(top => replace({...top, scope: nextScope(top.scope), selected: undefined})),
      'sessions:copy': onRow(row => {
        const {title, lines} = rowDetails(row);
        context.copy(`${[title, ...lines].map(safeLine).join('\n')}\n`);
        notify('the details were sent to the clipboard of your terminal', 'info');
      }),
    },
  };
}
