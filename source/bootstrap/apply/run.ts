import {bad, good, type Outcome, type Problem} from '../../cluster/problem.ts';
import {current} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {type ClusterConfiguration, dockerByHost} from '../../config/configuration.ts';
import {dockerOn} from '../../docker/container-command.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {KeptLock} from '../../monitor/kept-lock.ts';
import {backupCheck, hasNoData} from '../checks/backup-check.ts';
import {type BootstrapChoices, noChoices} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {FreshSecrets} from '../files/secrets.ts';
import {type CheckedPlan, checksAndPlan} from '../plan/checks-and-plan.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import type {BootstrapStep} from '../plan/step.ts';
import {surveyAll} from '../survey/all-hosts.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {hasNoContainers, withOwnImage} from '../survey/image/chosen-image.ts';
import {type ApplyAdapters, resumes} from './adapters.ts';
import {applyPlan} from './apply.ts';
import {type BootstrapRecord, recordSteps} from './bootstrap-record.ts';

/** The inputs and dependencies of a bootstrap. They are the same whether a command or the console started it. */
export type BootstrapWork = {
  cluster: DesiredCluster;
  configuration: ClusterConfiguration;
  /** Passwords for a cluster that has none yet, or that gets new ones. */
  fresh: FreshSecrets;
  /** The options that apply to every survey of the hosts, also to those after the first plan. */
  choices: Pick<BootstrapChoices, 'changeAddresses' | 'rolling' | 'removeAccess'> & {isPullRefused?: boolean};
  adapters: WorkAdapters;
};

export type WorkAdapters = Pick<ApplyAdapters, 'host' | 'subscribe' | 'random'> & {
  snapshot(): Pick<Snapshot, 'monitor' | 'hosts'>;
  ownDocker: OwnDocker;
  /** The newest backup of the cluster on this machine. */
  lastBackup?(): Promise<{at: number; place: string} | undefined>;
  /** The current time, in milliseconds since 1970. */
  now(): number;
  /** A monotonic clock, in milliseconds. */
  elapsed(): number;
  /** Writes to the audit log. */
  record(record: BootstrapRecord): Outcome<void>;
};

export type Inspection = CheckedPlan & {surveys: readonly HostSurvey[]};

/** The callbacks that report the progress of a bootstrap, and the signal that stops it. */
export type Following = Pick<ApplyAdapters, 'say' | 'signal'> & {
  /** Called when a step begins or ends. */
  note?: ApplyAdapters['note'];
  /** Asks the user to confirm further changes that could only be planned once the nodes were running. */
  agrees(rest: BootstrapPlan): Promise<boolean>;
  /** Reports a problem that does not stop the bootstrap. */
  warn(text: string): void;
};

/** The result of a bootstrap. `refused` means that nothing was changed. `left` is the part of the plan that is not in effect yet. */
type End = {kind: 'done'; left: BootstrapPlan} | {kind: 'failed' | 'refused'; problem: Problem};

/** Surveys the hosts, and plans the bootstrap from the results. */
export async function inspectHosts(
  {cluster: configured, configuration, fresh, choices: lasting, adapters}: BootstrapWork,
  options: BootstrapChoices = noChoices,
): Promise<Inspection> {
  const choices = {...options, ...lasting};
  const before = current(adapters.snapshot().monitor);
  const {cluster, surveys} = await surveyAll(configured, configuration, before, choices, adapters);
  const {monitor, hosts} = adapters.snapshot();
  const facts = {surveys, monitor: current(monitor), hosts};
  const found = {surveys, ...checksAndPlan(cluster, facts, choices, dockerByHost(configuration), fresh)};
  const backup = options.restore === undefined && hasNoData(surveys) ? await adapters.lastBackup?.() : undefined;
  return backup === undefined
    ? found
    : {...found, checks: [backupCheck(cluster, backup, adapters.now()), ...found.checks]};
}

/** Runs `make` while holding the formation's lock. If another console holds the lock, calls `refuse` instead. */
export async function whileLocked<T>(
  lock: KeptLock | undefined,
  forced: boolean,
  refuse: (reason: string) => T,
  make: () => Promise<T>,
): Promise<T> {
  if (lock?.kind === 'taken' && !forced) return refuse(`another console is acting on this formation: ${lock.by}`);
  try {
    return await make();
  } finally {
    if (lock !== undefined && lock.kind !== 'taken') lock.release();
  }
}

