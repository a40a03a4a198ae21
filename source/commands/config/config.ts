import {lookup} from 'node:dns/promises';
import {isLoopback} from '../../cluster/setup/network.ts';
import {type LoadOptions, locationsOfProcess} from '../../config/load-configuration.ts';
import type {ClusterSelection} from '../../config/select-cluster.ts';
import {resolveHost} from '../../config/ssh-config/resolve-host.ts';
import {sshAliases} from '../../config/ssh-config/ssh-aliases.ts';
import {optionsReader} from '../../config/ssh-config/ssh-client.ts';
import {connectionAdapters} from '../../init/connection-adapters.ts';
import {type LineDialog, openDialog} from '../../terminal/line-dialog.ts';
import {hasScheduler, installFetchTimer} from '../backup/fetch-timer.ts';
import {askOnTerminal, askThrough} from '../io/ask-on-terminal.ts';
import {onOutputClosed} from '../io/process-io.ts';
import {writeWrapped} from '../io/word-wrap.ts';
import {thisMachine} from '../serve/install-service.ts';
import {configCheck} from './config-check.ts';
import {configInit} from './config-init.ts';
import {configSchema} from './config-schema.ts';
import {sendTest} from './test-receiver.ts';

const io = {
  stdout: (text: string) => writeWrapped(process.stdout, text),
  stderr: (text: string) => writeWrapped(process.stderr, text),
};

/** Runs `pgaf config init`, `check` or `schema` with this process's own terminal, files and connections; resolves with the exit status. */
export async function configCommand(
  command: string,
  flags: ClusterSelection & {config?: string | undefined},
): Promise<number> {
  // Exit when standard output is closed. `config init` continues, because its dialog must restore the terminal first.
  onOutputClosed(() => (command === 'config init' ? undefined : process.exit()));
  const load = locationsOfProcess(flags.config);
  switch (command) {
    case 'config init':
      return init(load);
    case 'config check':
      return configCheck({load, selection: flags}, io, connectionAdapters(askOnTerminal()));
    default:
      return configSchema(io);
  }
}

async function init(load: LoadOptions): Promise<number> {
  const dialog =
    process.stdin.isTTY && process.stderr.isTTY ? openDialog(process.stdin, process.stderr, true) : undefined;
  // SSH prompts use the same dialog: two readers of one terminal would each get only some of the keys.
  const ask = askThrough(() => dialog && shared(dialog));
  const readOptions = await optionsReader(load);
  const context = {...load, readOptions, directory: load.workingDirectory};
  const machine = thisMachine(new URL('cli.js', import.meta.url));
  return configInit(io, {
    load,
    aliases: sshAliases(load.accountHome),
    resolve: (name, given) => resolveHost(name, given, context),
    lookup: addressOf,
    sendTest,
    installFetch: hasScheduler(machine) ? cluster => installFetchTimer(cluster, machine) : undefined,
    adapters: connectionAdapters(ask),
    dialog,
  });
}

/** Resolves a name to an address other than loopback. IPv4 is preferred, because pg_auto_failover usually registers IPv4 addresses. */
async function addressOf(name: string): Promise<string | undefined> {
  try {
    const {address} = await lookup(name, {order: 'ipv4first'});
    return isLoopback(address) ? undefined : address;
  } catch {
    return undefined;
  }
}

function shared(dialog: LineDialog): LineDialog {
  return {...dialog, close: () => undefined};
}
