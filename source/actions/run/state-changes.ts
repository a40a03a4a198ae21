import {clusterClock} from '../../cluster/cluster-clock.ts';
import {current} from '../../cluster/sample.ts';
import {followWrites, secondsOfGaps, type WriteWatch} from '../../cluster/writes/gaps.ts';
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

/** Measures the seconds without writes since `before`. The result is null as long as nothing shows that writes have stopped. */
export function measureWrites(before: Situation): (situation: Situation) => number | null {
  const begin = clockOf(before);
  let watch: WriteWatch = followWrites({countedUntil: begin}, before, begin).watch;
  let total: number | null = null;
  return situation => {
    const at = clockOf(situation);
    const step = followWrites(watch, situation, at);
    watch = step.watch;
    if (step.ended.length > 0) total = (total ?? 0) + secondsOfGaps(step.ended);
    if (watch.open !== undefined) return (total ?? 0) + secondsOfGaps([{from: watch.open.from, until: at}]);
    return total === null ? null : Math.max(total, heldSeconds(before, situation));
  };
}

/** For how long the routers on the VMs have held their clients since `before`. They hold them from before the primary stops until after it is back. */
function heldSeconds(before: Situation, now: Situation): number {
  const seconds = now.snapshot.hosts.flatMap(({name, routing}) => {
    const {began, ended} = current(routing)?.held ?? {};
    const earlier = current(before.snapshot.hosts.find(host => host.name === name)?.routing);
    return began === undefined || ended === undefined || earlier === undefined || earlier.held?.began === began
      ? []
      : [Math.round((ended - began) * 1000) / 1000];
  });
  return Math.max(0, ...seconds);
}

/** The current time by the cluster's clock. The clock of a simulated cluster may run fast or stand still. */
export function clockOf({snapshot, now}: Situation): number {
  return clusterClock(snapshot, now);
}
