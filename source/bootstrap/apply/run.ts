import type {Problem} from '../../cluster/problem.ts';
import {bad, type Outcome} from '../../cluster/problem.ts';
import {current} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {dockerByHost} from '../../config/docker-by-host.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {KeptLock} from '../../monitor/kept-lock.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {FreshSecrets} from '../files/secrets.ts';
import {type BootstrapWishes, noWishes} from '../files/wishes.ts';
import {checksAndPlan, type Look} from '../plan/look.ts';
import type {BootstrapPlan} from '../plan/plan.ts';
import type {BootstrapStep} from '../plan/step.ts';
import {surveyAll} from '../survey/all-hosts.ts';
import type {HostSurvey} from '../survey/facts.ts';
import {applyPlan} from './apply.ts';
import {type BootstrapRecord, recordSteps} from './bootstrap-record.ts';
import type {ApplyEdges} from './edges.ts';
import {resumes} from './how-to-resume.ts';

/** What a bootstrap works with, whether a command or the console started it. */
export type BootstrapWork = {
  cluster: DesiredCluster;
  configuration: ClusterConfiguration;
  /** Passwords for a cluster that has none yet, or that gets new ones. */
  fresh: FreshSecrets;
  /** Registered containers get the addresses in the configuration. */
  changeAddresses: boolean;
  edges: WorkEdges;
};

export type WorkEdges = Pick<ApplyEdges, 'host' | 'subscribe' | 'random'> & {
  snapshot(): Pick<Snapshot, 'monitor' | 'hosts'>;
  ownDocker: OwnDocker;
  /** Milliseconds since 1970. */
  now(): number;
  /** Milliseconds, of a clock that nobody sets. */
  elapsed(): number;
  /** Writes to the audit log. */
  record(record: BootstrapRecord): Outcome<void>;
};

export type Found = Look & {surveys: readonly HostSurvey[]};

/** How a bootstrap is followed and stopped. */
export type Following = Pick<ApplyEdges, 'say' | 'signal'> & {
  /** A step has begun, or ended. */
  note?: ApplyEdges['note'];
  /** Whether the person agrees to changes that could only be seen later. */
  agrees(rest: BootstrapPlan): Promise<boolean>;
  /** Something is wrong that does not stop the bootstrap. */
  warn(text: string): void;
};

/** `refused`: nothing was changed. */
type End = {kind: 'done'} | {kind: 'failed' | 'refused'; problem: Problem};

/** What the hosts have now, and the plan that follows. */
export async function look(
  {cluster, configuration, fresh, changeAddresses, edges}: BootstrapWork,
  options: BootstrapWishes = noWishes,
): Promise<Found> {
  const wishes = {...options, changeAddresses};
  const before = current(edges.snapshot().monitor);
  const surveys = await surveyAll(cluster, configuration, before, wishes, edges);
  const {monitor, hosts} = edges.snapshot();
  const found = {surveys, monitor: current(monitor), hosts};
  return {surveys, ...checksAndPlan(cluster, found, wishes, dockerByHost(configuration), fresh)};
}

/** Runs `make` while other consoles are kept from acting on the formation. If another one is acting, `refuse` is called instead. */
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
  {plan, checks}: Found,
  what: Pick<BootstrapRecord, 'options' | 'forced'>,
  following: Following,
): Promise<End> {
  const {cluster, edges} = work;
  const audit = recordSteps({...what, checks, steps: plan.steps}, edges.record, edges.now);
  const begun = audit.begin();
  if (!begun.ok && !what.forced) {
    const message = `the audit log cannot be written: ${begun.problem.message}; nothing was changed`;
    return {kind: 'refused', problem: {kind: 'internal', message, remedy: 'correct that, or use --force'}};
  }
  const note: ApplyEdges['note'] = (step, state) => {
    audit.note(step, state);
    following.note?.(step, state);
  };
  const outcome = await applyInTwo(work, plan, {...following, note});
  const ended = audit.end(outcome);
  if (!ended.ok) following.warn(`the audit log could not be written: ${ended.problem.message}`);
  if (!outcome.ok) return {kind: 'failed', problem: outcome.problem};
  following.say(`done: ${cluster.nodes.length} nodes and their monitor are up`);
  return {kind: 'done'};
}

/** Two passes: the settings of a node can be read only after it exists. */
async function applyInTwo(
  work: BootstrapWork,
  plan: BootstrapPlan,
  {say, note, signal, agrees}: Following & Pick<ApplyEdges, 'note'>,
): Promise<Outcome<void>> {
  const {cluster, configuration, edges} = work;
  const docker = dockerByHost(configuration);
  const applying: ApplyEdges = {
    ...{say, note, signal},
    host: edges.host,
    docker: host => docker.get(host) ?? ['docker'],
    monitor: () => current(edges.snapshot().monitor),
    subscribe: edges.subscribe,
    random: edges.random,
    ownDocker: edges.ownDocker,
    now: edges.elapsed,
  };
  const steps = plan.steps.filter(({kind}) => kind !== 'setting');
  const first = await applyPlan(cluster, {...plan, steps}, applying);
  if (!first.ok) return first;
  const late: readonly BootstrapStep['kind'][] = ['setting', 'server', 'application', 'database'];
  const {plan: found} = await look(work);
  const rest = {...found, steps: found.steps.filter(({kind}) => late.includes(kind))};
  if (!(await agrees(rest))) return bad('cancelled', 'the additional changes were not confirmed', {remedy: resumes});
  return applyPlan(cluster, rest, applying);
}
