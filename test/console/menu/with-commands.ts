import {pageCommands} from '../../../source/commands/console/page-commands.ts';
import {preparedCommands} from '../../../source/commands/console/prepared-commands.ts';
import {nameOf} from '../../../source/console/actions/prepared-command.ts';
import {bad, good} from '../../../source/outcome/outcome.ts';
import {consoleOnSnapshots} from '../console-on-snapshots.ts';

/** A console with the program's real commands. Those that would go to the hosts only note their words in `started`. */
export function withCommands(options: Parameters<typeof consoleOnSnapshots>[0] = {}) {
  const started: string[] = [];
  const note = (command: {usage: string}, words: readonly string[]) =>
    started.push([nameOf(command), ...words].join(' '));
  const prepared = preparedCommands({}).map(command => ({
    ...command,
    prepare: async (words: readonly string[]) => bad('cancelled', `noted ${note(command, words)}`),
  }));
  const pages = pageCommands({}).map(command => ({
    ...command,
    run: async (words: readonly string[]) => good({text: `noted ${note(command, words)}`}),
  }));
  const cluster = consoleOnSnapshots({prepared, pages, ...options});
  const entries = () => cluster.state().prompt?.entries ?? [];
  const chosen = () => entries()[cluster.state().prompt?.chosen ?? -1];
  return {...cluster, started, entries, chosen, type: (text: string) => cluster.press(...text)};
}
