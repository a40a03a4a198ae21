import {type ConfigurationPlaces, findConfiguration} from './find-configuration.ts';
import {parseConfiguration} from './parsing/parse-configuration.ts';
import {readTextFile} from './read-text-file.ts';
import type {ConfigurationFile} from './schema/configuration-schema.ts';

/** The names in a configuration file, for shell completion. Nothing is resolved, because completion must be quick and must not fail. */
export async function configuredNames(
  places: ConfigurationPlaces,
  cluster: string | undefined,
): Promise<ConfiguredNames> {
  const found = await findConfiguration(places);
  const read = found.ok ? await readTextFile(found.value, found.value) : found;
  const parsed = read.ok ? parseConfiguration(read.value, '') : read;
  // Ignore mistakes in the configuration file. They are reported when the command runs.
  const clusters = parsed.ok ? parsed.value.content.clusters : [];
  const meant = cluster === undefined ? clusters : clusters.filter(({name}) => name === cluster);
  const hosts = meant.flatMap(each => each.hosts);
  return {
    clusters: clusters.map(({name}) => name),
    nodes: hosts.flatMap(({name, node}) => (node === undefined ? [] : [node.container, name])),
    monitors: hosts.flatMap(({monitor}) => (monitor === undefined ? [] : [monitor.container])),
    hosts: hosts.map(({name}) => name),
    actions: meant.flatMap(({actions}) => actions),
  };
}

type ConfiguredNames = {
  clusters: readonly string[];
  /** The names of the nodes' containers and of their hosts. */
  nodes: readonly string[];
  monitors: readonly string[];
  hosts: readonly string[];
  /** The custom actions of the configuration. */
  actions: ConfigurationFile['clusters'][number]['actions'];
};
