import {formatRestart, type HostRestart, lastRestartOf} from '../../cluster/analysis/hosts/last-restart.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import {utcText} from '../../text/utc-text.ts';
import type {AlertInput} from './alert-input.ts';
import type {AlertIncident} from './memory.ts';

/** An incident begins up to this long after its cause, because another watcher may first have to take the lead. */
const noticedMs = 60_000;
/** A VM that shuts down may refuse logins for this long before its first container has stopped. */
const stoppingMs = 15_000;

export function steadyTime(ofHost: number, {assessed: {snapshot, now}, at}: AlertInput): number {
  return at - (clusterClock(snapshot, now) - ofHost);
}

/** The boots of VMs and the restarts of Docker that have ended after a time of the steady clock, oldest first. */
export function restartsSince(since: number, moment: AlertInput): readonly HostRestart[] {
  return moment.assessed.snapshot.hosts
    .flatMap(host => lastRestartOf(host) ?? [])
    .filter(({until}) => steadyTime(until, moment) > since)
    .toSorted((one, other) => one.from - other.from);
}

export function restartLines(restarts: readonly HostRestart[]): readonly string[] {
  return restarts.map(restart => `${formatTimedRestart(restart)}.`);
}

/** The restarts during an incident. `cause` names the one with which it began, which is known only afterwards. */
export function restartsOf(
  {beganAt}: AlertIncident,
  moment: AlertInput,
): {cause: string | undefined; others: readonly string[]} {
  const all = restartsSince(beganAt - stoppingMs, moment);
  const first = all.find(({kind, from}) => {
    const beforeMs = beganAt - steadyTime(from, moment);
    return kind !== 'boot' && beforeMs > -stoppingMs && beforeMs < noticedMs;
  });
  return {cause: first && formatTimedRestart(first), others: restartLines(all.filter(each => each !== first))};
}

function formatTimedRestart(restart: HostRestart): string {
  return `${formatRestart(restart)} at ${utcText(restart.from)}`;
}
