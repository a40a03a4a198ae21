import {watcherName} from '../../../cluster/readings/containers/watcher-reading.ts';
import {upgradeNoteName} from '../../../cluster/readings/notes/upgrade-note.ts';
import {workNoteName} from '../../../cluster/readings/notes/work-note.ts';
import {problemOf} from '../../../cluster/sample.ts';
import type {HostConfiguration} from '../../../config/configuration.ts';
import {routerContainer} from '../../../config/router-settings.ts';
import {bad, type Problem} from '../../../outcome/outcome.ts';
import type {HostConnection} from '../../../ssh/host-connection.ts';
import {isApplicationFile} from '../../files/application.ts';
import {archiveFolderName} from '../../files/archive-files.ts';
import {isFileOf} from '../../files/compose-file.ts';
import type {DesiredCluster} from '../../files/desired-cluster.ts';
import {passwordFileName} from '../../files/password-file.ts';
import {routerFileNames, routerLoginFile} from '../../files/router/router-service.ts';
import {secretsFileName} from '../../files/secrets.ts';
import {formatKeptBackups} from '../../watchers/remove-watchers.ts';
import type {WatcherSurvey} from '../../watchers/survey-watchers.ts';
import {surveyWatcher} from '../../watchers/survey-watchers.ts';
import {surveyFolder} from './folder.ts';
import {projectOn} from './project-on-host.ts';
import {readHostFile} from './read-host-file.ts';
import type {SurveyCommandRunner} from './run-on-host.ts';

/** The parts of a cluster on one host. Includes only things that pgaf has marked, and volumes and networks that nobody else uses. */
export type ClusterRemains = {
  host: string;
  /** The reason why the host cannot be reached. If this is set, the lists are empty. */
  unreachable: Problem | undefined;
  containers: readonly string[];
  volumes: readonly string[];
  networks: readonly string[];
  folder: string;
  /** The names of the files in the folder. The Compose file is last, because it proves that the others belong to the cluster. */
  files: readonly string[];
  watcher?: WatcherSurvey;
  /** The account that owns the files, if the SSH user may not read them. */
  owner?: string;
  /** The things that seem to belong to the cluster, but are kept because they may be somebody else's. */
  strange: readonly string[];
};

/** Whether a bootstrap may have written a file of this name into its folder. A write that was killed leaves NAME.new. */
function isOwnFile(file: string): boolean {
  const name = file.replace(/\.new$/, '');
  const names = ['gate.sh', secretsFileName, passwordFileName, composeFileName, routerLoginFile, ...routerFileNames];
  return names.includes(name) || name === archiveFolderName || name === upgradeNoteName || isApplicationFile(name);
}

const composeFileName = 'docker-compose.yml';

const deadlineMs = 15_000;

/** Lists what a teardown would delete on one host. Changes nothing. */
export async function remainsOn(
  cluster: DesiredCluster,
  {name: host, docker}: Pick<HostConfiguration, 'name' | 'docker'>,
  connection: HostConnection | undefined,
): Promise<ClusterRemains> {
  const run: SurveyCommandRunner = argv =>
    connection?.run(argv, {deadlineMs}) ?? Promise.resolve(bad('not-connected', `${host} is not connected`));
  const found = await surveyFolder(cluster, docker, run);
  const folder = found?.path ?? '';
  const [project, all, file] = await Promise.all([
    projectOn(cluster, docker, run),
    run([...docker, 'ps', '--all', '--no-trunc', '--format', '{{.Names}}|{{.Mounts}}']),
    readHostFile(`${folder}/${composeFileName}`, run),
  ]);
  // If anything could not be listed, treat the host as unreachable, because parts of the cluster may still be there.
  if (found === undefined || !project.answers || !all.ok || all.value.exitCode !== 0) {
    const message = `Docker on ${host} does not answer`;
    const unreachable = problemOf(connection?.link()) ?? {kind: 'not-connected' as const, message};
    return {host, folder, unreachable, containers: [], volumes: [], networks: [], files: [], strange: []};
  }
  const mounts = linesOf(all.value.stdout).map(line => {
    const [container = '', volumes = ''] = line.split('|');
    return {container, volumes: volumes.split(',')};
  });
  const hasWatcher =
    cluster.settings.watch !== undefined || mounts.some(({container}) => container === watcherName(cluster));
  const watcher = hasWatcher ? await surveyWatcher(cluster, {name: host, docker}, connection) : undefined;
  const text = typeof file === 'string' ? file : undefined;
  const isOurs = text !== undefined && isFileOf(cluster, text);
  const described = [cluster.monitor, ...cluster.nodes];
  const isDescribed = (container: string) =>
    container === routerContainer(cluster) || described.some(each => each.container === container);
  const own = project.containers.filter(each => each.isOwn).map(each => each.container);
  const strangers = project.containers.filter(each => !each.isOwn).map(each => each.container);
  const containers = own.filter(isDescribed);
  /** A volume is the cluster's if only pgaf's containers use it. An unused volume must be named in the cluster's Compose file. */
  const isOwnVolume = (volume: string) => {
    const users = mounts.filter(({volumes}) => volumes.includes(volume)).map(({container}) => container);
    const isWanted = described.some(({storage}) => 'volume' in storage && storage.volume === volume);
    if (!isWanted || !users.every(each => containers.includes(each))) return false;
    return users.length > 0 || (isOurs && linesOf(text).some(line => line.trim() === `name: ${volume}`));
  };
  const volumes = project.volumes.filter(isOwnVolume);
  const networks = strangers.length === 0 && (isOurs || own.length > 0) ? project.networks : [];
  const files = found.names
    .filter(isOwnFile)
    .toSorted((a, b) => Number(a === composeFileName) - Number(b === composeFileName));
  return {
    host,
    folder,
    unreachable: undefined,
    containers,
    volumes,
    networks,
    files: [
      ...found.names.filter(name => name.replace(/\.new$/, '') === workNoteName(cluster.name)),
      ...(isOurs ? files : []),
    ],
    ...(watcher?.ok === true && {watcher: watcher.value}),
    ...(typeof file === 'object' && containers.length > 0 && {owner: file.owner}),
    strange: [
      ...(watcher?.ok === false ? [`its watcher: ${watcher.problem.message}`] : []),
      ...(watcher?.ok === true && watcher.value.hasVolume ? [formatKeptBackups(cluster)] : []),
      ...mounts
        .filter(({container}) => isDescribed(container) && !own.includes(container))
        .map(({container}) => `the container ${container}, which pgaf did not create`),
      ...own.filter(each => !isDescribed(each)).map(each => `the container ${each}, which is not in the configuration`),
      ...project.volumes
        .filter(each => !volumes.includes(each))
        .map(each => `the volume ${each}, which may belong to something else`),
      ...described
        .filter(each => each.host === host)
        .flatMap(({container, storage}) => ('path' in storage ? [`the data of ${container} in ${storage.path}`] : [])),
      ...(text !== undefined && !isOurs ? [`${folder}, whose docker-compose.yml is not of ${cluster.name}`] : []),
      ...(typeof file === 'object' ? [`${file.path}, which belongs to ${file.owner}`] : []),
    ],
  };
}

function linesOf(text: string): readonly string[] {
  return text.split('\n').filter(line => line !== '');
}
