import {windowText} from '../../backup/archive/stanza.ts';
import {dataBytes, bytesOf as storedBytes} from '../../backup/description.ts';
import type {StoredBackup} from '../../backup/stored-backup.ts';
import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import {dockerOn, dockerRun} from '../../docker/container-command.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {literal, typedWord} from '../../text/quoting.ts';
import {size} from '../../text/size.ts';
import {interruptedRestoreId} from '../checks/container-checks.ts';
import {failedCheck, type HostCheck, passedCheck, warnedCheck} from '../checks/host-check.ts';
import {expectedVersions} from '../checks/software-check.ts';
import {keptWalBytes, lessWalAdvice} from '../checks/wal-sizes.ts';
import {archiveMount, isStanzaOf} from '../files/archive-files.ts';
import {builtImages} from '../files/built-image.ts';
import {home} from '../files/compose-file.ts';
import {projectName} from '../files/compose-project.ts';
import {type DesiredCluster, type DesiredNode, folderOn} from '../files/desired-cluster.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {isMember} from '../survey/membership.ts';
import type {ChosenRecoveryTarget, RecoveryTarget} from './archive-restore.ts';
import type {BootstrapPlan} from './plan.ts';
import {archiveRestoreScript, copyVariable, disabledFile, restoreScript} from './restore-script.ts';
import type {BootstrapStep} from './step.ts';
import {keptPassword} from './steps/application-steps.ts';
import {seeingArchive} from './steps/archive-steps.ts';

/** The facts that are needed to plan the restore of a backup. */
type RestoreFacts = {
  surveys: readonly HostSurvey[];
  monitor: MonitorReading | undefined;
  docker: ReadonlyMap<string, readonly string[]>;
  /** The id of the backup from which the first node was restored. Undefined if the node has no data, or was not restored. */
  restoredFrom: string | undefined;
  /** The users of the applications keep the passwords that they have in the backup. */
  keepPassword?: boolean | undefined;
  /** The hosts have the note of a restore that has not ended. */
  isUnfinished?: boolean;
  /** What the archive has for the moment. Undefined while the host lacks the image that reads it. */
  chosen?: Outcome<ChosenRecoveryTarget> | undefined;
};

type RestoreSource = StoredBackup | RecoveryTarget;

/** A unique id of a backup, which stays the same when the backup is copied. */
export function backupId(backup: RestoreSource): string {
  return 'id' in backup ? backup.id : `${backup.description.systemIdentifier} ${backup.description.startedAt}`;
}

/**
 * Adds a restore to the checks and the plan of a new cluster. The first node gets the backup's data before any container starts. Once the data is
 * there, the same command continues with the ordinary plan.
 */
export function withRestore<Found extends {checks: readonly HostCheck[]; plan: BootstrapPlan}>(
  found: Found,
  cluster: DesiredCluster,
  backup: RestoreSource,
  facts: RestoreFacts,
): Found {
  const [first] = cluster.nodes;
  if (first === undefined) return found;
  const isOurs = facts.restoredFrom === backupId(backup);
  const hasData = isOurs && hasDataOn(facts.surveys, first);
  const others = found.checks.filter(({id}) => !isOurs || id !== interruptedRestoreId(first.container));
  const checks = [
    ...others,
    emptyCheck(cluster, first, facts, isOurs, hasData),
    ...(hasData ? [] : fitChecks(cluster, first, backup, facts)),
  ];
  const plan = hasData ? found.plan : planWithRestore(found.plan, cluster, first, backup, facts);
  const disabling = `enable the subscriptions, pg_cron jobs and foreign servers that this copy should use: under another name, all are disabled. \`pgaf exec ${typedWord(first.container)} -- cat ${home}/${disabledFile}\` prints the SQL for each`;
  return {
    ...found,
    checks,
    plan: isCopy(cluster, backup) ? {...plan, notes: [...(plan.notes ?? []), disabling]} : plan,
  };
}

/** Whether the backup is of a cluster with another name, which may still run. `latest` of an archive is always one of the cluster's own stanzas. */
function isCopy({name}: DesiredCluster, backup: RestoreSource): boolean {
  if ('description' in backup) return backup.description.cluster !== name;
  return backup.stanza !== undefined && !isStanzaOf(name, backup.stanza);
}

