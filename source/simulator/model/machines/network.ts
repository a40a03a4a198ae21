import type {SimulatedHost, Simulation} from '../simulation.ts';

/** `unreachable`: the host is off, so a connection fails after 3 s. `lost`: packets are dropped without an error. */
type Route = 'open' | 'unreachable' | 'lost';

/** One end of a connection: a host, or a container on a host. */
type End = SimulatedHost | {host: SimulatedHost};

/** Whether packets get from one end to the other and back. An undefined end is the outside, where the console and the application are. */
export function routeBetween(simulation: Simulation, one: End | undefined, other: End | undefined): Route {
  const [from, to] = [hostOf(one), hostOf(other)];
  if (from === to) return from === undefined || from.powered ? 'open' : 'unreachable';
  if (from?.powered === false || to?.powered === false) return 'unreachable';
  const {partitions} = simulation;
  if (partitions.size === 0) return 'open';
  if (from !== undefined && partitions.has(from.name)) return 'lost';
  if (to !== undefined && partitions.has(to.name)) return 'lost';
  return from !== undefined && to !== undefined && partitions.has(pairOf(from.name, to.name)) ? 'lost' : 'open';
}

function hostOf(end: End | undefined): SimulatedHost | undefined {
  return end !== undefined && 'host' in end ? end.host : end;
}

/** The round-trip time between two hosts, in milliseconds. */
export function roundTrip(from: SimulatedHost | undefined, to: SimulatedHost | undefined): number {
  if (from === to) return 0.05;
  return 0.4 + (from?.delay ?? 0) + (to?.delay ?? 0);
}

/** The key for a pair of hosts in the set of network partitions. */
export function pairOf(one: string, other: string): string {
  return [one, other].sort((a, b) => a.localeCompare(b, 'en', {numeric: true})).join(' ');
}
