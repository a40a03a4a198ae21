import {latest} from '../cluster/sample.ts';
import type {HostSnapshot} from '../cluster/snapshot.ts';

/**
 * The current time on a host, in milliseconds since 1970: the last time read from its PostgreSQL, plus the time since then on this machine. Returns
 * undefined when the host's clock was never read, so that an age is never computed from two different clocks.
 */
export function hostClock(host: HostSnapshot | undefined, now: number): number | undefined {
  const reading = latest(host?.postgres);
  return reading === undefined ? undefined : reading.value.serverTime + (now - reading.at);
}
