import type {Action, ActionOutcome, SubActionRunner} from '../../actions/action.ts';
import {mayChange} from '../../actions/checks/availability.ts';
import {checkWithFix} from '../../actions/checks/check.ts';
import {fixToResume, nothingChanged} from '../../actions/run/early-end.ts';
import {clusterNoteOf, newestClusterNote} from '../../cluster/readings/notes/cluster-note.ts';
import {current} from '../../cluster/sample.ts';
import {fewNames} from '../../text/words.ts';
import {bootstrapAction} from '../changes/bootstrap-action.ts';
import {stepwisePlan} from '../changes/plan-action.ts';
import type {PasswordChangeContext} from '../changes/requested-changes.ts';
import {planSentences} from '../plan/plan-sentences.ts';
import {titleOf} from '../plan/step.ts';
import {isDeclaredLost, lostVms, whyNotEmpty, withLostVms} from './loss.ts';
import {hostStep, laterStep, noteSteps, readingOf, recoveryKind, recoveryPart} from './recovery-steps.ts';
import {completeMembers, survivingMembers} from './surviving-members.ts';
import {surveySurvivor} from './survivors.ts';
import {runningPrimaries, takeoverSteps} from './takeover.ts';
import {accountChecks, lossChecks, staleFileChecks, survivorChecks, survivorPortChecks} from './takeover-checks.ts';

/** `configureMonitor` writes the monitor's new host into the user's file, and says what it has done. */
export type RecoveryRequest = {vmIsOff: boolean; configureMonitor(host: string): Promise<string>};

/**
 * `pgaf recover`: the cluster continues without the monitor's VM, or without several VMs. The takeover comes first, because a new monitor elects nobody. A bootstrap then
 * rebuilds the monitor. The note on the nodes says which of the two an interrupted run has reached.
 */
export async function proposeRecovery(
  whole: PasswordChangeContext,
  order: RecoveryRequest,
  signal: AbortSignal,
): Promise<Action> {
  const members = survivingMembers(whole);
  const {cluster} = members;
  const {adapters} = whole;
  const givenUp = lostVms(whole.cluster, adapters.snapshot());
  const connected = (name: string) => current(adapters.host(name)?.link()) && adapters.host(name);
  const tryPorts = () => survivorPortChecks(cluster, givenUp, connected);
  const [shown, ports, ...others] = await Promise.all([
    planTakeover(whole, order, signal),
    // The monitor of an interrupted run may be about to open its port.
    clusterNoteOf(adapters.snapshot()).isRecovering ? {checks: [], rules: []} : tryPorts(),
    accountChecks(members, givenUp),
    staleFileChecks(members.configuration, members.adapters),
  ]);
  const title = 'New monitor';
  const opening = ports.rules.map(rule => hostStep(rule.host, titleOf(rule), rule.argv));

  async function conduct(parts: SubActionRunner): Promise<ActionOutcome> {
    const opened =
      opening.length === 0
        ? undefined
        : await parts.perform(recoveryPart('Firewall', opening, () => 'ufw has the rules'));
    if (opened !== undefined && opened.kind !== 'done') return opened;
    parts.waitFor('the survivors to be checked again');
    const closed = opened && (await tryPorts()).checks.find(({result}) => result === 'fail');
    if (closed !== undefined)
      return {
        kind: 'failed',
        message: `ufw has the rules, but ${closed.fault}; open that port in the firewall of your provider`,
      };
    // The VM may have come back while the user was reading.
    const takeover = await planTakeover(whole, order, parts.signal);
    const fault = takeover?.checks.find(({result}) => result === 'fail');
    if (fault !== undefined) return {kind: 'refused', message: `${checkWithFix(fault)}; ${nothingChanged}`};
    const taken =
      takeover && (await parts.perform(recoveryPart('Takeover', takeover.steps, () => 'a survivor is the primary')));
    if (taken !== undefined && taken.kind !== 'done')
      return taken.message.includes(fixToResume) ? taken : {...taken, message: `${taken.message}; ${fixToResume}`};
    const {monitor, nodes} = survivingMembers(whole).cluster;
    const configured = await order.configureMonitor(monitor.host);
    const built = await completeMembers(whole, {title, asked: ['storing']}, parts);
    if (built.kind !== 'done') return {kind: 'failed', message: built.message};
    const note = clusterNoteOf(whole.adapters.snapshot());
    const lost = note.lost.filter(({node}) => node !== undefined);
    const primary = nodes.find(node => readingOf(whole.adapters.snapshot(), node)?.inRecovery === false);
    const lines = [
      `${fewNames(nodes.map(({container}) => container))} ${nodes.length === 1 ? 'is' : 'are'} up, with the monitor on ${monitor.host}`,
      ...(primary === undefined ? [] : [`${primary.container} is the primary.`]),
      ...(nodes.length === 1
        ? ['Until a standby has joined, there is no failover, and commits are on one VM only.']
        : []),
      configured,
      ...(lost.length < note.lost.length ? ['Still to do: `pgaf apply` renews the watchers.'] : []),
      ...lost.map(({node}) => `Still to do: start the lost VM or an empty one, then \`pgaf replace-node ${node}\`.`),
    ];
    const end = noteSteps(whole, nodes, 'note the end of the recovery', {...note, lost, isRecovering: false});
    return parts.perform(recoveryPart('End of the recovery', end, () => lines.join('\n')));
  }

  const meaning = [
    ...planSentences({steps: ports.rules}),
    ...(shown?.meaning ?? ['Resume the recovery. There is a primary already.']),
    `Create a monitor on ${shown === undefined ? cluster.monitor.host : 'a VM that is left'}, and write that into your configuration.`,
    ...(cluster.settings.router === undefined ? [] : ['Recreate the routers, which closes their connections once.']),
    'The application keeps its setting. Until the new monitor runs, there is no failover, and commits may be on one VM only.',
  ];
  const steps = [
    ...opening,
    ...(shown?.steps ?? []),
    laterStep(cluster.monitor.host, 'create the monitor, and register the nodes'),
  ];
  return bootstrapAction(
    {...recoveryKind, tier: 'destructive'},
    {
      available: mayChange,
      preflight: () =>
        [...(shown?.checks ?? []), ...others.flat(), ...ports.checks].map(check => ({...check, absolute: true})),
      plan: situation => ({...stepwisePlan(situation, cluster.name, steps), meaning}),
      conduct,
    },
    shown === undefined ? 'Recovery' : `Recovery without ${shown.hosts}`,
  );
}