/** Whether a node has a complete PGDATA. That is assumed if its container runs. */
function hasDataOn(surveys: readonly HostSurvey[], {host, container}: DesiredNode): boolean {
  const survey = surveys.find(each => each.host === host);
  return survey?.volumes.get(container)?.hasData ?? survey?.containers.has(container) === true;
}

function emptyCheck(
  cluster: DesiredCluster,
  first: DesiredNode,
  {surveys, monitor, isUnfinished = false}: RestoreFacts,
  isOurs: boolean,
  hasData: boolean,
): HostCheck {
  const [id, title] = ['restore', 'the backup does not replace any data'];
  const fix = `to replace all of its data, delete the cluster first: \`pgaf teardown ${typedWord(cluster.name)}\``;
  if (hasData && !isUnfinished && cluster.nodes.every(node => isMember(monitor, node)))
    return failedCheck(first.host, id, title, `${cluster.name} was restored from this backup already, and runs`, fix);
  if (hasData) return passedCheck(first.host, id, title, 'the data of this backup is there: the bootstrap continues');
  const [taken] = surveys.flatMap(({host, containers, volumes}) => [
    ...[...containers].map(([container, {state}]) => ({host, what: `the container ${container} (${state})`})),
    ...[...volumes].flatMap(([container, volume]) => {
      const isFirst = host === first.host && container === first.container;
      // Docker fills a new volume with the home directory of the image, before the restore has marked it.
      const isFree = !volume.exists || volume.isEmpty || (isFirst && (isOurs || (isUnfinished && !volume.hasData)));
      return isFree ? [] : [{host, what: `data of ${container}`}];
    }),
  ]);
  if (taken === undefined) return passedCheck(first.host, id, title, 'no host has data of the cluster');
  return failedCheck(
    taken.host,
    id,
    title,
    `there is ${taken.what}: a backup is restored only into a new cluster`,
    fix,
  );
}

function fitChecks(
  cluster: DesiredCluster,
  first: DesiredNode,
  backup: RestoreSource,
  {surveys, chosen}: RestoreFacts,
): readonly HostCheck[] {
  const fits = (major: number, bytes: number) => [
    ...versionChecks(cluster, first, major, surveys),
    ...diskSpaceChecks(cluster, bytes, surveys),
  ];
  if ('description' in backup)
    return fits(Number.parseInt(backup.description.version, 10), storedBytes(backup.description));
  const [id, title] = ['restore-moment', 'the archive covers that point in time'];
  if (chosen === undefined)
    return [
      warnedCheck(
        first.host,
        id,
        title,
        'pgaf can read the archive only once the image is there',
        'it checks the recovery target then, before it copies any data',
      ),
    ];
  if (!chosen.ok)
    return [
      failedCheck(first.host, id, title, chosen.problem.message, chosen.problem.remedy ?? 'check `backup.archive`'),
    ];
  const {window, recovery} = chosen.value;
  return [
    passedCheck(first.host, id, title, `${window.name} ${windowText(window)}`),
    ...fits(window.major, recovery.backup.bytes),
  ];
}

function versionChecks(
  cluster: DesiredCluster,
  {host}: DesiredNode,
  wanted: number,
  surveys: readonly HostSurvey[],
): readonly HostCheck[] {
  const {postgres = wanted} = expectedVersions(cluster, surveys) ?? {};
  if (postgres === wanted) return [];
  const own = builtImages.find(each => each.postgres === wanted);
  const fault = `the backup is of PostgreSQL ${wanted}, and the image ${cluster.image} has PostgreSQL ${postgres}`;
  const fix = `write an \`image\` with PostgreSQL ${wanted} in the configuration${own === undefined ? '' : `, such as ${own.name}`}`;
  return [failedCheck(host, 'restore-version', 'the image can read the backup', fault, fix)];
}

function diskSpaceChecks(cluster: DesiredCluster, bytes: number, surveys: readonly HostSurvey[]): readonly HostCheck[] {
  const {nodes, settings} = cluster;
  const wal = settings.hasArchive ? keptWalBytes(cluster, surveys) : 0;
  const needed = bytes * 1.1 + wal;
  return surveys.flatMap(({host, freeBytes}) => {
    if (freeBytes === undefined || !nodes.some(node => node.host === host)) return [];
    const title = 'there is disk space for the data of the backup';
    const evidence = `${size(freeBytes)} free, the backup needs ${size(needed)}${wal > 0 ? ' with the WAL that a node keeps' : ''}`;
    const fix = `free disk space, or add a disk${wal > 0 ? `, or ${lessWalAdvice}` : ''}`;
    return freeBytes >= needed
      ? [passedCheck(host, 'restore-room', title, evidence)]
      : [failedCheck(host, 'restore-room', title, evidence, fix)];
  });
}

