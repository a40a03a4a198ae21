import type {Action, ActionOutcome, StepTools, SubActionRunner} from '../../actions/action.ts';
import {allOf, mayChange, monitorAnswers} from '../../actions/checks/availability.ts';
import {check} from '../../actions/checks/check.ts';
import {firstHostAnswers} from '../../actions/checks/step-host.ts';
import {hasPrimaryToFollow} from '../../actions/members/joining.ts';
import {primaryCanBeCopied} from '../../actions/setup/copy-guards.ts';
import {clusterNoteOf} from '../../cluster/readings/notes/cluster-note.ts';
import {good, problemLine} from '../../outcome/outcome.ts';
import {bootstrapAction} from '../changes/bootstrap-action.ts';
import {stepwisePlan} from '../changes/plan-action.ts';
import type {PasswordChangeContext} from '../changes/requested-changes.ts';
import {
  clearingSteps,
  keptDataLine,
  keptFolder,
  laterStep,
  noteSteps,
  recoveryKind,
  recoveryPart,
} from './recovery-steps.ts';
import {completeMembers, previewCompletion, survivingMembers} from './surviving-members.ts';

/** `pgaf replace-node` for a VM that a recovery has given up, whether it has its old data or is empty. Undefined for any other node. */
export async function proposeReadmission(
  whole: PasswordChangeContext,
  name: string,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Action | undefined> {
  const presentNote = () => clusterNoteOf(whole.adapters.snapshot());
  const node = whole.cluster.nodes.find(({container}) => container === name);
  const machine = presentNote().lost.find(each => each.node === name);
  if (node === undefined || machine === undefined || presentNote().isRecovering) return undefined;
  const {host, container} = node;
  const title = `Replacement of ${container}`;
  const clearing = machine.isCleared
    ? good({steps: [], keepsData: false})
    : await clearingSteps(whole, host, node, machine.at);
  const {steps = [], keepsData = false} = clearing.ok ? clearing.value : {};
  const members = () => survivingMembers(whole).cluster.nodes;
  const others = () => presentNote().lost.filter(each => each.node !== name);
  const clearedNote = () => ({...presentNote(), lost: [...others(), {...machine, isCleared: true}]});
  const {checks = [], values = []} = clearing.ok
    ? await previewCompletion(survivingMembers(whole, clearedNote()), steps.length > 0, tools)
    : {};

  const conduct = async (parts: SubActionRunner): Promise<ActionOutcome> => {
    if (!machine.isCleared) {
      const all = [...steps, ...noteSteps(whole, members(), `note that ${host} may join`, clearedNote())];
      const cleared = await parts.perform(recoveryPart(title, all, () => `${host} may join`));
      if (cleared.kind !== 'done') return cleared;
    }
    const joined = await completeMembers(whole, {title, asked: ['storing', 'watchers']}, parts);
    if (joined.kind !== 'done') return {kind: 'failed', message: joined.message};
    const lines = [joined.message, ...(keepsData ? [keptDataLine(node, machine.at)] : [])];
    const end = noteSteps(whole, members(), `note that ${host} is a member`, {...presentNote(), lost: others()});
    return parts.perform(recoveryPart(title, end, () => lines.join('\n')));
  };

  const meaning = [
    ...(steps.length > 0 ? [`Remove the old containers of the node and the monitor on ${host}.`] : []),
    ...(keepsData ? [`Keep the old data of ${container} in its volume, as ${keptFolder(machine.at)}.`] : []),
    `Create ${container} with a copy of the primary's data, and restore the replication settings. Writes continue.`,
    ...values,
    ...(whole.cluster.settings.router === undefined
      ? []
      : ['Recreate the routers, which closes their connections once.']),
  ];
  const planned = [...steps, laterStep(host, `create ${container}`)];
  const isReady = check('host', clearing.ok, `${host} answers`, '', {
    fault: clearing.ok ? '' : `${host}: ${problemLine(clearing.problem)}`,
  });
  return bootstrapAction(
    recoveryKind,
    {
      available: situation => allOf(mayChange(situation), monitorAnswers(situation)),
      preflight(situation) {
        // The runner itself refuses a first host that it cannot reach.
        const ofHost = firstHostAnswers(situation, planned).length > 0 ? [] : [isReady];
        return [...ofHost, ...checks, hasPrimaryToFollow(situation, undefined), ...primaryCanBeCopied(situation)].map(
          each => ({
            ...each,
            absolute: true,
          }),
        );
      },
      plan: situation => ({
        ...stepwisePlan(situation, whole.cluster.name, planned),
        meaning,
      }),
      // A colleague may have let the node join while the plan was shown.
      identity: () => String(presentNote().serial),
      conduct,
    },
    title,
  );
}
