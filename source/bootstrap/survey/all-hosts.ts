import type {MonitorReading} from '../../cluster/snapshot.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import type {OwnDocker} from '../../docker/own-docker.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {type DesiredCluster, hostsOf} from '../files/desired-cluster.ts';
import type {BootstrapWishes} from '../files/wishes.ts';
import {askRegistry} from './ask-registry.ts';
import type {ContainerSurvey, HostSurvey} from './facts.ts';
import {notConnected, surveyHost} from './host.ts';
import {isMadeOf} from './made-of.ts';
import {surveyNeighbours} from './neighbours.ts';
import {asRegistered} from './registered-addresses.ts';

/** What a survey needs of the program around it. */
type SurveyEdges = {
  host(name: string): HostConnection | undefined;
  ownDocker: Pick<OwnDocker, 'architectureOf'>;
  now(): number;
};

const deadlineMs = 15_000;

/**
 * Surveys every host of a cluster at the same time. Where none has the image, each is asked whether it can pull it; where none is sure to, the
 * machine that pgaf runs on is asked whether it has it.
 */
export async function surveyAll(
  cluster: DesiredCluster,
  {hosts}: ClusterConfiguration,
  monitor: MonitorReading | undefined,
  wishes: BootstrapWishes,
  edges: SurveyEdges,
): Promise<readonly HostSurvey[]> {
  const wanted = hostsOf(cluster);
  const here = hosts.filter(host => wanted.includes(host.name));
  const found = await Promise.all(
    here.map(host => {
      const connection = edges.host(host.name);
      return connection === undefined ? notConnected(host.name) : surveyHost(cluster, host, connection, edges.now);
    }),
  );
  // Only now it is known by which addresses the hosts have to reach each other.
  const registered = asRegistered(cluster, {surveys: found, monitor}, wishes).cluster;
  const surveys = await Promise.all(
    found.map(async survey => {
      const connection = edges.host(survey.host);
      if (connection === undefined || survey.unreachable !== undefined) return survey;
      const run = (argv: readonly string[]) => connection.run(argv, {deadlineMs});
      return {...survey, ...(await surveyNeighbours(cluster, registered, survey.host, run))};
    }),
  );
  const compared = comparedWith(asRegistered(cluster, {surveys, monitor}, wishes).cluster, surveys);
  return compared.some(survey => survey.image !== undefined)
    ? compared
    : withImageSources(cluster, here, compared, edges);
}

/** Which containers were created from the present file: it has the addresses that the cluster is registered with. */
function comparedWith(cluster: DesiredCluster, surveys: readonly HostSurvey[]): readonly HostSurvey[] {
  const compare = (name: string, found: ContainerSurvey, {servers}: HostSurvey): ContainerSurvey =>
    found.isCurrent === undefined ? found : {...found, isCurrent: isMadeOf(cluster, name, found, servers.get(name))};
  return surveys.map(survey => ({
    ...survey,
    containers: new Map([...survey.containers].map(([name, found]) => [name, compare(name, found, survey)])),
  }));
}

async function withImageSources(
  {image}: DesiredCluster,
  hosts: ClusterConfiguration['hosts'],
  surveys: readonly HostSurvey[],
  edges: SurveyEdges,
): Promise<readonly HostSurvey[]> {
  const asked = await Promise.all(
    surveys.map(async survey => {
      const connection = edges.host(survey.host);
      const host = hosts.find(({name}) => name === survey.host);
      if (connection === undefined || host === undefined || !('version' in (survey.docker ?? {}))) return survey;
      return {...survey, registry: await askRegistry(image, host, connection)};
    }),
  );
  if (asked.some(({registry}) => registry?.kind === 'has-it')) return asked;
  const ownImage = await edges.ownDocker.architectureOf(image);
  return ownImage === undefined ? asked : asked.map(survey => ({...survey, ownImage}));
}
