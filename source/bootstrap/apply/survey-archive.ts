import {dockerOn, runInContainer} from '../../docker/container-command.ts';
import type {Outcome} from '../../outcome/outcome.ts';
import {readArchiveBackups} from '../../postgres/archive-backups.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {archiveMountChecks, archiveMountScript} from '../checks/archive-mount-check.ts';
import type {HostCheck} from '../checks/host-check.ts';
import {archiveSettingsName, stanzaIn} from '../files/archive-files.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {ChosenRecoveryTarget, RecoveryTarget} from '../plan/archive-restore.ts';
import {movesArchive} from '../plan/steps/archive-steps.ts';
import type {HostSurvey} from '../survey/host/facts.ts';
import {findMoment, readWindows} from './restore-archive.ts';

type Reach = {
  host(name: string): HostConnection | undefined;
  docker: ReadonlyMap<string, readonly string[]>;
  surveys: readonly HostSurvey[];
};

/** Whether the archive needs a backup once the plan is done. Until then, the nodes can answer only for the repository that they use now. */
export async function surveyArchive(
  cluster: DesiredCluster,
  reach: Reach,
  rolling: boolean,
): Promise<{lacksBackup: boolean; isArchiveMoved: boolean}> {
  const archives = cluster.archive !== undefined && stanzaIn(cluster.settings.parameters.archive_command) !== undefined;
  const isArchiveMoved = archives && movesArchive(cluster, reach.surveys, rolling);
  return {isArchiveMoved, lacksBackup: isArchiveMoved || (archives && !(await archiveHasBackup(cluster, reach)))};
}

/** Asks a node that archives. An archive that does not answer counts as having a backup, so that it holds up no other change. */
async function archiveHasBackup({nodes}: DesiredCluster, {host, docker, surveys}: Reach): Promise<boolean> {
  const node = nodes.find(each => {
    const server = surveys.find(survey => survey.host === each.host)?.servers.get(each.container);
    return (
      stanzaIn(server?.parameters.get('archive_command')) !== undefined && !server?.waiting.includes('archive_mode')
    );
  });
  const connection = node && host(node.host);
  if (node === undefined || connection === undefined) return false;
  const read = await readArchiveBackups(connection, dockerOn(docker, node.host), node, new AbortController().signal);
  return !read.ok || typeof read.value.newestAt === 'number';
}

/** Asks each host of a node how it mounts the folder of the archive. A host that does not answer fails other checks. */
export async function checkArchiveMounts(
  {archive, nodes}: DesiredCluster,
  {host, docker, surveys}: Reach,
): Promise<readonly HostCheck[]> {
  const folder = archive?.place.folder?.replace(/\/+$/, '');
  if (archive === undefined || folder === undefined) return [];
  const checks = nodes.map(async node => {
    const connection = host(node.host);
    const asked = await connection?.run(['sh', '-c', archiveMountScript, 'mounts', folder], {deadlineMs: 30_000});
    if (connection === undefined || asked?.ok !== true) return [];
    const {container} = node;
    const read = await runInContainer({host: connection, docker: dockerOn(docker, node.host), container}, [
      'cat',
      '/proc/self/mounts',
    ]);
    const before = surveys.find(survey => survey.host === node.host)?.files.get(archiveSettingsName);
    const mount = {
      host: node.host,
      folder,
      container,
      printed: asked.value.stdout,
      inNode: read.ok ? read.value.stdout : undefined,
    };
    return archiveMountChecks(mount, before?.includes(`repo1-path=${archive.place.folder}\n`) !== true);
  });
  return (await Promise.all(checks)).flat();
}

/** The host that reads the archive for a new cluster. Undefined without an archive, and while the host of the first node lacks the image. */
function readingHost(cluster: DesiredCluster, {host, docker, surveys}: Reach) {
  const survey = surveys.find(each => each.host === cluster.nodes[0]?.host);
  const connection = survey && host(survey.host);
  if (cluster.archive === undefined || survey?.image === undefined || connection === undefined) return undefined;
  return {host: connection, docker: dockerOn(docker, survey.host)};
}

/** Undefined while no host can read the archive. */
export async function momentInArchive(
  cluster: DesiredCluster,
  reach: Reach,
  moment: RecoveryTarget,
): Promise<Outcome<ChosenRecoveryTarget> | undefined> {
  const on = readingHost(cluster, reach);
  return on && findMoment(cluster, on, moment);
}

/** The last moment of an earlier cluster with this name. `place` is the word that restores it. */
export async function lastInArchive(
  cluster: DesiredCluster,
  reach: Reach,
): Promise<{at: number; place: string} | undefined> {
  const on = readingHost(cluster, reach);
  const windows = on && (await readWindows(cluster, on));
  const ends = windows?.ok === true ? windows.value.map(({until}) => until) : [];
  return ends.length === 0 ? undefined : {at: Math.max(...ends), place: 'latest'};
}
