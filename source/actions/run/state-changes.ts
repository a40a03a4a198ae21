import {outagesOf} from '../../cluster/analysis/history.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import type {Situation} from '../action.ts';
import {monitorOf} from '../checks/cluster-facts.ts';
import type {Transition} from './action-run.ts';

/** Collects the state changes of the nodes from now on. The sources are the monitor's events, which miss no change, and its node table. */
export function followStates(
  before: Situation,
): (known: readonly Transition[], situation: Situation) => readonly Transition[] {
  let lastEvent = before.snapshot.events.at(-1)?.id ?? (monitorOf(before) === undefined ? undefined : 0);
  return (known, situation) => {
    const {events: all} = situation.snapshot;
    const from = lastEvent;
    // The first answer of a monitor contains its old events.
    const events = from === undefined ? [] : all.filter(event => event.id > from);
    lastEvent = all.at(-1)?.id ?? lastEvent;
    const seen = [...events.map(event => ({...event, name: event.nodeName})), ...(monitorOf(situation)?.nodes ?? [])];
    const fresh: Transition[] = [];
    for (const {name, reportedState, assignedState} of seen) {
      const last = [...known, ...fresh].findLast(each => each.node === name);
      if (last?.reportedState === reportedState && last.assignedState === assignedState) continue;
      fresh.push({at: clockOf(situation), node: name, reportedState, assignedState});
    }
    return fresh;
  };
}

/** Whether writes work again. This is required only if writes worked before the action. */
export function writesAreBack(before: Situation, situation: Situation): boolean {
  return situation.assessment.verdict.writable === true || before.assessment.verdict.writable !== true;
}

/** How far pgaf's own measurement of the time without writes can be off. It polls the nodes once a second, and they answer slowly during a change. */
const pollingErrorMs = 3000;

/**
 * Measures the time without writes: adds up each interval that ends in a snapshot where writes were not proven possible. If the monitor's events
 * explain the whole outage, their times are used instead: they are more exact, and the same in every console and report.
 */
export function measureWrites(before: Situation): (situation: Situation) => number | null {
  let total = 0;
  let last = clockOf(before);
  let lost = false;
  return situation => {
    if (situation.assessment.verdict.writable !== true) {
      total += clockOf(situation) - last;
      lost = true;
    }
    last = clockOf(situation);
    const ofEvents = switchedMs(before, situation);
    if (ofEvents > 0 && situation.assessment.verdict.writable === true && Math.abs(total - ofEvents) <= pollingErrorMs)
      return ofEvents / 1000;
    return lost ? total / 1000 : null;
  };
}

/** How long writes were impossible during the switchovers since `before`, according to the monitor's events. */
function switchedMs(before: Situation, {snapshot: {events}}: Situation): number {
  const since = before.snapshot.events.at(-1)?.at ?? Number.POSITIVE_INFINITY;
  const groups = new Set(events.filter(({at}) => at > since).map(({group}) => group));
  return [...groups]
    .flatMap(group => outagesOf(events, group).ended)
    .filter(({beganAt, cause}) => beganAt > since && (cause === 'switchover' || cause === 'maintenance'))
    .reduce((sum, {writesEndedAt, endedAt}) => sum + endedAt - writesEndedAt, 0);
}

/** The current time by the cluster's clock. The clock of a simulated cluster may run fast or stand still. */
export function clockOf({snapshot, now}: Situation): number {
  return clusterClock(snapshot, now);
}
