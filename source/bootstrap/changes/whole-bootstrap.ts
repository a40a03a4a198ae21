import type {Action, Check, Plan, Situation, Step} from '../../actions/action.ts';
import {available} from '../../actions/checks/availability.ts';
import {thisWriter} from '../../backup/backups-folder.ts';
import {markInUse} from '../../backup/in-use.ts';
import {lockNames} from '../../cluster/planned-work.ts';
import {current} from '../../cluster/sample.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {SshPrompter} from '../../ssh/ask.ts';
import type {HostInspection} from '../apply/inspect-hosts.ts';
import {plannedSettingChecks} from '../apply/setting-checks.ts';
import {hasNoData} from '../checks/backup-check.ts';
import type {HostCheck} from '../checks/host-check.ts';
import {type BootstrapChoices, givenOptions} from '../files/choices.ts';
import {hostsOf} from '../files/desired-cluster.ts';
import {inOrder, laterSentences, planSentences} from '../plan/plan-sentences.ts';
import {bootstrapPlanLines, checkLines, doubtsOf, nothingToDo, unknownPlan} from '../plan/plan-text.ts';
import {purposeCheckId} from '../plan/purpose-checks.ts';
import {titleOf} from '../plan/step.ts';
import {argvOf} from '../plan/step-argv.ts';
import {notServing} from '../survey/membership.ts';
import {bootstrapAction} from './bootstrap-action.ts';
import {withWorkNote} from './noted-work.ts';
import {bootstrapKind, bootstrapTitle, stepwisePlan} from './plan-action.ts';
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
  'work' | 'options' | 'found' | 'forgetting' | 'asked' | 'successor'
> & {
  changes: readonly Action[];
  /** The containers that are not up yet. A bootstrap without steps still waits for them. */
  coming: readonly string[];
};

export function proposeBootstrap(
  work: PasswordChangeContext,
  options: BootstrapChoices,
  found: HostInspection,
  situation: Situation,
): BootstrapProposal {
  // The checks of its changes would only hide that it is the wrong command.
  const isMisused = found.checks.some(({id}) => id === purposeCheckId);
  const actions = new Map<BootstrapChange, Action | undefined>(
    (isMisused ? [] : requestedChanges(options)).map(change => [change, changeAction(work, found, change)]),
  );
  // An interrupted change may have stopped or removed a container. The plan starts it, and the rolling change is checked when it is its turn.
  const rolling = actions.get('rolling');
  if (rolling !== undefined && work.choices.isResumed && found.plan.steps.some(({kind}) => kind === 'container'))
    actions.set('rolling', {...rolling, preflight: now => rolling.preflight(now).filter(({isLoss}) => isLoss)});
  return {
    work,
    options,
    found,
    forgetting: forgettingAction(situation, found, options.replace),
    successor: work.choices.isUpgrading ? undefined : successorAwayFromMonitor(work, found),
    // Keep --rolling even if no container is outdated yet: parameters that the plan sets may need a restart.
    asked: [...actions].flatMap(([change, action]) => (change === 'rolling' || action !== undefined ? [change] : [])),
    changes: [...actions.values()].filter(action => action !== undefined),
    coming: notServing(work.cluster, current(situation.snapshot.monitor)).map(({container}) => container),
  };
}

/** Whether a bootstrap has neither a step nor a change. */
export function changesNothing({found, forgetting, changes}: BootstrapProposal): boolean {
  return found.plan.steps.length === 0 && forgetting === undefined && changes.length === 0;
}

/** The nodes that a bootstrap without steps would wait for in vain, because the monitor knows them at another address. */
export function movedNodes(proposed: BootstrapProposal): readonly string[] {
  const moved = proposed.found.others.map(({container}) => container);
  return changesNothing(proposed) ? moved.filter(each => proposed.coming.includes(each)) : [];
}

/** How a bootstrap is started. `warn` gets a problem that does not stop it. A simulated cluster has no data, and no `ask` for a backup. */
type Start = Pick<ConfirmedBootstrap, 'forced' | 'wasRead' | 'agrees'> & {
  title?: string | undefined;
  warn(line: string): void;
  ask: SshPrompter | undefined;
};

/** Whether a bootstrap creates an empty cluster without an archive. */
function needsBackup({work, options, found}: BootstrapProposal): boolean {
  const isNew =
    hasNoData(found.surveys) || found.plan.steps.some(step => step.kind === 'database' && step.later !== true);
  return isNew && options.restore === undefined && work.archive === undefined;
}

/** The action that the user confirms. It shows all parts together, and runs them one after the other. */
export function wholeBootstrap(proposed: BootstrapProposal, {title, warn, ask, ...start}: Start): Action {
  const backup = ask !== undefined && needsBackup(proposed) ? {backupAsks: ask} : undefined;
  const {work, options, found, forgetting, changes} = proposed;
  const given = givenOptions(options);
  const parts = [...(forgetting === undefined ? [] : [forgetting]), ...changes];
  // The advice of the other checks would revert newer changes.
  const stale = found.checks.filter(({id, result}) => id === 'serial' && result === 'fail');
  const checksAt = (situation: Situation) =>
    stale.length > 0
      ? groupedChecks(stale)
      : [
          ...groupedChecks([...found.checks, ...plannedSettingChecks(found, situation)]),
          ...withEachLossOnce(parts.flatMap(part => part.preflight(situation))),
        ];
  const action = bootstrapAction(
    title === undefined ? bootstrapKind : {...bootstrapKind, help: ''},
    {
      available: () => available,
      preflight: situation => checksAt(situation).map(check => (check.isLoss ? check : {...check, absolute: true})),
      plan: situation => wholePlan(proposed, situation, backup !== undefined),
      verify: () => ({state: 'pending', waitingFor: 'its parts'}),
      identity: () => '',
      async conduct(tools) {
        // The schedule of backups must not delete the backup while it is restored.
        const restored = work.backup;
        const release =
          restored && 'folder' in restored && restored.watcher === undefined
            ? await markInUse(restored.folder, thisWriter(), warn)
            : undefined;
        return withWorkNote(work, found, tools, (parts, onFinishing) =>
          runBootstrap({...proposed, ...start, ...backup, title, onFinishing}, parts),
        ).finally(release);
      },
    },
    options.restore === undefined ? (title ?? bootstrapTitle(given)) : 'Restore of a backup',
  );
  return {...action, request: {options: given}, ...(options.restore !== undefined && {lockName: lockNames.restore})};
}

/** An update and its rolling change name the same losses. */
function withEachLossOnce(checks: readonly Check[]): readonly Check[] {
  return checks.filter(check => check.isLoss !== true || checks.find(({id}) => id === check.id) === check);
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
      ...(proposed.options.rolling ? [plan.waitingExtensions ?? [], plan.waitingSettings ?? []].flat() : []),
      ...(proposed.successor === undefined ? [] : [switchoverSentence(proposed.successor)]),
      ...(backsUp ? ['Copy a first backup to this machine, so that undo works.'] : []),
    ],
    later: [
      ...(plan.growth ?? []),
      ...laterSentences(
        proposed.options.rolling ? {...plan, renewals: [], waitingExtensions: [], waitingSettings: []} : plan,
      ),
    ],
    details: [...checkLines(checks, hosts), '', ...bootstrapPlanLines(plan)],
  };
}

/** The checks of the hosts, with one for each condition that holds everywhere, and one for each problem that hosts share. */
function groupedChecks(checks: readonly HostCheck[]): readonly Check[] {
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
