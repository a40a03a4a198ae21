import {good, type Outcome} from '../../cluster/problem.ts';
import type {Configuration} from '../../config/configuration.ts';
import {loadConfiguration, ownPlaces} from '../../config/load-configuration.ts';
import {withSelection} from '../../config/select-cluster.ts';
import type {Flags} from '../command-line/arguments.ts';

/** The configuration with all its clusters, or with the one that --cluster names. */
export async function loadServed(flags: Flags): Promise<Outcome<Configuration>> {
  const selection = flags.cluster === undefined ? {} : {selection: flags};
  const loaded = await loadConfiguration({...ownPlaces(flags.config), ...selection});
  if (!loaded.ok) return loaded;
  return good({...loaded.value, clusters: loaded.value.clusters.map(cluster => withSelection(cluster, flags))});
}
