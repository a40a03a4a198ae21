import {type Server, serversIn, serversOf} from '../../cluster/sessions/servers.ts';
import {type ListedRow, rowsOf} from '../../cluster/sessions/session-rows.ts';
import {parseFilter} from '../../logs/filter.ts';
import type {ScreenNamed} from '../screen.ts';
import type {ConsoleState} from '../store.ts';

export type SessionsScreen = ScreenNamed<'sessions'>;

/** The servers that the screen shows: as they are, or as they were when it was paused. Only the connections have the monitor. */
export function shownServers(
  {snapshot, assessment}: Pick<ConsoleState, 'snapshot' | 'assessment'>,
  screen: Pick<SessionsScreen, 'scope' | 'paused' | 'view'>,
): readonly Server[] {
  const servers = serversIn(screen.scope, screen.paused ?? serversOf(snapshot, assessment));
  return servers.filter(({role}) => role !== 'monitor' || screen.view === 'connections');
}

/** A filter that is no valid expression yet hides nothing. */
export function listedRows(
  servers: readonly Server[],
  {view, order, filter}: Pick<SessionsScreen, 'view' | 'order' | 'filter'>,
): readonly ListedRow[] {
  const parsed = filter === undefined || filter.text === '' ? undefined : parseFilter(filter.text);
  return rowsOf(view, servers, {order, fits: parsed?.ok === true ? parsed.value.matches : undefined});
}

/** The row that the keys are about: the first one until the person has chosen. undefined when what was chosen has ended. */
export function selectedRow(
  rows: readonly ListedRow[],
  {selected}: Pick<SessionsScreen, 'selected'>,
): ListedRow | undefined {
  return selected === undefined ? rows[0] : rows.find(({key}) => key === selected.key);
}
