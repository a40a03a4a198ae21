import {labelsOf} from '../files/compose-file.ts';
import type {DesiredCluster} from '../files/desired-cluster.ts';
import type {ContainerSurvey} from './host/facts.ts';
import type {ServerSurvey} from './server.ts';

/**
 * Whether a container was created from the present Compose file. The application's database matters only while a node is created, so adding or
 * renaming a database needs no new container.
 */
export function matchesConfiguration(
  cluster: DesiredCluster,
  container: string,
  {labels}: Pick<ContainerSurvey, 'labels'>,
  server: Pick<ServerSurvey, 'databases'> | undefined,
): boolean {
  const {database: _, ...settings} = cluster.settings;
  const others = [...(server?.databases.keys() ?? [])].map(name => ({
    ...settings,
    database: {name, user: name, from: []},
  }));
  return [cluster.settings, settings, ...others].some(each =>
    Object.entries(labelsOf({...cluster, settings: each}, container)).every(
      ([label, value]) => labels?.[label] === value,
    ),
  );
}
