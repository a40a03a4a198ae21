import {memoize} from '../../scheduling/memoize.ts';
import {duration} from '../../text/duration.ts';
import {outagesOf} from '../analysis/history.ts';
import type {ClusterEvent, Snapshot} from '../snapshot.ts';

/** The seconds without writes that pgaf promises for a cluster whose monitor shows no switchover. Clients of the lab see that much. */
const typicalSeconds = 5;
const mostSwitchovers = 5;
/** A switchover that took more seconds than this was stuck, and says nothing about the next one. */
const stuckSeconds = 60;

/** The seconds without writes of the last switchovers, according to the monitor's events. */
const lastSwitchovers = memoize((events: readonly ClusterEvent[]): readonly number[] =>
  [...new Set(events.map(({group}) => group))]
    .flatMap(group => outagesOf(events, group).ended)
    .filter(({cause}) => cause === 'switchover' || cause === 'maintenance')
    .sort((one, other) => one.endedAt - other.endedAt)
    .map(({beganAt, endedAt}) => (endedAt - beganAt) / 1000)
    .filter(seconds => seconds <= stuckSeconds)
    .slice(-mostSwitchovers),
);

/** The expected seconds without writes in a switchover: the median of this cluster's last ones. */
export function switchoverSeconds({events}: Snapshot): number {
  const times = lastSwitchovers(events).toSorted((one, other) => one - other);
  return Math.max(1, times[Math.floor(times.length / 2)] ?? typicalSeconds);
}

/** The expected time without writes in a switchover, with its source: `about 2 s (as in the last 3 switchovers)`. `what` follows the time. */
export function switchoverTimeWords(snapshot: Snapshot, what = ''): string {
  const {length} = lastSwitchovers(snapshot.events);
  const last = length === 1 ? 'as in the last switchover' : `as in the last ${length} switchovers`;
  return `about ${duration(switchoverSeconds(snapshot))}${what} (${length === 0 ? 'typical, not measured here' : last})`;
}

/** The sentence of a dialog about what a switchover costs the clients. */
export function switchoverCostWords(snapshot: Snapshot): string {
  return `clients see ${switchoverTimeWords(snapshot, ' without a writable primary')}`;
}
