import type {Outcome} from '../outcome/outcome.ts';
import type {ClusterConfiguration} from './configuration.ts';
import {loadConfiguration, locationsOfProcess} from './load-configuration.ts';
import {type ClusterSelection, selectCluster} from './select-cluster.ts';

/** Finds and reads the configuration, and returns the cluster that the command line selects, with its hosts resolved. `config` is --config. */
export async function loadConfiguredCluster(
  flags: ClusterSelection & {config?: string | undefined},
  text?: string,
): Promise<Outcome<ClusterConfiguration>> {
  const configuration = await loadConfiguration({...locationsOfProcess(flags.config), selection: flags, text});
  return configuration.ok ? selectCluster(configuration.value, flags) : configuration;
}
