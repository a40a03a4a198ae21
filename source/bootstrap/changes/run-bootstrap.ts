import type {Action, ActionOutcome, StepTools, SubActionRunner} from '../../actions/action.ts';
import {checkSentence} from '../../actions/checks/check.ts';
import {fixToResume, nothingChanged} from '../../actions/run/early-end.ts';
import {closingBackup, watchersBackup} from '../../backup/tasks/backup-action.ts';
import {isTimeout} from '../../cluster/readings/timing/delays.ts';
import {current, problemOf} from '../../cluster/sample.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {dockerByHost} from '../../config/configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import {bad, good, type Outcome, type Problem, problemLine} from '../../outcome/outcome.ts';
import type {SshPrompter} from '../../ssh/ask.ts';
import {type HostInspection, inspectEveryHost, inspectWithProgress} from '../apply/inspect-hosts.ts';
import {lostRuleSentences} from '../apply/lost-hba-rules.ts';
import {rotationIsUnfinished} from '../checks/rotation-checks.ts';
import type {DesiredNode} from '../files/desired-cluster.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import {laterSentences, planSentences} from '../plan/plan-sentences.ts';
import {titleOf} from '../plan/step.ts';
import {unconfirmedRenewals, unconfirmedSteps} from '../plan/unconfirmed-steps.ts';
import {hasNoContainers, withOwnImage} from '../survey/image/chosen-image.ts';
import {notServing} from '../survey/membership.ts';
import {imageRollback} from './image-rollback.ts';
import {planAction} from './plan-action.ts';
import {switchoverTo} from './primary-off-monitor-host.ts';
import {type BootstrapChange, changeAction, leftAfter, type PasswordChangeContext} from './requested-changes.ts';

/** A bootstrap as the user has confirmed it. */
export type ConfirmedBootstrap = {
  work: PasswordChangeContext;
  found: HostInspection;
  /** The monitor's reading from which the plan was shown. */
  monitor?: MonitorReading | undefined;
  /** Removes the registration of a lost node. */
  forgetting: Action | undefined;
  asked: readonly BootstrapChange[];
  /** Takes over at the end, because the primary would be on the monitor's VM. */
  successor?: DesiredNode | undefined;
  /** The plan runs even if the audit log cannot be written. */
  forced: boolean;
  /** A person has read the plan, so the hosts may have changed since. */
  wasRead: boolean;
  /** Asks for steps that could be planned only once the nodes were up. Without it, they end the run. */
  confirmMore?: ((more: Pick<BootstrapPlan, 'steps'>) => Promise<boolean>) | undefined;
  /** The name of the work that the bootstrap is a part of, such as `Update`. */
  title: string;
  /** Set if the bootstrap ends with a backup, which has connections of its own. */
  backupAsks?: SshPrompter | undefined;
  /** Called when only the backup, the stored configuration and the watchers are left. */
  onFinishing?(): Promise<void>;
};

/** Ends a bootstrap early. */
type Stop = ActionOutcome | undefined;

