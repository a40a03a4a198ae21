import type {HostRestart} from '../../cluster/analysis/hosts/last-restart.ts';
import {assess} from '../../cluster/assess.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {Outage} from '../../cluster/writes/outage.ts';
import type {RecordedSnapshot} from '../../recording/recording.ts';
import {ConnectionTimeline} from './connection-facts.ts';
import {LockTimeline} from './lock-facts.ts';
import {withRestarts} from './restart-facts.ts';
import type {TimelineFact} from './timeline-event.ts';
import {WriteGaps} from './write-gaps.ts';

type RecordedTimeline = {
  facts: readonly TimelineFact[];
  gaps: readonly Outage[];
  restarts: readonly HostRestart[];
  events: Snapshot['events'];
};

/** A running pgaf records a healthy cluster at least this often. */
const recordedMs = 13_000;

/**
 * What only recordings know: lost connections, lock waits, earlier reboots and times without writes. It keeps one observation at a time, because a day of them takes
 * hundreds of megabytes. `corrected` converts a local time to the timeline's clock, and `present` may end the last time without writes.
 */
export function recordedTimeline(
  observations: Iterable<RecordedSnapshot>,
  corrected: (at: number) => number,
  present?: RecordedSnapshot,
): RecordedTimeline {
  const [connections, locks, writes] = [new ConnectionTimeline(), new LockTimeline(), new WriteGaps()];
  let healthyAt = Number.NEGATIVE_INFINITY;
  let restarts: readonly HostRestart[] = [];
  const seeWrites = ({at, snapshot, level}: RecordedSnapshot) => {
    // A change of the level is recorded at once, so the cluster was healthy until the poll before.
    const wasHealthy = at - healthyAt <= recordedMs && level !== undefined && writes.isProven;
    if (wasHealthy) writes.pass(corrected(at - 3000));
    if (wasHealthy && level === 'healthy') writes.read({snapshot, now: at}, corrected(at));
    else writes.see({snapshot, assessment: assess(snapshot, at), now: at}, corrected(at));
    healthyAt = level === 'healthy' ? at : Number.NEGATIVE_INFINITY;
  };
  let events: Snapshot['events'] = [];
  for (const observation of observations) {
    const {at, snapshot} = observation;
    connections.see(() => corrected(at), snapshot.hosts);
    locks.see(() => corrected(at), snapshot);
    seeWrites(observation);
    restarts = withRestarts(restarts, snapshot);
    events = snapshot.events;
  }
  if (present !== undefined) seeWrites(present);
  return {facts: [...connections.facts, ...locks.facts], gaps: writes.gaps, restarts, events};
}
