import type {Check, Situation} from '../actions/action.ts';
import {check, checkSentence} from '../actions/checks/check.ts';
import {isHealthyStandby, primaryOf} from '../actions/checks/cluster-facts.ts';
import {noTransitionInProgress, primaryIsStable, withMonitor} from '../actions/checks/guards.ts';
import {otherFormations} from '../actions/members/member-locations.ts';
import {asKnown, isChecked, newestBackup} from '../backup/list-backups.ts';
import {archiveTestFolder} from '../backup/tasks/archive-tasks.ts';
import {everyBackup} from '../backup/tasks/every-backup.ts';
import {readTestRestore, type TestRestore} from '../backup/test-restore.ts';
import type {HostInspection} from '../bootstrap/apply/inspect-hosts.ts';
import {leftToEncrypt} from '../bootstrap/changes/encryption-change.ts';
import {betterPrimary} from '../bootstrap/changes/primary-off-monitor-host.ts';
import {keptWalBytes, walToCome} from '../bootstrap/checks/wal-sizes.ts';
import {builtImageNamed} from '../bootstrap/files/built-image.ts';
import type {DesiredCluster, DesiredNode} from '../bootstrap/files/desired-cluster.ts';
import {type BootstrapStep, titleOf} from '../bootstrap/plan/step.ts';
import type {ArchiveBackups} from '../cluster/readings/backups/backup-readings.ts';
import {readArchiveBackups} from '../postgres/archive-backups.ts';
import {duration} from '../text/duration.ts';
import {typedWord} from '../text/quoting.ts';
import {size} from '../text/size.ts';
import {fewNames} from '../text/words.ts';
import type {UpgradeHosts} from './parts/upgrade-hosts.ts';
import type {PrimaryFacts} from './rehearsal/facts.ts';
import type {UpgradeTarget} from './rehearsal/new-image.ts';
import {diskSpaceNeeded} from './rehearsal/rehearse.ts';
import type {Rehearsal} from './rehearsal/stored-rehearsal.ts';
import {nodeContainers, type UpgradeContext} from './upgrade-context.ts';

const dayMs = 86_400_000;

/** A rehearsal and a backup count for this long, because the data changes. */
const validMs = {rehearsal: 7 * dayMs, backup: dayMs};

/** No option overrides these checks. */
export function demand(id: string, title: string, fault: string | undefined, fix: string): Check {
  return fault
    ? {id, result: 'fail', title, evidence: fault, fault, remedy: fix, absolute: true}
    : {id, result: 'pass', title, evidence: ''};
}

/** Steps of these kinds change nothing that an upgrade carries over. */
const harmlessKinds: readonly BootstrapStep['kind'][] = ['file', 'setting', 'guard'];

/** The new cluster is completed from the configuration, so that has to describe the old one. */
export function describedChecks({found: {cluster, surveys, plan, checks}, work}: UpgradeHosts): readonly Check[] {
  const failed = checks.find(({result}) => result === 'fail');
  const step = plan.steps.find(({kind}) => !harmlessKinds.includes(kind));
  const isOmitted = work.configuration.omits?.includes('bootstrap') === true;
  return [
    demand(
      'hosts',
      'the hosts are fit for the cluster',
      failed && `${failed.host}: ${checkSentence(failed)}`,
      failed?.remedy ?? '',
    ),
    demand(
      'settings',
      'the configuration has the settings',
      isOmitted ? 'the configuration has no `bootstrap`' : undefined,
      '`pgaf config init` writes a file that has it',
    ),
    demand(
      'applied',
      'the configuration is in effect',
      step && `the cluster differs from the configuration (${titleOf(step)})`,
      'first type `pgaf apply`',
    ),
    ...(plan.waitingExtensions ?? [])
      .slice(0, 1)
      .map(fault => demand('extensions', 'the extensions are in effect', fault, 'first type `pgaf apply --rolling`')),
    demand(
      'encrypted',
      'TLS is as configured',
      leftToEncrypt(cluster, surveys).length === 0 ? undefined : 'TLS is not as configured',
      'first type `pgaf enable-tls`',
    ),
  ];
}

/** These must hold until the first container stops. */
export function healthChecks(situation: Situation, {nodes}: DesiredCluster, first: string): readonly Check[] {
  return withMonitor(situation, reading => {
    const primary = primaryOf(reading);
    const unwell = reading.nodes
      .filter(node => node !== primary && !isHealthyStandby(situation, primary, node))
      .map(({name}) => name);
    const strangers = [
      ...otherFormations(reading),
      ...reading.nodes.map(({name}) => name).filter(name => nodes.every(({container}) => container !== name)),
    ];
    return [
      primaryIsStable(situation, primary),
      noTransitionInProgress(reading),
      demand(
        'same-primary',
        `${first} is the primary`,
        primary?.name === first ? undefined : `${first} is no longer the primary`,
        'type the same command again',
      ),
      demand(
        'standbys',
        'every standby streams',
        unwell.length === 0 ? undefined : `${fewNames(unwell)} is no healthy standby`,
        '`pgaf status` shows why',
      ),
      demand(
        'strangers',
        'the configuration has every node of the monitor',
        strangers.length === 0
          ? undefined
          : `the monitor also has ${fewNames(strangers)}, which the new monitor would not know`,
        'drop those nodes first',
      ),
    ];
  }).map(each => ({...each, absolute: true}));
}

