import type {World} from '../world.ts';

/** The time by a host's own clock, in milliseconds since 1970. */
export function hostTime(world: World, host: string): number {
  return world.now() + clockSkewOf(world, host);
}

/** The milliseconds by which a host's clock is ahead of the simulated time. */
export function clockSkewOf(world: World, host: string): number {
  return world.host(host)?.clockSkew ?? 0;
}
