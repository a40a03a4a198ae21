import {assess} from '../../source/cluster/assess.ts';
import {isProduction} from '../../source/cluster/environment.ts';
import type {MonitorNode} from '../../source/cluster/servers/monitor-reading.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {defaultBootstrap} from '../../source/config/configuration.ts';
import type {ChosenKeys} from '../../source/console/keys/key-map.ts';
import {createOverview} from '../../source/console/overview.ts';
import {type ListedCluster, worstFirst} from '../../source/watch/cluster-summary.ts';
import {at, monitorNode, snapshot, withNodes} from '../snapshots/snapshot.ts';

export function cluster(name: string, environment: string, seen: Snapshot | undefined): ListedCluster {
  const configuration = {
    ...{name, environment, formation: 'default', image: '', readOnly: false, hosts: [], actions: []},
    bootstrap: defaultBootstrap,
  };
  return {configuration, sample: seen && {assessment: assess(seen, at), at}};
}

export const silent = (...ids: number[]) =>
  withNodes([1, 2, 3].map((id): MonitorNode => monitorNode(id, ids.includes(id) ? {reportAgeSeconds: 60} : {})));
const withoutPrimary = withNodes([
  monitorNode(1, {postgresRunning: false, health: 'bad'}),
  monitorNode(2),
  monitorNode(3),
]);
export const clusters = [
  cluster('new', 'staging', undefined),
  cluster('shop', 'staging', snapshot()),
  cluster('orders', 'production', snapshot()),
  cluster('people', 'staging', silent(3)),
  cluster('mail', 'staging', {...withoutPrimary, hosts: []}),
];
export const sorted = worstFirst(clusters, at, isProduction);
export const names = (list: readonly ListedCluster[]) => list.map(({configuration}) => configuration.name);

export function openOverview(more: {running?: string; keys?: ChosenKeys} = {}) {
  const done: string[] = [];
  let now = at;
  const overview = createOverview(sorted, {
    now: () => now,
    keys: more.keys ?? {suspend: ['Z']},
    enter: name => done.push(`enter ${name}`),
    previous: () => done.push('previous'),
    quit: () => done.push('quit'),
    running: () => more.running,
    retryNow: () => done.push('retry'),
    suspend: () => done.push('suspend'),
    commands: [],
  });
  const press = (...keys: string[]) => {
    for (const key of keys) {
      now += 100;
      overview.press({kind: 'key', key, text: key.length === 1 ? key : ''});
    }
  };
  return {overview, press, done, state: () => overview.store.getState()};
}
