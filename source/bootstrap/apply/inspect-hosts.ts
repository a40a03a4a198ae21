import type {StepTools} from '../../actions/action.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import {unfinishedWork} from '../../cluster/readings/notes/work-note.ts';
import {current} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import {type ClusterConfiguration, dockerByHost} from '../../config/configuration.ts';
import type {LocalDocker} from '../../docker/local-docker.ts';
import {bad, type Outcome} from '../../outcome/outcome.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {absenceChecks} from '../checks/absence-checks.ts';
import {backupCheck, hasNoData} from '../checks/backup-check.ts';
import {copySourceChecks} from '../checks/copy-source-check.ts';
import {growthLines} from '../checks/wal-sizes.ts';
import type {DesiredArchive} from '../files/archive-files.ts';
import {isRolling, keepsPassword} from '../files/change-request.ts';
import type {BootstrapChoices} from '../files/choices.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {FreshSecrets} from '../files/secrets.ts';
import type {RecoveryTarget} from '../plan/archive-restore.ts';
import {type CheckedPlan, checksAndPlan} from '../plan/checks-and-plan.ts';
import {withNodesInMaintenance} from '../plan/left-in-maintenance.ts';
import {purposeChecks} from '../plan/purpose-checks.ts';
import {withRestore} from '../plan/restore.ts';
import {withArchive} from '../plan/steps/archive-steps.ts';
import {surveyAll} from '../survey/all-hosts.ts';
import {type HostSurvey, problemOn} from '../survey/host/facts.ts';
import {planStoredConfiguration, type StoringPlan} from '../watchers/plan-stored-configuration.ts';
import type {WatchersPlan} from '../watchers/plan-watchers.ts';
import {planWatchers} from '../watchers/plan-watchers.ts';
import {watcherProgramChecks} from '../watchers/program-check.ts';
import type {WatcherInputs} from '../watchers/watcher-files.ts';
import {readRestoredFrom} from './restore-backup.ts';
import {checkArchiveMounts, lastInArchive, momentInArchive, surveyArchive} from './survey-archive.ts';
import {followSurvey} from './survey-progress.ts';

/** The inputs and dependencies of a bootstrap. They are the same whether a command or the console started it. */
export type BootstrapContext = {
  cluster: DesiredCluster;
  configuration: ClusterConfiguration;
  /** Passwords for a cluster that has none yet, or that gets new ones. */
  fresh: FreshSecrets;
  choices: BootstrapChoices;
  /** The backup that `pgaf restore` names. */
  backup?: StoredBackup | RecoveryTarget | undefined;
  archive?: DesiredArchive | undefined;
  /** Absent if the configuration says nothing about watchers. */
  supplies?: WatcherInputs | undefined;
  adapters: TaskAdapters;
};

export type TaskAdapters = {
  host(name: string): HostConnection | undefined;
  snapshot(): Pick<Snapshot, 'monitor' | 'hosts'>;
  /** Wakes the watchers that wait to retry, because a step may have created their container. */
  refresh(): void;
  rereadMonitor?(): Promise<void>;
  /** The Docker of the machine that pgaf runs on. */
  ownDocker: LocalDocker;
  /** The newest backup of the cluster on this machine. */
  lastBackup?(): Promise<{at: number; place: string} | undefined>;
  /** The current time, in milliseconds since 1970. */
  now(): number;
  random(bytes: number): Buffer;
};

export type HostInspection = CheckedPlan & {
  surveys: readonly HostSurvey[];
  /** The cluster archives its WAL once the plan is done, and the archive has no backup of it. */
  lacksBackup?: boolean;
  /** The plan changes the repository. An earlier backup there is not enough, because the WAL since then is elsewhere. */
  isArchiveMoved?: boolean;
  watchers?: WatchersPlan | undefined;
  storing?: StoringPlan | undefined;
};

