import {actionScreen} from './actions/action-screen.ts';
import {chartsScreen} from './charts/charts-screen.ts';
import {clusterScreen, nodeScreen} from './cluster-screens.ts';
import {databasesScreen} from './databases/databases-screen.ts';
import {eventsScreen} from './incident/events-screen.ts';
import {findingScreen} from './incident/finding-screen.ts';
import {triageScreen} from './incident/triage-screen.ts';
import {logScreen} from './log/log-screen.ts';
import {paneOfFirstScreen} from './pane/pane-keys.ts';
import {diskScreen, mapScreen} from './pane/tab-screens.ts';
import {parametersScreen} from './parameters/parameters-screen.ts';
import {safetyScreen} from './safety/safety-screen.ts';
import {type Screen, topScreen} from './screen.ts';
import type {ScreenRecord} from './screen-record.ts';
import {sessionsScreen} from './sessions/sessions-screen.ts';
import type {ConsoleState} from './store.ts';
import {helpScreen, pageScreen} from './text-screens.ts';
import {undoCopyScreen, undoPartsScreen, undoScreen} from './undo/undo-screens.ts';
import {editedFilter} from './window-state.ts';

/** Every screen of a console. The footer and the help show the keys in this order. A later record of the same name only adds keys. */
export const screenRecords: readonly ScreenRecord[] = [
  clusterScreen,
  findingScreen,
  logScreen,
  eventsScreen,
  triageScreen,
  nodeScreen,
  chartsScreen,
  safetyScreen,
  diskScreen,
  mapScreen,
  databasesScreen,
  parametersScreen,
  paneOfFirstScreen,
  sessionsScreen,
  undoScreen,
  undoCopyScreen,
  undoPartsScreen,
  actionScreen,
  helpScreen,
  pageScreen,
];

export function recordOf({name}: Pick<Screen, 'name'>): ScreenRecord {
  return screenRecords.find(record => record.name === name) ?? {name};
}

/** Whether keys currently go to a text field or a dialog, instead of the key bindings. */
export function isTyping(state: ConsoleState): boolean {
  if (state.question !== undefined || state.prompt !== undefined) return true;
  const record = recordOf(topScreen(state));
  return record.isDialog === true || record.isTyping?.(state) === true || editedFilter(state) !== undefined;
}
