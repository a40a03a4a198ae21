import {inOrderOfLead, type WatcherReading} from '../../cluster/readings/containers/watcher-reading.ts';
import {current} from '../../cluster/sample.ts';
import type {ClusterConfiguration} from '../../config/configuration.ts';
import {dockerExec} from '../../docker/container-command.ts';
import {watchWatcher} from '../../docker/watcher/watcher-status.ts';
import {askNobody} from '../../ssh/ask.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {openHost} from '../../ssh/keep-connected.ts';
import {followLiveness} from './liveness.ts';

/** Another watcher that is alive. `prefix` runs a program in its container, and `messages` is their newest state that it has published. */
export type PeerWatcher = WatcherReading & {
  rank: number;
  host: HostConnection;
  prefix: readonly string[];
  messages: string | undefined;
};

export type PeerWatchers = {heard(): readonly PeerWatcher[]; count: number; close(): Promise<void>};

/** Asks the other watchers of a cluster for their status every second. This puts no load on PostgreSQL. */
export function openPeers({hosts}: ClusterConfiguration, own: string, elapsed: () => number): PeerWatchers {
  const clock = {now: Date.now, random: Math.random};
  const peers = inOrderOfLead(hosts).flatMap(({name, ssh, docker, watcher: container}, rank) => {
    if (container === undefined || name === own) return [];
    const host = openHost(ssh, {...clock, ask: askNobody});
    const prefix = dockerExec(docker, container, [], {interactive: true});
    const liveness = followLiveness(elapsed);
    let last: WatcherReading | undefined;
    let messages: string | undefined;
    const onMessages = (text: string) => {
      messages = text;
    };
    const watch = watchWatcher({host, docker, container, everyMs: 1000, onMessages}, clock, sample => {
      const reading = current(sample);
      if (reading === undefined) return;
      last = reading;
      liveness.answered(reading.ageSeconds);
    });
    const heard = (): readonly PeerWatcher[] =>
      last !== undefined && liveness.isAlive() ? [{...last, rank, host, prefix, messages}] : [];
    return [{host, watch, heard}];
  });
  return {
    heard: () => peers.flatMap(({heard}) => heard()),
    count: peers.length,
    async close() {
      for (const {watch} of peers) watch.close();
      await Promise.all(peers.map(({host}) => host.close()));
    },
  };
}