/** Surveys the hosts, and plans the bootstrap from the results. */
export async function inspectHosts({
  cluster: configured,
  configuration,
  fresh,
  choices,
  backup: restored,
  archive,
  supplies,
  adapters,
}: BootstrapContext): Promise<HostInspection> {
  const rolling = isRolling(choices);
  const restores = choices.verb === 'restore' && choices.hasBegun !== true;
  const before = current(adapters.snapshot().monitor);
  const {cluster: surveyed, surveys} = await surveyAll(configured, configuration, before, choices, adapters);
  const cluster = withArchive(surveyed, archive, {surveys, rolling, now: adapters.now()});
  // An earlier failure to read a monitor that runs now would give the plan of a cluster without it.
  const monitorHost = surveys.find(({host}) => host === cluster.monitor.host);
  if (monitorHost?.containers.get(cluster.monitor.container)?.state === 'running') await adapters.rereadMonitor?.();
  const {monitor, hosts} = adapters.snapshot();
  const facts = {surveys, monitor: current(monitor), hosts};
  const docker = dockerByHost(configuration);
  const reach = {host: adapters.host, docker, surveys};
  const {lacksBackup, isArchiveMoved} = await surveyArchive(cluster, reach, rolling);
  const planned = checksAndPlan(cluster, facts, choices, docker, fresh);
  // The watchers keep running through an upgrade. While a VM is lost, a new key would lock its watcher out.
  const isWhole = choices.lostAddresses === undefined;
  const isReached = surveys.every(({unreachable}) => unreachable === undefined);
  const wanted = isReached ? await planWatchers(configuration, planned.cluster, supplies, adapters.host) : undefined;
  const watchers: WatchersPlan | undefined =
    wanted && (choices.isUpgrading || !isWhole) ? {kind: 'none', surveys: wanted.surveys, checks: []} : wanted;
  const secrets = wanted !== undefined && 'secrets' in wanted ? wanted.secrets : undefined;
  const storing =
    wanted &&
    supplies &&
    planStoredConfiguration(configuration, wanted.surveys, {...supplies, secrets, now: adapters.now()});
  const checks = [
    // A stale file must not stop a recovery or an upgrade halfway.
    ...(choices.isUpgrading || choices.isRecovering ? [] : (storing?.checks ?? [])),
    ...absenceChecks(cluster, {monitor, hosts}, choices, adapters.now()),
    ...planned.checks,
    ...(choices.isUpgrading || choices.isRecovering
      ? []
      : copySourceChecks(cluster, surveys, adapters.snapshot(), adapters.now())),
    ...(await checkArchiveMounts(cluster, reach)),
    ...(watchers?.checks ?? []),
    // A restore or a repair must not wait for a download.
    ...(watchers?.kind === 'start' && supplies !== undefined && hasNoData(surveys) && !restores
      ? await watcherProgramChecks(surveys, supplies, `${process.platform}-${process.arch}`)
      : []),
  ];
  const why = watchers?.kind === 'kept' ? watchers.why : supplies && !isWhole && 'a lost VM is not a member again';
  const kept = why ? [`the watchers stay as they are: ${why}`] : [];
  const plan = kept.length === 0 ? planned.plan : {...planned.plan, notes: [...(planned.plan.notes ?? []), ...kept]};
  const continued =
    rolling && choices.isResumed ? withNodesInMaintenance(plan, planned.cluster, surveys, facts.monitor) : plan;
  const found = {
    surveys,
    lacksBackup,
    isArchiveMoved,
    watchers,
    storing,
    ...planned,
    plan: {...continued, growth: growthLines(cluster, surveys, configuration?.backup?.keep)},
    // Without the files of the cluster, other checks fail too, and their advice is wrong.
    checks: checks.filter(
      ({host, id, result}) =>
        result === 'pass' || id === 'hidden' || !surveys.some(each => each.host === host && each.hidden.length > 0),
    ),
  };
  const misuse = purposeChecks(choices, found);
  if (misuse.length > 0) return {...found, checks: misuse};
  if (restores && restored !== undefined && found.misfit === undefined) {
    const restoredFrom = await readRestoredFrom(found.cluster, adapters.host, docker);
    const chosen = 'id' in restored ? await momentInArchive(cluster, reach, restored) : undefined;
    const isUnfinished = unfinishedWork({hosts})?.verb === 'restore';
    return withRestore(found, found.cluster, restored, {
      ...facts,
      docker,
      restoredFrom,
      keepPassword: keepsPassword(choices),
      chosen,
      isUnfinished,
    });
  }
  const isEmpty = !restores && hasNoData(surveys);
  const backup = isEmpty ? ((await lastInArchive(cluster, reach)) ?? (await adapters.lastBackup?.())) : undefined;
  // Without the image, no host can read the archive.
  const mayBeArchived = archive !== undefined && configuration.source?.serial !== undefined;
  return backup === undefined && !(isEmpty && mayBeArchived)
    ? found
    : {...found, checks: [backupCheck(cluster, backup, adapters.now()), ...found.checks]};
}

/** The same with progress: it names the hosts that are slow, and ends when the signal aborts. */
export function inspectWithProgress(
  work: BootstrapContext,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<HostInspection>> {
  const {adapters} = work;
  return followSurvey(host => inspectHosts({...work, adapters: {...adapters, host}}), adapters.host, tools);
}

/** The same between two changes, where no check stops the plan. An unread host would look empty, so it gets a second try, and then is a failure. */
export async function inspectEveryHost(
  work: BootstrapContext,
  tools: Pick<StepTools, 'note' | 'signal'>,
): Promise<Outcome<HostInspection>> {
  const begun = {...work, choices: {...work.choices, hasBegun: true}};
  const first = await inspectWithProgress(begun, tools);
  if (unreadHost(first) === undefined) return first;
  const second = await inspectWithProgress(begun, tools);
  return unreadHost(second) ?? second;
}

function unreadHost(found: Outcome<HostInspection>): Outcome<never> | undefined {
  for (const survey of found.ok ? found.value.surveys : []) {
    const problem = problemOn(survey);
    if (problem !== undefined) return bad(problem.kind, `pgaf could not read ${survey.host}: ${problem.message}`);
  }
  return undefined;
}