/** Carries out what was confirmed: first the removal of a lost registration, then the plan, then the changes. Each is checked again when it is its turn. */
export async function runBootstrap(
  confirmed: ConfirmedBootstrap,
  {perform, waitFor, signal}: SubActionRunner,
): Promise<ActionOutcome> {
  const {work, found, forgetting, asked, forced} = confirmed;
  const {verb} = work.choices;
  const rolling = asked.includes('rolling');
  // An update and an extension that needs two rounds announce new containers for the whole cluster.
  const renewsAll = verb === 'update' || found.plan.waitingExtensions !== undefined;
  /** The messages of the parts that are done. One of them may say that the application needs a new password. */
  const done: string[] = [];
  let later: readonly string[] = [];
  let notRenewed: readonly string[] = [];
  const stillToDo = () => [...later, ...notRenewed].map(sentence => `Still to do: ${sentence}`);

  function announceSurvey(): Pick<StepTools, 'note' | 'signal'> {
    const what = 'the hosts to be checked again';
    waitFor(what);
    return {note: line => waitFor(`${what}: ${line}`), signal};
  }

  /** A survey holds until the next action. */
  let surveyed: HostInspection | undefined;

  async function inspect(): Promise<Outcome<HostInspection>> {
    const now = surveyed === undefined ? await inspectEveryHost(work, announceSurvey()) : good(surveyed);
    if (now.ok) surveyed = now.value;
    return now;
  }

  async function run(action: Action, isForced = false): Promise<Stop> {
    surveyed = undefined;
    const outcome = await perform(action, isForced);
    if (outcome.kind !== 'done') return outcome;
    done.push(outcome.message);
    return undefined;
  }

  async function checkAgain(): Promise<Stop> {
    const again = confirmed.wasRead ? await inspectWithProgress(work, announceSurvey()) : good(found);
    const reason = again.ok ? differenceOf(found, again.value) : again.problem.message;
    return reason === undefined ? undefined : {kind: 'refused', message: `${reason}; ${nothingChanged}`};
  }

  async function agrees(rest: BootstrapPlan): Promise<Outcome<undefined>> {
    const steps = unconfirmedSteps(found.plan, rest);
    if (steps.length === 0 || (await confirmed.confirmMore?.({steps}))) return good(undefined);
    const unseen = planSentences({steps}).join(' ').replace(/\.$/, '');
    return bad('cancelled', `the nodes are up, but the plan did not show this: ${unseen}`);
  }

  /** The hosts as they are now, without the new containers that nobody has confirmed. The outcome names those. */
  function asConfirmed(now: HostInspection): HostInspection {
    const shown = {plan: found.plan, monitor: confirmed.monitor};
    const monitor = current(work.adapters.snapshot().monitor);
    const unseen = renewsAll ? [] : unconfirmedRenewals(shown, {plan: now.plan, monitor});
    notRenewed = laterSentences({renewals: unseen, drift: []});
    return {...now, plan: {...now.plan, renewals: now.plan.renewals.filter(each => !unseen.includes(each))}};
  }

  async function change(
    which: BootstrapChange,
    mayGoBack = verb === 'update',
    known?: Outcome<HostInspection>,
  ): Promise<Stop> {
    const now = known ?? (await inspect());
    if (!now.ok) return notKnown(now.problem);
    const hosts = which === 'rolling' ? asConfirmed(now.value) : now.value;
    // Once the settings are written, the hosts no longer show that the archive has moved.
    const action = changeAction(work, which === 'first backup' && found.isArchiveMoved ? found : hosts, which);
    const stop = action && (await run(action));
    if (stop !== undefined && which === 'rolling' && mayGoBack && !signal.aborted) return goBack(stop);
    if (action === undefined || stop !== undefined || (which !== 'rolling' && which !== 'encryption')) return stop;
    const after = await inspect();
    if (!after.ok) return notKnown(after.problem);
    const left = leftAfter(which, which === 'rolling' ? asConfirmed(after.value) : after.value);
    return left.length === 0 ? undefined : failure(`still different from the configuration: ${left.join(', ')}`);
  }

  async function goBack(stop: ActionOutcome): Promise<Stop> {
    const now = await inspectWithProgress(work, announceSurvey());
    const action = now.ok ? imageRollback(work, found, now.value) : undefined;
    if (action === undefined) return stop;
    done.push(stop.message);
    const {kind, message} = await perform(action, forced);
    return {kind: 'failed', message: kind === 'done' ? message : `the old image did not come back: ${message}`};
  }

  async function apply(inspected: Outcome<HostInspection>, of = work): Promise<Stop> {
    if (!inspected.ok) return notKnown(inspected.problem);
    const {cluster, plan, surveys} = inspected.value;
    const {action, left, lastSurvey, isPullRefused} = planAction(of, inspected.value, confirmed.title, agrees);
    const isIdle = plan.steps.length === 0 && notServing(cluster, current(of.adapters.snapshot().monitor)).length === 0;
    const stop = isIdle ? undefined : await run(action, forced);
    if (!isIdle && stop === undefined && of === work) surveyed = lastSurvey();
    // With --rolling, outdated containers are recreated next.
    later = laterSentences(rolling ? {...left(), renewals: [], drift: []} : left());
    if (stop === undefined || stop.kind === 'refused') return stop;
    const mayBuild = isPullRefused() && !signal.aborted && verb !== 'restore' && hasNoContainers(surveys);
    if (!mayBuild || withOwnImage(cluster) === undefined) return failure(whyStopped(stop, of, signal));
    // The checks have announced that pgaf's own image replaces one that cannot be pulled.
    const withOwn = {...of, choices: {...of.choices, isPullRefused: true}};
    const again = await inspectEveryHost(withOwn, announceSurvey());
    const isFit = again.ok && again.value.cluster.inPlaceOf !== undefined && firstFault(again.value) === undefined;
    return isFit ? apply(again, withOwn) : failure(stop.message);
  }

  /** With the new image on every node, the libraries can be preloaded. That takes another restart, and their extensions come last. */
  async function applyWhatWaited(): Promise<Stop> {
    const now = await inspect();
    const stop = await apply(now);
    if (stop !== undefined || !now.ok || now.value.plan.waitingExtensions === undefined) return stop;
    return (await change('rolling', false)) ?? apply(await inspect());
  }

  /** The cluster works without this switchover, so a refusal does not fail the bootstrap. */
  async function movePrimary(): Promise<Stop> {
    const stop = confirmed.successor && (await run(switchoverTo(confirmed.successor)));
    if (stop?.kind !== 'refused') return stop;
    later = [...later, "the primary is on the monitor's VM: `pgaf switchover` moves it"];
    return undefined;
  }

  // These two changes run before the plan: a node without its new password never gets ready, and a standby cannot have lower limits than its primary.
  const first: readonly BootstrapChange[] = asked.filter(
    each => each === 'lowering' || (each === 'rotation' && rotationIsUnfinished(found.surveys)),
  );
  // The watchers come after the backup, because they begin with one of their own.
  const last: readonly BootstrapChange[] = asked.filter(
    each => each === 'storing' || each === 'watchers' || each === 'new watchers',
  );
  const stages: readonly (() => Promise<Stop>)[] = [
    checkAgain,
    async () => forgetting && run(forgetting),
    ...first.map(each => () => change(each)),
    async () => apply(first.length === 0 ? good(found) : await inspect()),
    ...asked.filter(each => !first.includes(each) && !last.includes(each)).map(each => () => change(each)),
    ...(rolling && (found.plan.waitingExtensions ?? found.plan.waitingSettings) ? [applyWhatWaited] : []),
    movePrimary,
  ];
  // pgaf is packed for new watchers while their VMs get the image and the data.
  for (const {host, architecture} of found.surveys)
    if (found.watchers?.kind === 'start' && found.watchers.surveys.some(each => each.host === host && !each.hasVolume))
      void work.supplies?.program(architecture ?? '');
  for (const stage of stages) {
    const stop = signal.aborted && done.length > 0 ? failure('it was interrupted') : await stage();
    if (stop !== undefined) return {...stop, message: lastFirst([...done, stop.message]).join('\n')};
  }
  const [restored] = verb === 'restore' ? found.cluster.nodes : [];
  if (restored !== undefined) {
    const {host, container} = restored;
    const node = {host: work.adapters.host(host), docker: dockerOn(dockerByHost(work.configuration), host), container};
    later = [...later, ...(await lostRuleSentences(node, signal))];
  }
  await confirmed.onFinishing?.();
  // The new node has outdated what the removal of the lost one said about the quorum.
  const messages = lastFirst([...new Set(done.splice(0).slice(forgetting === undefined ? 0 : 1))]);
  const backup =
    confirmed.backupAsks && !signal.aborted
      ? await closingBackup(work.configuration, confirmed.backupAsks, perform, 'bootstrap')
      : [];
  const finished = last.length === 0 || signal.aborted ? good(found) : await inspect();
  for (const each of last) {
    const stop = signal.aborted ? failure('it was interrupted') : await change(each, false, finished);
    if (stop !== undefined)
      return {
        kind: stop.kind === 'unknown' ? 'unknown' : 'failed',
        message: [...lastFirst([...messages, failure(stop.message).message]), ...stillToDo()].join('\n'),
      };
  }
  // After a restore, a schedule takes a backup automatically, and an archive already has one.
  const {schedule, archive} = work.configuration.backup ?? {};
  if (verb === 'restore' && (schedule ?? archive) === undefined)
    later = [...later, 'take a backup, so that undo works: `pgaf backup`'];
  const isOnWatchers = schedule !== undefined && archive === undefined && work.configuration.bootstrap.watch === true;
  if (verb === 'restore' && isOnWatchers && !signal.aborted)
    done.push(await watchersBackup(work.configuration, work.adapters.snapshot, perform));
  const lines = [...messages, ...backup, ...done];
  const all = lines.length === 0 ? ['nothing had to be changed'] : lines;
  return {kind: 'done', message: [...all, ...stillToDo()].join('\n')};
}