/** Undefined if an interrupted run has done the takeover. */
async function planTakeover(whole: PasswordChangeContext, {vmIsOff}: RecoveryRequest, signal: AbortSignal) {
  const work = survivingMembers(whole);
  const {cluster, adapters} = work;
  const read = clusterNoteOf(adapters.snapshot());
  if (read.isRecovering && read.monitorBeside !== undefined) return undefined;
  const lost = lostVms(whole.cluster, adapters.snapshot());
  const servers = lost.flatMap(each => each.servers);
  const others = cluster.nodes.filter(node => lost.every(({host}) => host !== node.host));
  const surveyed = await Promise.all(
    others.map(async node => ({node, found: await surveySurvivor(work, node, servers, signal)})),
  );
  const survivors = surveyed.flatMap(({found}) => (found.ok ? found.value : []));
  const note = newestClusterNote([read, ...survivors.map(each => each.note)]);
  const undecided = lost.filter(vm => !isDeclaredLost(vm, note));
  const doubts = lost.length > 1 ? await Promise.all(undecided.map(vm => whyNotEmpty(whole, vm))) : [];
  const ofSurvivors = survivorChecks(work, surveyed);
  const checks =
    undecided.length === 0 || survivors.length < Math.max(1, others.length)
      ? ofSurvivors
      : [...ofSurvivors, ...lossChecks(work, lost, survivors, {vmIsOff, remains: doubts.find(Boolean)})];
  const [primary] = runningPrimaries(adapters.snapshot(), survivors);
  const isProven = checks.some(({id, result}) => id === 'commits' && result === 'pass');
  const hosts = lost.map(({host}) => host).join(' and ');
  const names = fewNames(others.map(({container}) => container));
  return {
    hosts,
    checks,
    steps: takeoverSteps(work, lost, survivors, withLostVms(note, lost, survivors, adapters.now())),
    meaning: [
      primary === undefined
        ? `Detach ${names} from ${hosts}, and promote ${others.length === 1 ? 'it' : 'the one with the newest WAL'}.`
        : `Continue without ${hosts}. ${primary.node.container} stays the primary.`,
      ...(isProven ? [`No acknowledged commit is lost, even if ${hosts} is only isolated.`] : []),
    ],
  };
}
