import type {MonitorReading} from '../../cluster/servers/monitor-reading.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {LocalDocker} from '../../docker/local-docker.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {builtImageNamed} from '../files/built-image.ts';
import type {BootstrapChoices} from '../files/choices.ts';
import {type DesiredCluster, desiredCluster, hostsOf} from '../files/desired-cluster.ts';
import {matchesConfiguration} from './compose-match.ts';
import type {ContainerSurvey, HostSurvey} from './host/facts.ts';
import {notConnected, surveyHost} from './host/host.ts';
import {withNeighbours} from './host/neighbours.ts';
import {askRegistry} from './image/ask-registry.ts';
import {hasNoContainers, withKeptImage, withOwnImage} from './image/chosen-image.ts';
import {readBack} from './read-back.ts';
import {asRegistered} from './registered-addresses.ts';

/** The outside dependencies for surveying the hosts. */
type SurveyAdapters = {
  host(name: string): HostConnection | undefined;
  ownDocker: Pick<LocalDocker, 'architectureOf'>;
  now(): number;
};

/** `configuration` and `cluster` include the values that were read from the hosts. */
type ClusterSurvey = {configuration: ClusterConfiguration; cluster: DesiredCluster; surveys: readonly HostSurvey[]};

/**
 * Surveys every host of a cluster. Settings that the configuration omits are taken from the existing cluster. If no host has the image, pgaf checks
 * whether the hosts can pull it, and then whether this machine has it. A new cluster gets pgaf's own image if the configured image is available nowhere,
 * or if `isPullRefused` is set.
 */
export async function surveyAll(
  configured: DesiredCluster,
  file: ClusterConfiguration,
  monitor: MonitorReading | undefined,
  choices: BootstrapChoices,
  adapters: SurveyAdapters,
): Promise<ClusterSurvey> {
  const hosts = file.hosts.filter(host => hostsOf(configured).includes(host.name));
  const survey = (cluster: DesiredCluster) => surveyHosts(cluster, hosts, monitor, choices, adapters);
  const first = await survey(configured);
  const configuration =
    (file.omits?.includes('bootstrap') ? readBack(file, first.surveys, monitor) : undefined) ?? file;
  const described = configuration === file ? undefined : desiredCluster(configuration);
  const cluster = withKeptImage(described?.ok === true ? described.value : configured, file, first.surveys);
  // Survey again only for another image or other certificates. The other settings only change how the facts are judged.
  const isSame = cluster.image === configured.image && cluster.certificates.size === configured.certificates.size;
  const found = isSame ? compared(cluster, first.surveys, monitor, choices) : await survey(cluster);
  const isThere = found.surveys.some(({image}) => image !== undefined);
  if (isThere || builtImageNamed(cluster.image) !== undefined) return {configuration, ...found};
  const surveys = await withImageSources(cluster, hosts, found.surveys, adapters);
  const isNowhere = surveys.every(({registry, ownImage}) => registry?.kind === 'refused' && ownImage === undefined);
  const replaced = hasNoContainers(surveys) && (isNowhere || choices.isPullRefused) ? withOwnImage(cluster) : undefined;
  if (replaced === undefined) return {configuration, cluster: found.cluster, surveys};
  const again = await survey(replaced);
  // Keep the registry's answer from the first survey, because it explains why pgaf's own image is used.
  const withReasons = again.surveys.map((each, index) => {
    const registry = surveys[index]?.registry;
    return registry === undefined ? each : {...each, registry};
  });
  return {configuration, cluster: again.cluster, surveys: withReasons};
}

async function surveyHosts(
  cluster: DesiredCluster,
  hosts: ClusterConfiguration['hosts'],
  monitor: MonitorReading | undefined,
  choices: BootstrapChoices,
  adapters: SurveyAdapters,
): Promise<Omit<ClusterSurvey, 'configuration'>> {
  const found = await Promise.all(
    hosts.map(host => {
      const connection = adapters.host(host.name);
      return connection === undefined ? notConnected(host.name) : surveyHost(cluster, host, connection, adapters.now);
    }),
  );
  // The addresses at which the hosts must reach each other are known only after the first survey.
  const registered = asRegistered(cluster, {surveys: found, monitor}, choices).cluster;
  const surveys = await withNeighbours(cluster, registered, {surveys: found, monitor}, name => adapters.host(name));
  return compared(cluster, surveys, monitor, choices);
}

/** Adds each host's folder and memory to the cluster, and marks in the surveys which containers match the present Compose file. */
function compared(
  configured: DesiredCluster,
  surveys: readonly HostSurvey[],
  monitor: MonitorReading | undefined,
  choices: BootstrapChoices,
): Omit<ClusterSurvey, 'configuration'> {
  const places = surveys.flatMap(({host, folder, memoryBytes}) =>
    folder === undefined ? [] : [[host, {folder: folder.path, memoryBytes}] as const],
  );
  const cluster = {...configured, places: new Map(places)};
  return {cluster, surveys: comparedWith(asRegistered(cluster, {surveys, monitor}, choices).cluster, surveys)};
}

/** Marks the containers that match the present Compose file. That file is generated with the addresses that the cluster is registered with. */
function comparedWith(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly HostSurvey[] {
  const compare = (name: string, found: ContainerSurvey, {servers}: HostSurvey): ContainerSurvey =>
    found.isCurrent === undefined
      ? found
      : {...found, isCurrent: matchesConfiguration(cluster, name, found, servers.get(name))};
  return surveys.map(survey => ({
    ...survey,
    containers: new Map([...survey.containers].map(([name, found]) => [name, compare(name, found, survey)])),
  }));
}

async function withImageSources(
  {image}: DesiredCluster,
  hosts: ClusterConfiguration['hosts'],
  surveys: readonly HostSurvey[],
  adapters: SurveyAdapters,
): Promise<readonly HostSurvey[]> {
  const asked = await Promise.all(
    surveys.map(async survey => {
      const connection = adapters.host(survey.host);
      const host = hosts.find(({name}) => name === survey.host);
      if (connection === undefined || host === undefined || !('version' in (survey.docker ?? {}))) return survey;
      return {...survey, registry: await askRegistry(image, host, connection)};
    }),
  );
  if (asked.some(({registry}) => registry?.kind === 'has-it')) return asked;
  const ownImage = await adapters.ownDocker.architectureOf(image);
  return ownImage === undefined ? asked : asked.map(survey => ({...survey, ownImage}));
}