/** A lost VM with both would accept writes when it boots, beside the cluster that the upgrade has created without it. */
export function awayFromMonitorCheck(cluster: DesiredCluster, first: string): Check {
  const better = betterPrimary(
    cluster,
    cluster.nodes.find(({container}) => container === first),
  );
  return check('away-from-monitor', better === undefined, 'the primary has the best place for an upgrade', '', {
    fault: `the primary is on the monitor's VM: losing ${cluster.monitor.host} during the upgrade could end in split-brain`,
    remedy: `first type \`pgaf switchover --to ${better?.container}\``,
  });
}

export function rehearsedCheck(
  rehearsal: Rehearsal | undefined,
  facts: PrimaryFacts,
  {major, image}: UpgradeTarget,
  {hasImage, now}: {hasImage: boolean; now: number},
): Check {
  const faultOf = () => {
    if (rehearsal?.systemIdentifier !== facts.systemIdentifier || rehearsal.image !== image)
      return `no rehearsal with ${image} has passed on this machine`;
    if (now - Date.parse(rehearsal.at) > validMs.rehearsal) return 'the last rehearsal is older than a week';
    return hasImage ? undefined : 'no host has the image of the rehearsal any more';
  };
  const named = builtImageNamed(image) === undefined ? ` --image ${typedWord(image)}` : '';
  return demand(
    'rehearsed',
    'a rehearsal has passed',
    faultOf(),
    `first type \`pgaf upgrade --to ${major}${named} --rehearse\``,
  );
}

export async function backedUpCheck({work, found}: UpgradeHosts, {systemIdentifier}: PrimaryFacts): Promise<Check> {
  const {backups} = await everyBackup(work.configuration, work.collector.host, new AbortController().signal);
  const {now} = work.situation();
  const own = backups.filter(backup => backup.description.systemIdentifier === systemIdentifier && isChecked(backup));
  const newest = newestBackup(own, Date.now());
  const isHere = newest !== undefined && now - asKnown(newest).at < validMs.backup;
  const isArchived = !isHere && found.cluster.archive !== undefined;
  const doubt = isArchived ? await doubtOfArchive(work) : undefined;
  const none = 'there is no verified backup of the last 24 hours';
  const fault = isHere || (isArchived && doubt === undefined) ? undefined : [none, doubt ?? []].flat().join(', and ');
  return demand('backup', 'there is a verified backup', fault, 'first type `pgaf backup`');
}

async function doubtOfArchive(work: UpgradeContext): Promise<string | undefined> {
  const places = await nodeContainers(work);
  if (!places.ok) return places.problem.message;
  const {host, docker, node, owner} = places.value.primary;
  const [read, testRestore] = await Promise.all([
    readArchiveBackups(host, docker, {...node, pgdata: owner.pgdata}, new AbortController().signal),
    readTestRestore(archiveTestFolder(work.configuration)),
  ]);
  return read.ok ? archiveDoubt(read.value, testRestore.ok ? testRestore.value : undefined) : read.problem.message;
}

/** A WAL file waits for some seconds in every archive. */
const mostWaitingSeconds = 60;

/** Why an archive may not restore the present data. pgBackRest checks what it copies, and whole WAL keeps an old backup current. */
export function archiveDoubt(
  {newestAt, wal}: ArchiveBackups,
  testRestore: TestRestore | undefined,
): string | undefined {
  if (typeof newestAt !== 'number') return 'the archive has no backup';
  if (testRestore?.result === 'failed' && Date.parse(testRestore.triedAt) >= newestAt)
    return 'the archive has failed its test restore';
  if (wal === undefined) return 'pgaf cannot tell whether the archive has all WAL';
  if (wal.hole !== null) return `the archive lacks the WAL file ${wal.hole.first}`;
  return wal.waitingSeconds > mostWaitingSeconds
    ? `a WAL file has waited for the archive for ${duration(wal.waitingSeconds)}`
    : undefined;
}

/** The first host that lacks disk space, as a sentence. `nodes` get a second copy of the data, whose WAL begins empty. The WAL of the others grows on. */
export function lackOfDiskSpace(
  {cluster, surveys}: Pick<HostInspection, 'cluster' | 'surveys'>,
  nodes: readonly DesiredNode[],
  bytes: number,
): string | undefined {
  const [lack] = surveys.flatMap(survey => {
    const isCopied = nodes.some(({host}) => host === survey.host);
    const wal = isCopied ? keptWalBytes(cluster, surveys) : walToCome(cluster, survey, surveys);
    const needed = wal + (isCopied ? diskSpaceNeeded(bytes) : 0);
    const {host, freeBytes = needed} = survey;
    return freeBytes < needed
      ? `${host} has ${size(freeBytes)} free, and needs ${size(needed)} beside the data that it keeps, ${size(wal)} of it for WAL (wal_keep_size and max_wal_size)`
      : [];
  });
  return lack;
}
