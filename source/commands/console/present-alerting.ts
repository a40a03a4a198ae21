import {stat} from 'node:fs/promises';
import type {Alerting} from '../../cluster/snapshot.ts';
import {type ClusterConfiguration, hasNoReceiver} from '../../config/configuration.ts';
import {findConfiguration} from '../../config/find-configuration.ts';
import {type LoadOptions, openConfiguration} from '../../config/load-configuration.ts';
import {stateFolder} from '../../config/own-files.ts';
import {alertingOfWatcher} from '../../serve/claim.ts';

/**
 * Returns a function that finds out who gets the messages about a cluster now. A `pgaf serve` on this machine knows that best. Otherwise the
 * configuration file decides, which may have changed since the console was opened.
 */
export function presentAlerting(cluster: ClusterConfiguration, places: LoadOptions): () => Promise<Alerting> {
  let isSilent = hasNoReceiver(cluster);
  let readVersion: number | undefined;
  return async () => {
    const served = await alertingOfWatcher(stateFolder(places.environment), cluster.name);
    if (served !== undefined && served.hasNoReceiver !== true) return served;
    const version = await changeTimeOf(places);
    // A reading starts an ssh process, so the file is read only if it has changed since the console read it.
    if (readVersion === undefined ? (version ?? 0) > performance.timeOrigin : version !== readVersion) {
      const opened = await openConfiguration(places);
      const own = opened.ok ? opened.value.clusters.find(each => each.configuration.name === cluster.name) : undefined;
      isSilent = own === undefined ? isSilent : hasNoReceiver(own.configuration);
    }
    readVersion = version ?? readVersion;
    return isSilent ? {hasNoReceiver: true} : {};
  };
}

async function changeTimeOf(places: LoadOptions): Promise<number | undefined> {
  const file = await findConfiguration(places);
  return file.ok ? (await stat(file.value).catch(() => undefined))?.mtimeMs : undefined;
}
