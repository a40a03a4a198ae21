import type {ActionOutcome, SubActionRunner} from '../../actions/action.ts';
import {checkWithFix} from '../../actions/checks/check.ts';
import {fixToResume} from '../../actions/run/early-end.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {followRecovery} from '../../config/follow-recovery.ts';
import {good, problemLine} from '../../outcome/outcome.ts';
import {inspectWithProgress} from '../apply/inspect-hosts.ts';
import type {BootstrapChange, PasswordChangeContext} from '../changes/requested-changes.ts';
import {runBootstrap} from '../changes/run-bootstrap.ts';
import {noChoices} from '../files/choices.ts';
import {desiredCluster} from '../files/desired-cluster.ts';

/** The work as a recovery has left the cluster: with the monitor on its new VM, and without the lost VMs. */
export function survivingMembers(work: PasswordChangeContext): PasswordChangeContext {
  const note = clusterNoteOf(work.adapters.snapshot());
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

/** Lets a bootstrap complete the cluster that the note describes now. It recreates the routers, which have to know its VMs. */
export async function completeMembers(
  whole: PasswordChangeContext,
  {title, rebuildMonitor, asked}: {title: string; rebuildMonitor: boolean; asked: readonly BootstrapChange[]},
  parts: SubActionRunner,
): Promise<ActionOutcome> {
  const members = survivingMembers(whole);
  const work = {...members, choices: {...members.choices, isRecovering: true}};
  const options = {...noChoices, rebuildMonitor};
  parts.waitFor('the hosts to be checked');
  const found = await inspectWithProgress(work, {note: () => undefined, signal: parts.signal}, options);
  if (!found.ok) return {kind: 'failed', message: `${problemLine(found.problem)}; ${fixToResume}`};
  const {storing} = found.value;
  // Only a new monitor is too urgent to wait for the newest file.
  if (storing?.kind === 'stale' && !rebuildMonitor)
    return {kind: 'failed', message: `${storing.checks[0]?.fault}; \`pgaf config init\` fetches the newer one`};
  const fault = found.value.checks.find(({result}) => result === 'fail');
  if (fault !== undefined) return {kind: 'failed', message: `${fault.host}: ${checkWithFix(fault)}; ${fixToResume}`};
  const agrees = async () => good(undefined);
  return runBootstrap(
    {work, options, found: found.value, forgetting: undefined, asked, forced: false, wasRead: false, agrees, title},
    parts,
  );
}