/** The application's settings files are written before the restore, so that their password matches the data even after an interruption. */
function planWithRestore(
  whole: BootstrapPlan,
  cluster: DesiredCluster,
  first: DesiredNode,
  backup: RestoreSource,
  {surveys, docker, keepPassword}: RestoreFacts,
): BootstrapPlan {
  // A user that the backup lacks is created once the cluster runs.
  const plan = keepPassword
    ? {...whole, steps: whole.steps.filter(({kind}) => kind !== 'application' && kind !== 'database')}
    : whole;
  const {host, container, storage} = first;
  const isApplication = ({kind}: BootstrapStep) => kind === 'application';
  const others = plan.steps.filter(step => !isApplication(step));
  const start = others.findIndex(({kind}) => kind === 'container');
  const [before, after] = start < 0 ? [others, []] : [others.slice(0, start), others.slice(start)];
  const prefix = dockerOn(docker, host);
  const compose = surveys.find(survey => survey.host === host)?.compose;
  const labels = [`project=${projectName(cluster.name, compose)}`, `volume=${container}`];
  const volume: BootstrapStep[] =
    'path' in storage
      ? []
      : [
          {
            kind: 'command',
            host,
            title: `create the volume ${storage.volume}`,
            argv: [
              ...[...prefix, 'volume', 'create'],
              ...labels.flatMap(label => ['--label', `com.docker.compose.${label}`]),
              storage.volume,
            ],
          },
        ];
  const databases = after.filter(step => step.kind === 'database');
  const restore: BootstrapStep = {
    kind: 'restore',
    host,
    container,
    backup,
    docker: prefix,
    argv: restoreArgv(cluster, first, backup, prefix),
    applications: databases.map(({database, password}) => ({user: database.user, password})),
  };
  const renewed = databases.filter(({database}) => keptPassword(cluster, database, surveys) === undefined);
  const notes = [...new Set(renewed.map(({database}) => database.user))].map(
    user =>
      `${user} gets a new password, which the application needs: \`pgaf connect --show-password\` shows it. If the application still has the old one, \`--keep-password\` keeps that`,
  );
  return {...plan, notes, steps: [...before, ...plan.steps.filter(isApplication), ...volume, restore, ...after]};
}

/** The name of the container that unpacks a backup. The fixed name ensures that there is never more than one. */
export function restoringContainer(container: string): string {
  return `${container}-restore`;
}

function restoreArgv(
  cluster: DesiredCluster,
  {host, container, storage}: DesiredNode,
  backup: RestoreSource,
  docker: readonly string[],
): readonly string[] {
  const source = 'volume' in storage ? storage.volume : storage.path;
  const options = [
    ...['--name', restoringContainer(container), '--volume', `${source}:${home}`],
    ...['--env', `HOME=${home}`, '--env', `PGDATA=${home}/pgaf`],
    ...(isCopy(cluster, backup) ? ['--env', `${copyVariable}=yes`] : []),
  ];
  if ('id' in backup) {
    const settings = ['--volume', `${folderOn(cluster, host)}${archiveMount.slice(1)}`];
    const script = ['sh', '-c', archiveRestoreScript, 'restore', backup.id];
    return dockerRun(docker, cluster.image, script, seeingArchive(cluster, [...settings, ...options]));
  }
  const major = backup.description.version.split('.')[0] ?? '';
  const script = ['sh', '-c', restoreScript, 'restore', backupId(backup), major];
  return dockerRun(docker, cluster.image, script, {interactive: true, options});
}

/** The statement that sets the password of an application's user, if the backup has that user. */
export function applicationPasswordStatement(user: string, verifier: string): string {
  const change = literal(`alter role "${user}" password ${literal(verifier)}`);
  return `select ${change} from pg_roles where rolname = ${literal(user)} \\gexec\n`;
}

/** The size in bytes of a backup's first file. The restore script needs it to separate the files in its input. */
export function firstFileBytes({description}: StoredBackup): number {
  return dataBytes(description);
}
