import type {Action, Check, Plan, Situation, Step} from '../../actions/action.ts';
import {available} from '../../actions/checks/availability.ts';
import {thisWriter} from '../../backup/backups-folder.ts';
import {markInUse} from '../../backup/in-use.ts';
import {lockNames} from '../../cluster/planned-work.ts';
import {current} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {fewNames} from '../../text/words.ts';
import type {HostInspection} from '../apply/inspect-hosts.ts';
import {plannedSettingChecks} from '../apply/setting-checks.ts';
import {hasNoData} from '../checks/backup-check.ts';
import type {HostCheck} from '../checks/host-check.ts';
import {formatChangeTitle, isRolling} from '../files/change-request.ts';
import {replacedNode} from '../files/choices.ts';
import {isCreatedByBootstrap} from '../files/compose-project.ts';
import {hostsOf} from '../files/desired-cluster.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import {inOrder, laterSentences, planSentences} from '../plan/plan-sentences.ts';
import {bootstrapPlanLines, checkLines, doubtsOf, nothingToDo, unknownPlan} from '../plan/plan-text.ts';
import {purposeCheckId} from '../plan/purpose-checks.ts';
import {titleOf} from '../plan/step.ts';
import {argvOf} from '../plan/step-argv.ts';
import {notServing} from '../survey/membership.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {withWorkNote} from './noted-work.ts';
import {bootstrapKind, stepwisePlan} from './plan-action.ts';
import {successorAwayFromMonitor, switchoverSentence} from './primary-off-monitor-host.ts';
import {
  type BootstrapChange,
  changeAction,
  forgettingAction,
  type PasswordChangeContext,
  requestedChanges,
} from './requested-changes.ts';
import {type ConfirmedBootstrap, runBootstrap} from './run-bootstrap.ts';

/** All that a bootstrap would do: its plan, and the actions that run before and after it. */
export type BootstrapProposal = Pick<
  ConfirmedBootstrap,
  'work' | 'found' | 'monitor' | 'forgetting' | 'asked' | 'successor'
> & {
  changes: readonly Action[];
  /** The containers that are not up yet. A bootstrap without steps still waits for them. */
  coming: readonly string[];
};

export function proposeBootstrap(
  work: PasswordChangeContext,
  found: HostInspection,
  situation: Situation,
): BootstrapProposal {
  // The checks of its changes would only hide that it is the wrong command.
  const isMisused = found.checks.some(({id}) => id === purposeCheckId);
  const actions = new Map<BootstrapChange, Action | undefined>(
    (isMisused ? [] : requestedChanges(work.choices)).map(change => [change, changeAction(work, found, change)]),
  );
  // An interrupted change may have stopped or removed a container. The plan starts it, and the rolling change is checked when it is its turn.
  const rolling = actions.get('rolling');
  if (rolling !== undefined && work.choices.isResumed && found.plan.steps.some(({kind}) => kind === 'container'))
    actions.set('rolling', {...rolling, preflight: now => rolling.preflight(now).filter(({isLoss}) => isLoss)});
  return {
    work,
    found,
    monitor: current(situation.snapshot.monitor),
    forgetting: forgettingAction(situation, found, replacedNode(work.choices)),
    successor: work.choices.isUpgrading ? undefined : successorAwayFromMonitor(work, found),
    // The rolling change stays without an outdated container, because an update outdates them later.
    asked: [...actions].flatMap(([change, action]) => (change === 'rolling' || action !== undefined ? [change] : [])),
    changes: [...actions.values()].filter(action => action !== undefined),
    coming: notServing(work.cluster, current(situation.snapshot.monitor)).map(({container}) => container),
  };
}

/** Whether a bootstrap has neither a step nor a change. */
export function changesNothing({found, forgetting, changes}: BootstrapProposal): boolean {
  return found.plan.steps.length === 0 && forgetting === undefined && changes.length === 0;
}

export const readOnlyCheckId = 'read-only';

/** The reasons why a plan is only shown, although the hosts pass their checks. */
function refusalsOf(proposed: BootstrapProposal, {snapshot}: Situation): readonly Check[] {
  const {cluster, surveys, others, checks} = proposed.found;
  const existing = surveys.flatMap(({containers}) => [...containers.values()]);
  const isForeign = existing.length > 0 && !existing.some(each => isCreatedByBootstrap(cluster, each));
  const isIdle = changesNothing(proposed);
  // A bootstrap without steps would wait for them in vain, because the monitor knows them at another address.
  const moved = isIdle ? others.map(({container}) => container).filter(each => proposed.coming.includes(each)) : [];
  const faults = {
    [readOnlyCheckId]:
      snapshot.cluster.readOnly &&
      !(isIdle && proposed.coming.length === 0) &&
      'pgaf is in read-only mode: this is only the plan',
    foreign:
      isForeign &&
      checks.every(({result}) => result !== 'fail') &&
      `pgaf did not create the containers of ${cluster.name}, so it changes nothing here`,
    moved: moved.length > 0 && `${fewNames(moved)} has another address: \`pgaf apply --change-addresses\` registers it`,
  };
  return Object.entries(faults).flatMap(([id, fault]): readonly Check[] =>
    fault === false ? [] : [{id, result: 'fail', title: 'pgaf may change this cluster', evidence: fault, fault}],
  );
}

/** How a bootstrap is started. `warn` gets a problem that does not stop it. Without `backupAsks`, a new cluster gets no first backup. */
type Start = Pick<ConfirmedBootstrap, 'forced' | 'wasRead' | 'confirmMore' | 'backupAsks'> & {warn(line: string): void};

