import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import type {PromptLine} from '../prompt/prompt-line.ts';
import {whatRuns} from './quitting.ts';
import {type CommandHandlers, windowHandlers} from './window-keys.ts';

/** The handlers for the commands that keys are bound to, except the actions. */
export function commandHandlers(context: ConsoleContext, parts: ConsoleParts, prompt: PromptLine): CommandHandlers {
  const {environment, store, set, show, back} = context;
  const {incident, logs, sessions, nodeFilter, lineFilter} = parts;
  const {clusters} = environment;

  function describe(): void {
    const node = context.selectedServer();
    if (node !== undefined) show({name: 'node', node, scroll: 0});
  }

  return {
    ...windowHandlers(context, prompt, parts.move),
    ...incident.handlers,
    ...parts.activity.handlers,
    ...parts.pane.handlers,
    'curves:longer': () => parts.move(1),
    'curves:shorter': () => parts.move(-1),
    'sessions:filter': lineFilter.edit,
    open() {
      if (!incident.findings.open()) describe();
    },
    node: describe,
    logs() {
      if (!incident.openLogs()) logs.open();
    },
    'log:all': () => logs.openAll(),
    connect: () => void parts.showConnection(),
    bootstrap: () => parts.prepared.open('bootstrap'),
    shell: () => sessions.open({kind: 'shell'}),
    psql: () => sessions.open({kind: 'psql', write: false, words: []}),
    autoctl: () => sessions.open({kind: 'autoctl', words: []}),
    quit() {
      if (store.getState().screens.length > 1) back();
      else if (clusters !== undefined) clusters.overview();
      else parts.leave();
    },
    suspend() {
      if (whatRuns(store.getState()) === undefined) environment.suspend?.();
      else context.notify('pgaf cannot be suspended while an action is running', 'warning');
    },
    retry() {
      context.collector.retryNow(true);
      context.collector.refresh();
      logs.retryNow();
      context.notify('connecting and reading again', 'info');
    },
    filter: () => logs.pane()?.search.open(),
    'filter-nodes'() {
      incident.findings.leave();
      nodeFilter.edit();
    },
    'filter-lines': lineFilter.edit,
    'all-nodes'() {
      if (incident.findings.leave()) return;
      if (store.getState().nodeFilter === undefined) clusters?.overview();
      else set({nodeFilter: undefined}, true);
    },
    'previous-cluster': () => clusters?.previous(),
    follow: () => logs.pane()?.follow(),
    pause: () => logs.pane()?.togglePause(),
    wrap: () => logs.pane()?.toggleWrap(),
    left: () => logs.pane()?.shift(-8),
    right: () => logs.pane()?.shift(8),
    ...environment.handlers,
  };
}
