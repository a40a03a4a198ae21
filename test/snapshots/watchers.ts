import type {WatcherReading} from '../../source/cluster/readings/containers/watcher-reading.ts';
import {current} from '../../source/cluster/sample.ts';
import type {Container, Snapshot} from '../../source/cluster/snapshot.ts';

export const leading: WatcherReading = {
  ageSeconds: 0,
  lead: {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: []},
};

/** Gives every host a watcher. That of vm1 leads, and the others follow, unless `others` says otherwise. */
export function withWatchers(others: Readonly<Record<string, WatcherReading | Container['state'] | 'missing'>> = {}) {
  return (snapshot: Snapshot): Snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host => {
      const name = `vm${host.name.at(-1)}`;
      const other = others[name] ?? (name === 'vm1' ? leading : {ageSeconds: 0});
      const watcher = 'orders_watcher';
      const [first, ...rest] = current(host.containers) ?? [];
      if (first === undefined || host.containers === undefined || other === 'missing') return {...host, watcher};
      const state = typeof other === 'string' ? other : 'running';
      const containers = {...host.containers, value: [first, ...rest, {...first, id: 'watcher', name: watcher, state}]};
      const watching = typeof other === 'string' ? undefined : {value: other, at: containers.at, source: 'watcher'};
      return {...host, watcher, containers, watching};
    }),
  });
}
