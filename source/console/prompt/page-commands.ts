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
  const {collector, ask, copy, environment} = context;
  /** A database may have been added since the console was opened. */
  const presentCluster = async () => {
    const read = await environment.readAgain?.();
    return read?.ok === true ? {...context.cluster, bootstrap: read.value.bootstrap} : context.cluster;
  };
  const addresses = async () => connectPage({...context, cluster: await presentCluster()});
  const {pages = [{usage: 'connect', help: 'show how an application connects', run: addresses}]} = environment;
  const commands = pages.map((page): PromptCommand => {
    const name = nameOf(page);
    let typed: readonly string[] = [];
    const read = () =>
      presentCluster()
        .then(cluster => page.run(typed, {cluster, collector, ask, copy, addresses, signal: closing.signal}))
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
