import type {RouterAssessment, RouterReading} from '../readings/containers/router-reading.ts';
import {current, problemOf} from '../sample.ts';
import type {Container, HostSnapshot} from '../snapshot.ts';
import type {Evidence} from './evidence.ts';

/** An answer of a router that is older than this is ignored. pgaf polls each router every second. */
const currentMs = 5000;

/** The answer of a host's router, if that answer is current. */
export function routerReading({routing}: HostSnapshot, now: number): RouterReading | undefined {
  return routing !== undefined && now - routing.at <= currentMs ? current(routing) : undefined;
}

export function containerOfRouter({containers, router}: HostSnapshot): Container | undefined {
  return current(containers)?.find(({name}) => name === router?.container);
}

/** The router of a host, if the configuration has one. */
export function assessRouter(host: HostSnapshot, {now, nodeOn}: Evidence): RouterAssessment | undefined {
  if (host.router === undefined) return undefined;
  const reading = routerReading(host, now);
  const container = containerOfRouter(host);
  const {pool, ...ports} = host.router;
  const place = {
    host: host.name,
    ...ports,
    writes: null,
    reads: [],
    ...(pool && {pool: {...pool, state: reading?.pool ?? null}}),
  };
  if ((nodeOn(host)?.gone ?? null) !== null) return {...place, state: 'down'};
  if (current(host.containers) !== undefined && container?.state !== 'running')
    return {...place, state: container === undefined ? 'missing' : 'down'};
  if (reading !== undefined) return {...place, state: 'running', writes: reading.writes ?? null, reads: reading.reads};
  return {...place, state: problemOf(host.routing)?.kind === 'router-hangs' ? 'down' : 'unknown'};
}
