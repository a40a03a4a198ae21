import {formatDowntime, hasMoved, type Outage} from '../../cluster/writes/outage.ts';
import type {PastState} from '../../console/incident/past-state.ts';
import {type FailoverSummary, secondsWithoutWrites} from '../../triage/timeline/failovers.ts';

export type PastOutage = Outage &
  Partial<Pick<FailoverSummary, 'shownSeconds' | 'dataLoss' | 'cause'>> & {
    /** The failover that the outage began with has taken this many seconds, and `why` says what kept the application from writing afterwards. */
    failoverSeconds?: number;
  };

/** An application that fails again within this time of a failover has not worked in between. */
const continuedMs = 10_000;

/** The outages of the last day that have ended, the newest first. */
export function recentOutages({
  story: {failovers, stops},
}: {
  story: Pick<PastState['story'], 'failovers' | 'stops'>;
}): readonly PastOutage[] {
  const follows = (stop: Outage, {until}: Outage) =>
    until !== null && stop.until !== null && !stop.isWait && stop.from >= until && stop.from <= until + continuedMs;
  const whole = failovers.map((failover): PastOutage => {
    const stop = stops.find(each => follows(each, failover));
    if (stop === undefined) return failover;
    const {shownSeconds: _shown, ...rest} = failover;
    return {...rest, until: stop.until, why: stop.why, failoverSeconds: secondsWithoutWrites(failover) ?? 0};
  });
  const others = stops.filter(stop => !failovers.some(each => follows(stop, each)));
  return [...whole, ...others].filter(({until}) => until !== null).toSorted((one, other) => other.from - one.from);
}

export function formatOutageLength(outage: PastOutage): string {
  return formatDowntime(secondsWithoutWrites(outage) ?? 0, outage.bound);
}

/** What has happened, and what is known about lost commits. The timeline has the evidence. */
export function formatOutageCause(outage: PastOutage): string {
  const {cause = 'failover', newPrimary, why, dataLoss, failoverSeconds} = outage;
  if (!hasMoved(outage)) return why ?? 'the primary has stayed';
  const loss = dataLoss?.possible
    ? 'commits may be lost'
    : dataLoss?.possible === false && !dataLoss.exceptAsynchronous && 'no commit lost';
  const then = failoverSeconds !== undefined && ` in ${formatDowntime(failoverSeconds)}, then ${why ?? 'no writes'}`;
  return [`${cause} to ${newPrimary}${then || ''}`, loss].filter(Boolean).join(', ');
}