/** Carries out a plan, and records that in the audit log. */
export async function carryOut(
  work: BootstrapWork,
  found: Inspection,
  what: Pick<BootstrapRecord, 'options' | 'forced'>,
  following: Following,
): Promise<End> {
  const {adapters} = work;
  const {cluster, plan, checks, surveys} = found;
  let isPullRefused = false;
  const audit = recordSteps({...what, checks, steps: plan.steps}, adapters.record, adapters.now);
  const begun = audit.begin();
  if (!begun.ok && !what.forced) {
    const message = `the audit log cannot be written: ${begun.problem.message}; nothing was changed`;
    return {kind: 'refused', problem: {kind: 'internal', message, remedy: 'correct that, or use --force'}};
  }
  const note: ApplyAdapters['note'] = (step, state) => {
    isPullRefused =
      step.kind === 'pull' &&
      step.image === cluster.image &&
      state === 'failed' &&
      surveys.every(({registry}) => registry?.kind !== 'has-it');
    audit.note(step, state);
    following.note?.(step, state);
  };
  const outcome = await applyInTwo(work, found, {...following, note});
  const ended = audit.end(outcome.ok ? good(undefined) : outcome);
  if (!ended.ok) following.warn(`the audit log could not be written: ${ended.problem.message}`);
  if (outcome.ok) {
    following.say(`done: ${cluster.nodes.length} nodes and their monitor are up`);
    return {kind: 'done', left: {...outcome.value, notes: plan.notes ?? []}};
  }
  const failure: End = {kind: 'failed', problem: outcome.problem};
  // If the pull has failed, fall back to pgaf's own image, as the checks have announced. Nothing else has been changed yet.
  if (
    !isPullRefused ||
    following.signal.aborted ||
    !hasNoContainers(surveys) ||
    what.options.some(each => each.startsWith('restore')) ||
    withOwnImage(cluster) === undefined
  )
    return failure;
  following.say(`  ${outcome.problem.message}`);
  const withOwn = {...work, choices: {...work.choices, isPullRefused}};
  const again = await inspectHosts(withOwn);
  const isFit = again.cluster.inPlaceOf !== undefined && again.checks.every(({result}) => result !== 'fail');
  return isFit ? carryOut(withOwn, again, what, following) : failure;
}

/** Applies a plan in two passes, because the settings of a node can be read only after the node exists. Returns the remaining plan. */
async function applyInTwo(
  work: BootstrapWork,
  {cluster, plan}: Inspection,
  {say, note, signal, agrees}: Following & Pick<ApplyAdapters, 'note'>,
): Promise<Outcome<BootstrapPlan>> {
  const {configuration, adapters} = work;
  const docker = dockerByHost(configuration);
  const applying: ApplyAdapters = {
    ...{say, note, signal},
    host: adapters.host,
    docker: host => dockerOn(docker, host),
    monitor: () => current(adapters.snapshot().monitor),
    subscribe: adapters.subscribe,
    random: adapters.random,
    ownDocker: adapters.ownDocker,
    now: adapters.elapsed,
  };
  const steps = plan.steps.filter(step => step.kind !== 'setting' && (step.kind !== 'router' || step.isEarly));
  const first = await applyPlan(cluster, {...plan, steps}, applying);
  if (!first.ok) return first;
  const late: readonly BootstrapStep['kind'][] = ['setting', 'server', 'application', 'database', 'router'];
  const {plan: found} = await inspectHosts(work);
  const rest = {...found, steps: found.steps.filter(({kind}) => late.includes(kind))};
  if (!(await agrees(rest))) return bad('cancelled', 'the additional changes were not confirmed', {remedy: resumes});
  const second = await applyPlan(cluster, rest, applying);
  if (!second.ok) return second;
  // Parameters that were just set may wait for a restart.
  return good(rest.steps.some(({kind}) => kind === 'server') ? (await inspectHosts(work)).plan : found);
}
