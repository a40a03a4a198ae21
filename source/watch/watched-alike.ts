import {isDeepStrictEqual} from 'node:util';
import type {HostConfiguration} from '../config/configuration.ts';

/** Whether two entries of a host need the same connection and the same pollers. */
export function isWatchedAlike(one: HostConfiguration, other: HostConfiguration | undefined): boolean {
  return other !== undefined && isDeepStrictEqual(watchedSettings(one), watchedSettings(other));
}

function watchedSettings({name, ssh, clusterAddress, docker, node, monitor, router, watcher}: HostConfiguration) {
  const places = [node, monitor].map(place => [place?.pattern ?? place?.container, place?.port]);
  return [name, ssh.address, ssh.port, ssh.user, clusterAddress, docker, places, router, watcher];
}
