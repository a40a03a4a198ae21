import type {Action, ActionOutcome, Check, Situation, StepTools, SubActionRunner} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {check} from '../../actions/checks/check.ts';
import {isReceivingWal} from '../../cluster/analysis/failover/machine-loss.ts';
import {primaryUnknownToMonitor} from '../../cluster/analysis/monitor/outdated-monitor.ts';
import {problemLine} from '../../outcome/outcome.ts';
import {bootstrapAction} from '../changes/bootstrap-action.ts';
import {bootstrapKind, stepwisePlan} from '../changes/plan-action.ts';
import type {PasswordChangeContext} from '../changes/requested-changes.ts';
import type {DesiredNode} from '../files/desired-cluster.ts';
import {clearingSteps, keptDataLine, keptFolder, laterStep, readingOf, recoveryPart} from './recovery-steps.ts';
import {completeMembers, previewCompletion, survivingMembers} from './surviving-members.ts';
import {surveySurvivor} from './survivors.ts';
import {runningPrimaries, withoutMonitorSteps} from './takeover.ts';
import {survivorChecks} from './takeover-checks.ts';

const title = 'New monitor';
const renewalKind = {...bootstrapKind, help: ''};

/**
 * `pgaf rebuild-monitor` for a monitor with outdated data; undefined for any other. The nodes leave it without unregistering, because it would answer
 * that with a promotion. With its data moved aside, it is a lost monitor, which a bootstrap rebuilds.
 */
export async function proposeMonitorRenewal(
  whole: PasswordChangeContext,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Action | undefined> {
  const work = survivingMembers(whole);
  const {cluster, adapters} = work;
  const believed = primaryUnknownToMonitor(adapters.snapshot());
  const primary = cluster.nodes.find(({host}) => host === believed?.name);
  if (primary === undefined) return undefined;
  const {host} = cluster.monitor;
  const follows = (node: DesiredNode) => {
    const [own, leading] = [node, primary].map(each => readingOf(adapters.snapshot(), each));
    return own !== undefined && isReceivingWal(own) && own.timeline === leading?.timeline;
  };
  // A snapshot of the VM has turned back its node too. That may now be an old primary, or need WAL that is gone.
  const outdated = cluster.nodes.find(node => node.host === host && node !== primary && !follows(node));
  const at = adapters.now();
  const [clearing, preview, ...surveyed] = await Promise.all([
    clearingSteps(work, host, outdated, at),
    previewCompletion(work, true, tools),
    ...cluster.nodes
      .filter(node => node !== outdated)
      .map(async node => ({node, found: await surveySurvivor(work, node, [], tools.signal)})),
  ]);
  const survivors = surveyed.flatMap(({found}) => (found.ok ? found.value : []));
  const {steps: clear = [], keepsData = false} = clearing.ok ? clearing.value : {};
  // Without a running primary, these steps would promote a standby.
  const isRunning = runningPrimaries(adapters.snapshot(), survivors)[0]?.node === primary;
  const steps = isRunning ? withoutMonitorSteps(work, survivors, () => clear) : [];
  const absent = surveyed.find(({found}) => !found.ok)?.node.host;
  const ofSurvivors = survivorChecks(work, surveyed).map(each =>
    absent === undefined
      ? each
      : {...each, remedy: `bring ${absent} back. If it is lost for good, turn ${host} off too, then type :recover`},
  );

  const preflight = ({snapshot}: Situation): readonly Check[] => [
    ...ofSurvivors,
    check('host', clearing.ok, `${host} answers`, '', {
      fault: clearing.ok ? '' : `${host}: ${problemLine(clearing.problem)}`,
    }),
    check(
      'primary',
      isRunning && primaryUnknownToMonitor(snapshot)?.name === primary.host,
      'the nodes agree on their primary',
      primary.container,
      {fault: `it is no longer certain that ${primary.container} is the primary`, remedy: 'repeat this command'},
    ),
    ...preview.checks,
  ];

  async function conduct(parts: SubActionRunner): Promise<ActionOutcome> {
    const removed = await parts.perform(
      recoveryPart(title, steps, () => 'the outdated monitor is removed', renewalKind),
    );
    if (removed.kind !== 'done') return removed;
    const built = await completeMembers(whole, {title, asked: ['storing', 'watchers']}, parts);
    if (built.kind !== 'done') return {kind: 'failed', message: built.message};
    const kept = outdated !== undefined && keepsData ? [keptDataLine(outdated, at)] : [];
    return {kind: 'done', message: [built.message, ...kept].join('\n')};
  }

  const meaning = [
    `Replace the outdated monitor on ${host}, and register the nodes with the new one. ${primary.container} stays the primary.`,
    ...(outdated === undefined
      ? []
      : [
          `${outdated.container} does not follow it, and gets a new copy of the data. Its old data stays as ${keptFolder(at)}.`,
        ]),
    ...preview.values,
    'Until the nodes have registered again, there is no failover, and commits may be on one VM only.',
  ];
  return bootstrapAction(
    renewalKind,
    {
      available: mayChange,
      preflight: situation => preflight(situation).map(each => ({...each, absolute: true})),
      plan: situation => ({
        ...stepwisePlan(situation, cluster.name, [
          ...steps,
          laterStep(host, 'create the monitor, and register the nodes'),
        ]),
        meaning,
      }),
      conduct,
    },
    title,
  );
}
