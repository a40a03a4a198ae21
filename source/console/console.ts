import type {ClusterConfiguration} from '../config/configuration.ts';
import {collect} from '../watch/collect.ts';
import {actionOf} from './actions/bound-action.ts';
import {type ConsoleParts, consoleParts} from './console-parts.ts';
import type {Binding} from './keys/binding.ts';
import {commandHandlers} from './keys/command-handlers.ts';
import {pressing} from './keys/key-handlers.ts';
import {runBinding} from './keys/window-keys.ts';
import {openContext} from './open-context.ts';
import {consoleCommands} from './prompt/console-commands.ts';
import {promptLine} from './prompt/prompt-line.ts';
import type {ConsoleEnvironment, RunningConsole} from './running-console.ts';
import {awaitSnapshot} from './state/awaiting.ts';

/** Starts the watchers and the store. `open` creates the watchers; tests pass their own. */
export function startConsole(
  cluster: ClusterConfiguration,
  environment: ConsoleEnvironment,
  open = collect,
): RunningConsole {
  const left = Promise.withResolvers<void>();
  const context = openContext(cluster, environment, open, () => parts.logs.close());
  const {store, selected, notify, showPage, onDraw, onRedraw, resize, scrolled} = context;
  const parts: ConsoleParts = consoleParts(context, left.resolve);
  const {actions, incident, logs} = parts;

  const prompt = promptLine(context, selected, typed => consoleCommands(context, parts, run, typed));
  const handlers = commandHandlers(context, parts, prompt);
  function run(binding: Binding): void {
    const action = actionOf(binding, context.kinds, selected(), context.situation());
    if (action === undefined) runBinding(binding, handlers, context);
    else actions.start(action);
  }

  if (environment.savedLogs !== undefined) logs.openSaved(environment.savedLogs);
  return {
    store,
    logPane: logs.pane,
    press: pressing(context, parts, prompt, {run, suspend: () => handlers.suspend?.(), quit: left.resolve}),
    setVisibilityCheck: actions.setVisibilityCheck,
    setRowLookup: parts.pointing.setRowLookup,
    setPane: parts.pane.setDrawn,
    setVisible: context.setVisible,
    awaitSnapshot: (holds, deadlineMs) => awaitSnapshot(context, holds, deadlineMs),
    ...{notify, showPage, onDraw, onRedraw, resize, scrolled},
    left: left.promise,
    async close() {
      context.stop();
      incident.stop();
      logs.stop();
      parts.prepared.close();
      const ended = actions.close();
      await context.collector.close();
      await ended;
    },
  };
}
