import path from 'node:path';
import type {Outcome} from '../cluster/problem.ts';
import type {ClusterConfiguration} from './configuration.ts';
import {keptConfiguration} from './kept-configuration.ts';
import {
  type LoadOptions,
  loadConfiguration,
  type OpenedConfiguration,
  openConfiguration,
  ownPlaces,
} from './load-configuration.ts';
import {cacheFolder} from './own-files.ts';
import {type Selection, selectCluster} from './select-cluster.ts';

/** The cluster that this process's command line means: finds and reads the configuration (`config` is --config), resolves its hosts, selects. */
export async function loadCluster(
  flags: Selection & {config?: string | undefined},
): Promise<Outcome<ClusterConfiguration>> {
  const configuration = await loadConfiguration({...placesOf(flags.config), selection: flags});
  return configuration.ok ? selectCluster(configuration.value, flags) : configuration;
}

/** The configuration of this process before any of its hosts is resolved; `file` is --config. */
export async function openOwnConfiguration(file: string | undefined): Promise<Outcome<OpenedConfiguration>> {
  return openConfiguration(placesOf(file));
}

function placesOf(file: string | undefined): LoadOptions {
  // The bundle's own address has its content in its name; that of a source file has not.
  if (import.meta.url.endsWith('.ts')) return ownPlaces(file);
  const folder = path.join(cacheFolder(process.env), 'configurations');
  return {
    ...ownPlaces(file),
    kept: keptConfiguration(folder, import.meta.url),
  };
}
