import type {ActionOutcome, Check, StepTools, SubActionRunner} from '../../actions/action.ts';
import {check, checkWithFix} from '../../actions/checks/check.ts';
import {fixToResume} from '../../actions/run/early-end.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {followRecovery} from '../../config/follow-recovery.ts';
import {problemLine} from '../../outcome/outcome.ts';
import {inspectWithProgress} from '../apply/inspect-hosts.ts';
import type {BootstrapChange, PasswordChangeContext} from '../changes/requested-changes.ts';
import {runBootstrap} from '../changes/run-bootstrap.ts';
import {groupedChecks} from '../changes/whole-bootstrap.ts';
import {rebuildsMonitor} from '../files/choices.ts';
import {desiredCluster} from '../files/desired-cluster.ts';
import {lossSentences, planSentences} from '../plan/plan-sentences.ts';
import {purposeCheckId} from '../plan/purpose-checks.ts';

/** The work as a recovery has left the cluster: with the monitor on its new VM, and without the lost VMs. */
export function survivingMembers(
  work: PasswordChangeContext,
  note = clusterNoteOf(work.adapters.snapshot()),
): PasswordChangeContext {
  if (note.lost.length === 0) return work;
  followRecovery(work.configuration, note);
  const lost = note.lost.filter(({isCleared}) => !isCleared);
  const hosts = work.configuration.hosts.filter(
    ({node, monitor}) =>
      monitor !== undefined || node === undefined || lost.every(each => each.node !== node.container),
  );
  const configuration = {...work.configuration, hosts};
  const desired = desiredCluster(configuration);
  if (!desired.ok) return work;
  if (hosts.length === work.configuration.hosts.length) return {...work, cluster: desired.value};
  const choices = {...work.choices, lostAddresses: lost.map(({address}) => address)};
  return {...work, configuration, cluster: desired.value, choices};
}

function recovering(members: PasswordChangeContext): PasswordChangeContext {
  return {...members, choices: {...members.choices, isRecovering: true}};
}

/** The checks whose result does not depend on the old containers and data that a VM still has. */
const machineChecks: readonly string[] = [
  ...['ssh', 'docker', 'compose', 'architecture', 'memory', 'clock', 'network', 'ufw', 'peers', 'own-address'],
  ...['certificates', 'files', 'other-cluster', 'hidden', 'serial', purposeCheckId],
];

/**
 * Runs the checks of `completeMembers` before the confirmation, and names the values that it would change. While a VM has old containers or data, the
 * checks of those have to wait until it is cleared.
 */
export async function previewCompletion(
  members: PasswordChangeContext,
  hasRemains: boolean,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<{checks: readonly Check[]; values: readonly string[]}> {
  const found = await inspectWithProgress(recovering(members), tools);
  if (!found.ok)
    return {checks: [check('hosts', false, 'the hosts answer', '', {fault: problemLine(found.problem)})], values: []};
  const {checks, storing, plan} = found.value;
  const all = [...(storing?.kind === 'stale' ? storing.checks : []), ...checks];
  return {
    checks: groupedChecks(all.filter(({id}) => !hasRemains || machineChecks.includes(id))),
    values: [
      ...planSentences({steps: plan.steps.filter(({kind}) => kind === 'firewall')}),
      ...lossSentences(plan.steps),
    ],
  };
}

/** Lets a bootstrap complete the cluster that the note describes now. It recreates the routers, which have to know its VMs. */
export async function completeMembers(
  whole: PasswordChangeContext,
  {title, asked}: {title: string; asked: readonly BootstrapChange[]},
  parts: SubActionRunner,
): Promise<ActionOutcome> {
  const work = recovering(survivingMembers(whole));
  parts.waitFor('the hosts to be checked');
  const found = await inspectWithProgress(work, {note: () => undefined, signal: parts.signal});
  if (!found.ok) return {kind: 'failed', message: `${problemLine(found.problem)}; ${fixToResume}`};
  const {storing} = found.value;
  // Only a new monitor is too urgent to wait for the newest file.
  if (storing?.kind === 'stale' && !rebuildsMonitor(work.choices))
    return {kind: 'failed', message: `${storing.checks[0]?.fault}; \`pgaf config init\` fetches the newer one`};
  const fault = found.value.checks.find(({result}) => result === 'fail');
  if (fault !== undefined) return {kind: 'failed', message: `${fault.host}: ${checkWithFix(fault)}; ${fixToResume}`};
  const confirmMore = async () => true;
  return runBootstrap(
    {work, found: found.value, forgetting: undefined, asked, forced: false, wasRead: false, confirmMore, title},
    parts,
  );
}
