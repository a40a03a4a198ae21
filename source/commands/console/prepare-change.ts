import type {Action, Check, Situation} from '../../actions/action.ts';
import {inspectWithProgress} from '../../bootstrap/apply/inspect-hosts.ts';
import {resuming} from '../../bootstrap/changes/noted-work.ts';
import type {LateStepApproval} from '../../bootstrap/changes/plan-action.ts';
import {leftLines} from '../../bootstrap/changes/teardown.ts';
import {
  type BootstrapProposal,
  movedNodes,
  proposeBootstrap,
  wholeBootstrap,
} from '../../bootstrap/changes/whole-bootstrap.ts';
import {isCreatedByBootstrap} from '../../bootstrap/files/compose-project.ts';
import {planSentences} from '../../bootstrap/plan/plan-sentences.ts';
import {unconfirmedSteps} from '../../bootstrap/plan/unconfirmed-steps.ts';
import {survivingMembers} from '../../bootstrap/recovery/surviving-members.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import type {ClusterConfiguration, HostConfiguration} from '../../config/configuration.ts';
import {followRecovery} from '../../config/follow-recovery.ts';
import type {PreparationContext} from '../../console/actions/prepared-command.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';
import {fewNames} from '../../text/words.ts';
import type {AuditReader} from '../../triage/sources/read-history.ts';
import {
  adaptersOn,
  type BootstrapRequest,
  bootstrapContextFor,
  withConfiguredNode,
} from '../bootstrap/bootstrap-context.ts';
import {offerNewerFile} from '../bootstrap/newer-file.ts';
import {recoveryAction} from '../bootstrap/recovery-request.ts';
import {proposeTeardown} from '../bootstrap/teardown.ts';
import {unsimulatedBootstrap, unsimulatedChange} from '../demo/demo-access.ts';

/** What a change needs of the program. */
export type ChangeProgram = {
  /** Reads the cluster from its configuration file again. */
  readAgain?: (() => Promise<Outcome<ClusterConfiguration>>) | undefined;
  /** The configuration file that the user has named. */
  file?: string | undefined;
  isSimulated: boolean;
  audit?: AuditReader | undefined;
  /** Gives the terminal to a program of this machine. `command` is shell text. */
  runOnTerminal?(command: string, words: readonly string[]): Promise<number | null>;
  adaptersOn?: typeof adaptersOn;
};

/** Checks the hosts as `pgaf bootstrap` does, and returns the action that the user confirms in the console. */
export async function prepareChange(
  typed: BootstrapRequest,
  preparing: PreparationContext,
  program: ChangeProgram,
): Promise<Outcome<Action>> {
  const {collector, situation, warn, signal} = preparing;
  const order = withConfiguredNode(typed, preparing.cluster);
  if (order.applicationPassword === 'ask' || order.applicationPassword === '-')
    return bad('configuration', 'the console cannot ask for the new password', {
      remedy: 'write new or the name of a file, or type in a shell: pgaf change-application-password ask',
    });
  const unsimulated = program.isSimulated
    ? (unsimulatedChange(order, ':') ?? unsimulatedBootstrap(preparing.cluster, order))
    : undefined;
  if (unsimulated !== undefined) return {ok: false, problem: unsimulated};
  const read = await presentConfiguration(preparing, program);
  if (!read.ok) return read;
  const configuration = read.value;
  const unconnected = await bootstrapContextFor(configuration, order, warn, preparing);
  if (!unconnected.ok) return {ok: false, problem: unconnected.problem};
  const {cluster} = unconnected.value;
  if (order.teardown !== undefined) {
    const {action, remains} = await proposeTeardown({cluster, configuration, collector}, signal);
    return good({...action, plan: now => ({...action.plan(now), later: leftLines(cluster, remains)})});
  }
  const whole = {...unconnected.value, adapters: (program.adaptersOn ?? adaptersOn)(configuration, collector)};
  const recovery = await recoveryAction(whole, order, program.file, signal);
  if (recovery !== undefined) return good(recovery);
  const work = resuming(survivingMembers(whole));
  const found = await inspectWithProgress(work, preparing, order);
  if (!found.ok) return found;
  if (found.value.misfit !== undefined) return {ok: false, problem: found.value.misfit};
  await offerNewerFile(configuration, found.value, warn);
  const proposed = proposeBootstrap(work, order, found.value, situation());
  const agrees: LateStepApproval = async rest => {
    const steps = unconfirmedSteps(found.value.plan, rest);
    const unseen = planSentences({steps}).join(' ').replace(/\.$/, '');
    return steps.length === 0
      ? good(undefined)
      : bad('cancelled', `the nodes are up, but the plan did not show this: ${unseen}`);
  };
  const ask = program.isSimulated ? undefined : preparing.ask;
  const action = wholeBootstrap(proposed, {title: order.title, warn, ask, agrees, forced: false, wasRead: true});
  return good({...action, preflight: now => [...refusalsOf(proposed, now), ...action.preflight(now)]});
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

/** The reasons why the console only shows this plan. */
function refusalsOf(proposed: BootstrapProposal, {snapshot}: Situation): readonly Check[] {
  const {cluster, surveys} = proposed.found;
  const foreign = surveys.flatMap(({host, containers}) =>
    [...containers].flatMap(([name, found]) => (isCreatedByBootstrap(cluster, found) ? [] : [`${name} on ${host}`])),
  );
  const moved = movedNodes(proposed);
  const faults = {
    'read-only': snapshot.cluster.readOnly && 'pgaf is in read-only mode: this is only the plan',
    foreign: foreign.length > 0 && `pgaf did not create ${fewNames(foreign)}, so it changes nothing here`,
    moved: moved.length > 0 && `${fewNames(moved)} has another address: type :apply --change-addresses`,
  };
  return Object.entries(faults).flatMap(([id, fault]): readonly Check[] =>
    fault === false
      ? []
      : [{id, result: 'fail', title: 'pgaf may change this cluster', evidence: fault, fault, absolute: true}],
  );
}
