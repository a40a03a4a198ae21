import {type ActionKeys, actionKeys} from './actions/action-keys.ts';
import {type PreparedKeys, preparedKeys} from './actions/preparing.ts';
import type {ConsoleContext} from './console-context.ts';
import {type ContainerExecs, containerExecs} from './exec/container-execs.ts';
import {type LineFilterKeys, lineFilterKeys} from './filters/line-filter-keys.ts';
import {type NodeFilterKeys, nodeFilterKeys} from './filters/node-filter-keys.ts';
import {hostPage} from './incident/host-page.ts';
import {type IncidentKeys, incidentKeys} from './incident/incident-keys.ts';
import {type Pointing, pointing} from './keys/mouse.ts';
import {movement} from './keys/movement.ts';
import {leave} from './keys/quitting.ts';
import {type LogKeys, logKeys} from './log/log-keys.ts';
import {type PaneKeys, paneKeys} from './pane/pane-keys.ts';
import {connectPage} from './prompt/uri-command.ts';
import {type SessionsKeys, sessionsKeys} from './sessions/sessions-keys.ts';

/** The features of a console. Each one handles its own keys. */
export type ConsoleParts = {
  actions: ActionKeys;
  sessions: ContainerExecs;
  prepared: PreparedKeys;
  logs: LogKeys;
  incident: IncidentKeys;
  activity: SessionsKeys;
  pane: PaneKeys;
  /** Moves the selection or scrolls the current screen, for the arrow, page, home and end keys. */
  move(by: number): void;
  pointing: Pointing;
  nodeFilter: NodeFilterKeys;
  lineFilter: LineFilterKeys;
  /** Quits the console. While an action runs, it asks for confirmation first. */
  leave(): void;
  /** Shows how an application connects to the cluster. */
  showConnection(): Promise<void>;
};

/** Creates the features of a console. `left` is called when the user quits the console. */
export function consoleParts(context: ConsoleContext, left: () => void): ConsoleParts {
  const actions = actionKeys(context, () => void showConnection());
  const logs = logKeys(context);
  const incident = incidentKeys(context, actions.start, logs.openAll);
  const activity = sessionsKeys(context, actions.start);
  const pane = paneKeys(context);
  const move = movement(context, {moveSession: activity.move, moveFinding: incident.findings.move, pane: logs.pane});
  const showConnection = hostPage({
    ...context,
    ask: () => connectPage(context),
    later: ':connect shows how to connect',
  });
  return {
    ...{actions, logs, incident, activity, showConnection},
    move,
    pane,
    sessions: containerExecs(context),
    prepared: preparedKeys(context, actions),
    pointing: pointing(
      context,
      move,
      key =>
        context.screen().name === 'sessions'
          ? activity.select(key)
          : context.set({selectedNode: key, chosenFinding: undefined}, true),
      pane.click,
    ),
    nodeFilter: nodeFilterKeys(context, move),
    lineFilter: lineFilterKeys(context, move),
    leave: () => leave(context, left),
  };
}
