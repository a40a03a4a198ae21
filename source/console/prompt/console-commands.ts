import {actionCommands} from '../actions/action-commands.ts';
import type {ConsoleContext} from '../console-context.ts';
import type {ConsoleParts} from '../console-parts.ts';
import {accessCommands} from './access-commands.ts';
import type {PromptCommand} from './prompt.ts';
import {ownCommands} from './prompt-commands.ts';

/** The commands that the `:` prompt offers now. `run` runs a key by its id. `typed` is the text so far, which may name an action's node. */
export function consoleCommands(
  context: ConsoleContext,
  parts: ConsoleParts,
  run: (id: string) => void,
  typed = '',
): readonly PromptCommand[] {
  const {actions, leave, execs, incident, logs} = parts;
  const {commands = [], savedLogs} = context.environment;
  const own = ownCommands({
    run,
    leave,
    showKeys: () => context.show({name: 'help', scroll: 0}),
    screen: context.screen().name,
    bindings: context.store.getState().bindings,
  });
  if (savedLogs !== undefined) return [...own, ...logs.commands(), ...commands];
  const ofActions = actionCommands({...context, typed, start: actions.start, forcePrepared: parts.prepared.force});
  // An action replaces a built-in command with the same name.
  const isFree = ({name}: PromptCommand) => ofActions.every(action => action.name !== name.split(' ')[0]);
  return [
    ...own.filter(isFree),
    ...ofActions,
    ...[
      ...parts.prepared.commands,
      ...execs.commands,
      ...accessCommands(context),
      ...parts.pages.commands,
      ...incident.commands,
      ...logs.commands(),
      ...commands,
    ].filter(isFree),
  ];
}