/** Whether a bootstrap creates an empty cluster without an archive. */
function needsBackup({work, found}: BootstrapProposal): boolean {
  const isNew =
    hasNoData(found.surveys) || found.plan.steps.some(step => step.kind === 'database' && step.later !== true);
  return isNew && work.choices.verb !== 'restore' && work.archive === undefined;
}

/** The action that the user confirms. It shows all parts together, and runs them one after the other. */
export function wholeBootstrap(proposed: BootstrapProposal, {warn, ...start}: Start): Action {
  const backupAsks = needsBackup(proposed) ? start.backupAsks : undefined;
  const {work, found, forgetting, changes} = proposed;
  const {verb} = work.choices;
  const title = formatChangeTitle(work.choices);
  const wasRead = start.wasRead && !changesNothing(proposed);
  const parts = [...(forgetting === undefined ? [] : [forgetting]), ...changes];
  // The advice of the other checks would revert newer changes.
  const stale = found.checks.filter(({id, result}) => id === 'serial' && result === 'fail');
  const checksAt = (situation: Situation) =>
    stale.length > 0
      ? groupedChecks(stale)
      : [
          ...refusalsOf(proposed, situation),
          ...groupedChecks([...found.checks, ...plannedSettingChecks(found, situation)]),
          ...withEachLossOnce(parts.flatMap(part => part.preflight(situation))),
        ];
  const action = bootstrapAction(
    verb === 'bootstrap' ? bootstrapKind : {...bootstrapKind, help: ''},
    {
      available: () => available,
      preflight: situation => checksAt(situation).map(check => (check.isLoss ? check : {...check, absolute: true})),
      plan: situation => wholePlan(proposed, situation, start.backupAsks !== undefined),
      async conduct(tools) {
        // The schedule of backups must not delete the backup while it is restored.
        const restored = work.backup;
        const release =
          restored && 'folder' in restored && restored.watcher === undefined
            ? await markInUse(restored.folder, thisWriter(), warn)
            : undefined;
        return withWorkNote(work, found, tools, (parts, onFinishing) =>
          runBootstrap({...proposed, ...start, wasRead, backupAsks, title, onFinishing}, parts),
        ).finally(release);
      },
    },
    title,
  );
  return verb === 'restore' ? {...action, lockName: lockNames.restore} : action;
}

/** An update and its rolling change name the same losses. */
function withEachLossOnce(checks: readonly Check[]): readonly Check[] {
  return checks.filter(check => check.isLoss !== true || checks.find(({id}) => id === check.id) === check);
}

/** The plan without the work that it would leave to `pgaf apply --rolling`, if this command does that work. */
export function shownPlan({work, found: {plan}}: BootstrapProposal): BootstrapPlan {
  return isRolling(work.choices) ? {...plan, renewals: [], waitingExtensions: [], waitingSettings: []} : plan;
}

/** What runs after the plan and the changes. */
export function closingSentences(proposed: BootstrapProposal, mayBackUp: boolean): readonly string[] {
  const {work, found, successor} = proposed;
  return [
    ...(isRolling(work.choices) ? [found.plan.waitingExtensions ?? [], found.plan.waitingSettings ?? []].flat() : []),
    ...(successor === undefined ? [] : [switchoverSentence(successor)]),
    ...(mayBackUp && needsBackup(proposed) ? ['Copy a first backup to this machine, so that undo works.'] : []),
  ];
}

function wholePlan(proposed: BootstrapProposal, situation: Situation, backsUp: boolean): Plan {
  const {found, forgetting, changes, coming} = proposed;
  const {cluster, plan, checks} = found;
  const hosts = inOrder(hostsOf(cluster));
  const unknown = unknownPlan(checks);
  if (unknown !== undefined)
    return {...stepwisePlan(situation, cluster.name, []), meaning: [unknown], details: checkLines(checks, hosts)};
  const [before, after] = [forgetting?.plan(situation), changes.map(change => change.plan(situation))];
  const own = plan.steps.map(
    (step): Step => ({
      kind: 'command',
      host: step.host,
      argv: argvOf(step, host => dockerOn(situation.docker, host)),
      title: titleOf(step),
    }),
  );
  const waits = changesNothing(proposed) && coming.length > 0;
  const idle = waits ? `Nothing to create. Wait for ${coming.join(' and ')}.` : nothingToDo(plan);
  const steps = [
    ...(before?.steps ?? []),
    ...own,
    ...after.flatMap(each => each.steps),
    ...(waits ? [{kind: 'wait', host: cluster.monitor.host} satisfies Step] : []),
  ];
  return {
    ...stepwisePlan(situation, cluster.name, steps),
    meaning: [
      ...(before?.meaning ?? []),
      ...(changesNothing(proposed) ? [idle] : planSentences(plan, hosts)),
      ...after.flatMap(each => each.meaning),
      ...closingSentences(proposed, backsUp),
    ],
    later: [...(plan.growth ?? []), ...laterSentences(shownPlan(proposed))],
    details: [...checkLines(checks, hosts), '', ...bootstrapPlanLines(plan)],
  };
}

/** The checks of the hosts, with one for each condition that holds everywhere, and one for each problem that hosts share. */
export function groupedChecks(checks: readonly HostCheck[]): readonly Check[] {
  const passed = [...Map.groupBy(checks, ({title}) => title).values()].flatMap(all => {
    const [first] = all;
    const evidence = all.map(({host}) => host).join(', ');
    return first !== undefined && all.every(({result}) => result === 'pass') ? [{...first, evidence}] : [];
  });
  const doubts = doubtsOf(checks).map(
    ({id, title, result, sentence, remedy}): Check => ({
      id,
      title,
      result,
      evidence: sentence,
      fault: sentence,
      ...(remedy !== undefined && {remedy}),
    }),
  );
  return [...doubts, ...passed];
}
