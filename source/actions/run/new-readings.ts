import {isTimeout} from '../../cluster/readings/timing/delays.ts';
import {askedAt, current, problemOf, type Sample} from '../../cluster/sample.ts';
import type {HostSnapshot} from '../../cluster/snapshot.ts';
import type {Progress, Situation} from '../action.ts';

/** How long the monitor may take to react to a command. Also how long the command may take to end, and writes to return, after the end state. */
export const settleMs = 3000;

/** Turns what a verification has found into what the runner may act on. `hosts` are those on which the commands have run. */
export type ProgressFilter = (progress: Progress, situation: Situation, hosts: readonly string[]) => Progress;

/**
 * The only way in which `unchanged` ends a step or a run. It stays pending until the monitor and the hosts were read after `since`, the end of the
 * command, because an older or a missing reading would show no change either. `refresh` asks for these readings.
 */
export function onNewReadings(since: number, refresh: (() => void) | undefined): ProgressFilter {
  let doubt = {since, ms: 0};
  let hasAsked = false;
  return (progress, {snapshot, now}, hosts) => {
    const ms = (progress.state === 'unchanged' && progress.provenAfterMs) || 0;
    if (ms !== doubt.ms) doubt = {since: now, ms};
    if (progress.state !== 'unchanged') return progress;
    if (now < since + settleMs || isOlder(snapshot.monitor, since + settleMs))
      return {state: 'pending', waitingFor: 'the command to take effect'};
    if (!hasAsked) refresh?.();
    hasAsked = true;
    const unread = snapshot.hosts.find(host => hosts.includes(host.name) && isUnread(host, since));
    if (unread !== undefined) {
      doubt = {since: now, ms};
      return {state: 'pending', waitingFor: `${unread.name} to answer`};
    }
    return now - doubt.since < ms ? {state: 'pending', waitingFor: 'the problem to end'} : progress;
  };
}

/** An error of PostgreSQL is an answer, but only a list says anything about the containers. */
function isUnread({containers, postgres, keeperLook}: HostSnapshot, since: number): boolean {
  return (
    current(containers) === undefined ||
    [containers, postgres].some(sample => isOlder(sample, since)) ||
    [problemOf(postgres), problemOf(keeperLook)].some(problem => problem !== undefined && isTimeout(problem))
  );
}

function isOlder(sample: Sample<unknown> | undefined, time: number): boolean {
  return sample !== undefined && 'value' in sample && askedAt(sample) < time;
}
