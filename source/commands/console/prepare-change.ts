import type {Action} from '../../actions/action.ts';
import type {ChangeRequest} from '../../bootstrap/files/change-request.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {followRecovery} from '../../config/follow-recovery.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import {isWatchedAlike} from '../../watch/watched-alike.ts';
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

/** The cluster as its file describes it now. If that has other hosts, the console connects to them. */
export async function presentConfiguration(
  {cluster: opened, collector, signal}: Pick<PreparationContext, 'cluster' | 'collector' | 'signal'>,
  {readAgain}: Pick<ChangeProgram, 'readAgain'>,
): Promise<Outcome<ClusterConfiguration>> {
  const read = (await readAgain?.()) ?? good(opened);
  if (!read.ok) return read;
  // A user who has left may have started an action, whose connections must stay.
  if (signal.aborted) return bad('cancelled', 'it was cancelled');
  followRecovery(read.value, clusterNoteOf(collector.snapshot()));
  if (!hasSameHosts(read.value, opened)) await collector.follow?.(read.value);
  return read.value.readOnly && !opened.readOnly ? bad('configuration', 'the configuration says readOnly now') : read;
}

function hasSameHosts({formation, hosts}: ClusterConfiguration, other: ClusterConfiguration): boolean {
  return (
    formation === other.formation &&
    hosts.length === other.hosts.length &&
    hosts.every((host, place) => isWatchedAlike(host, other.hosts[place]))
  );
}
