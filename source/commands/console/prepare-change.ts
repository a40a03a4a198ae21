import type {Action} from '../../actions/action.ts';
import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {followRecovery} from '../../config/follow-recovery.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import {bootstrapContextFor} from '../bootstrap/bootstrap-context.ts';
import {type ChangeEnvironment, proposeChange} from '../bootstrap/propose-change.ts';
import type {printSetting} from '../connect-application.ts';

/** What the commands of the console need of the program. */
export type ChangeProgram = ChangeEnvironment & {
  /** Reads the cluster from its configuration file again, or from the text that the file is to get. */
  readAgain?: ((text?: string) => Promise<Outcome<ClusterConfiguration>>) | undefined;
  audit?: AuditReader | undefined;
  /** Gives the terminal to a program of this machine. `command` is shell text. */
  runOnTerminal?(command: string, words: readonly string[]): Promise<number | null>;
  printSetting?(...given: Parameters<typeof printSetting>): Promise<Outcome<undefined>>;
};

/** Reads the configuration file again, and returns the action that the user confirms in the console. */
export async function prepareChange(
  request: ChangeRequest,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<Action>> {
  if ('source' in request && ['ask', '-'].includes(request.source))
    return bad('configuration', 'the console cannot ask for the new password', {
      remedy: 'write new or the name of a file, or type in a shell: pgaf change-application-password ask',
    });
  const read = await presentConfiguration(preparing, program);
  const unconnected = read.ok ? await bootstrapContextFor(read.value, request, preparing.warn, preparing) : read;
  const proposed = unconnected.ok ? await proposeChange(unconnected.value, preparing, program) : unconnected;
  return proposed.ok ? good(proposed.value.action) : proposed;
}

export async function presentConfiguration(
  {cluster: opened, collector}: Pick<PreparationContext, 'cluster' | 'collector'>,
  {readAgain}: ChangeProgram,
): Promise<Outcome<ClusterConfiguration>> {
  const read = (await readAgain?.()) ?? good(opened);
  if (!read.ok) return read;
  followRecovery(read.value, clusterNoteOf(collector.snapshot()));
  if (watchedBy(read.value) !== watchedBy(opened))
    return bad(
      'configuration',
      'the routers, the watchers or the hosts in the configuration have changed since this console was opened',
      {
        remedy: 'quit with q, start pgaf again, and repeat this',
      },
    );
  return read.value.readOnly && !opened.readOnly ? bad('configuration', 'the configuration says readOnly now') : read;
}

/** The settings that the console's connections and pollers depend on, as one text. */
function watchedBy({formation, hosts}: ClusterConfiguration): string {
  const place = (of: HostConfiguration['node' | 'monitor']) => [of?.pattern ?? of?.container, of?.port];
  return JSON.stringify([
    formation,
    hosts.map(({name, ssh, docker, node, monitor, router, watcher}) => [
      name,
      ssh.address,
      ssh.port,
      ssh.user,
      docker,
      place(node),
      place(monitor),
      router,
      watcher,
    ]),
  ]);
}
