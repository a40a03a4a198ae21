import {bad, errorText, good} from '../../outcome/outcome.ts';
import {nameOf} from '../actions/prepared-command.ts';
import type {ConsoleContext} from '../console-context.ts';
import {hostPage} from '../incident/host-page.ts';
import {connectPage} from './connect-page.ts';
import type {PromptCommand} from './prompt.ts';

export type PageCommands = {commands: readonly PromptCommand[]; close(): void};

/** The prompt commands for the pages of the program. Without these, `:connect` still shows the addresses. */
export function pageCommands(context: ConsoleContext): PageCommands {
  const closing = new AbortController();
  const {cluster, collector, ask, copy} = context;
  const addresses = () => connectPage(context);
  const {pages = [{usage: 'connect', help: 'show how an application connects', run: addresses}]} = context.environment;
  const commands = pages.map((page): PromptCommand => {
    const name = nameOf(page);
    let typed: readonly string[] = [];
    const read = () =>
      page
        .run(typed, {cluster, collector, ask, copy, addresses, signal: closing.signal})
        .catch((error: unknown) => bad('internal', `an error in pgaf: ${errorText(error)}`));
    const show = hostPage({...context, ask: read, later: `:${name} shows it`});
    return {
      name,
      parameters: page.usage === name ? '' : '[WORDS...]',
      help: page.help,
      usages: [{usage: page.usage, help: page.help}],
      complete: () => page.usage.match(/--[a-z-]+/g) ?? [],
      run(words) {
        typed = words;
        void show();
        return good({});
      },
    };
  });
  return {commands, close: () => closing.abort()};
}
