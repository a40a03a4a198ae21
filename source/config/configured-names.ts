import {type ConfigurationPlaces, findConfiguration} from './find-configuration.ts';
import {parseConfiguration} from './parsing/parse-configuration.ts';
import {readTextFile} from './read-text-file.ts';
import type {ConfigurationFile} from './schema/configuration-schema.ts';

/** The names that a configuration file has in it, without resolving anything: for completion, which must be quick and may not fail. */
export async function configuredNames(
  places: ConfigurationPlaces,
  cluster: string | undefined,
): Promise<ConfiguredNames> {
  const found = await findConfiguration(places);
  const read = found.ok ? await readTextFile(found.value, found.value) : found;
  const parsed = read.ok ? parseConfiguration(read.value, '') : read;
  // What is wrong with the file is said when the command runs.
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
  /** Containers of nodes and their hosts. */
  nodes: readonly string[];
  monitors: readonly string[];
  hosts: readonly string[];
  /** Actions of the team's own. */
  actions: ConfigurationFile['clusters'][number]['actions'];
};
