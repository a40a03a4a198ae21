import type {RouterReading, RouterTraffic} from '../../source/cluster/readings/containers/router-reading.ts';
import {current} from '../../source/cluster/sample.ts';
import type {Container, Snapshot} from '../../source/cluster/snapshot.ts';

/** What a router reports while pg_node1 is the primary of three nodes. */
export const usualRouting: RouterReading = {
  writes: 'pg_node1',
  reads: ['pg_node2', 'pg_node3'],
  nodes: ['primary', 'standby', 'standby'].map((state, index) => ({name: `pg_node${index + 1}`, state})),
};

/** Adds a router to every host. `others` lists the hosts (vm1 to vm3) whose router reports something else, is in another state, or is missing. */
export function withRouters(others: Readonly<Record<string, RouterReading | Container['state'] | 'missing'>> = {}) {
  return (snapshot: Snapshot): Snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host => {
      const other = others[`vm${host.name.at(-1)}`] ?? usualRouting;
      const pool = typeof other !== 'string' && other.pool !== undefined && {pool: {port: 5002, size: 20}};
      const router = {container: 'orders_router', port: 5000, readPort: 5001, ...pool};
      const [first, ...rest] = current(host.containers) ?? [];
      if (first === undefined || host.containers === undefined || other === 'missing') return {...host, router};
      const state = typeof other === 'string' ? other : 'running';
      const containers = {
        ...host.containers,
        value: [first, ...rest, {...first, id: 'router', name: router.container, state}],
      };
      const at = host.postgres?.at ?? containers.at;
      return {
        ...host,
        router,
        containers,
        ...(typeof other !== 'string' && {routing: {value: other, at, source: 'router'}}),
      };
    }),
  });
}

/** Adds routers, and gives the pool of the first one this traffic. */
export function withPoolTraffic({clients = [], errors = [], backlog = [], ...more}: Partial<RouterTraffic>) {
  return (snapshot: Snapshot): Snapshot => {
    const routed = withRouters({vm1: {...usualRouting, pool: 'running'}})(snapshot);
    const routerTraffic = {value: {clients, errors, backlog, ...more}, at: snapshot.monitor?.at ?? 0, source: 'router'};
    return {...routed, hosts: routed.hosts.map((host, place) => (place === 0 ? {...host, routerTraffic} : host))};
  };
}