/** The last message says how the cluster is now, so it leads. */
function lastFirst(messages: readonly string[]): readonly string[] {
  return [...messages.slice(-1), ...messages.slice(0, -1).map(each => `Before that: ${each}`)];
}

/** The outcome of a bootstrap that has stopped halfway. It is never unknown what to do then. */
function failure(message: string): ActionOutcome {
  return {kind: 'failed', message: message.includes(fixToResume) ? message : `${message}; ${fixToResume}`};
}

/** The hosts could not be read between two parts, which says nothing against the parts that have run. */
function notKnown(problem: Problem): ActionOutcome {
  return {...failure(problemLine(problem)), kind: isTimeout(problem) ? 'unknown' : 'failed'};
}

function whyStopped({kind, message}: ActionOutcome, {adapters}: PasswordChangeContext, signal: AbortSignal): string {
  if (signal.aborted) return 'it was interrupted';
  const [lost] = adapters.snapshot().hosts.flatMap(({name, link}) => {
    const problem = problemOf(link);
    return problem === undefined ? [] : [`${name}: ${problemLine(problem)}`];
  });
  if (lost === undefined) return message;
  return kind === 'unknown' ? lost : `${message.replace(`; ${fixToResume}`, '')}; ${lost}`;
}

function firstFault({checks}: HostInspection): string | undefined {
  const failed = checks.find(({result}) => result === 'fail');
  return failed && `${failed.host}: ${checkSentence(failed)}`;
}

/** Why a confirmed plan no longer holds. Another bootstrap may have run since it was shown. */
function differenceOf(confirmed: HostInspection, now: HostInspection): string | undefined {
  const titles = ({plan}: HostInspection) => plan.steps.map(titleOf).join('\n');
  return (
    firstFault(now) ??
    (titles(now) === titles(confirmed) ? undefined : 'the hosts have changed since the plan was shown')
  );
}
