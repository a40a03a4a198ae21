import {clusterClock} from '../cluster-clock.ts';
import type {Container} from '../snapshot.ts';
import type {Evidence} from './evidence.ts';

/** A container that has been up for this long is steady. Milliseconds. */
const steadyMs = 60_000;
/** A container that has run for this long has left its restart loop. */
const servingMs = 15_000;

type Moment = Pick<Evidence, 'monitor' | 'snapshot' | 'now'>;

/**
 * A container that Docker starts again and again, in the state `restarting` until it is steady: between two ends it is `running` for a moment.
 * undefined: it is no such container. `answers`: what is in it serves now, so one restart was the last.
 */
export function restartLoop(moment: Moment, container: Container | undefined, answers: boolean): Container | undefined {
  if (container === undefined || container.state === 'restarting') return container;
  const {state, restarts, startedAt} = container;
  if (state !== 'running' || startedAt === undefined || restarts < (answers ? 2 : 1)) return undefined;
  return upFor(moment, startedAt) < steadyMs ? {...container, state: 'restarting'} : undefined;
}

/** Whether a container that serves again has done so for a while. */
export function isBack(moment: Moment, {startedAt}: Container): boolean {
  return startedAt !== undefined && upFor(moment, startedAt) >= servingMs;
}

/** Clocks of machines may differ a little. */
function upFor({monitor, snapshot, now}: Moment, startedAt: number): number {
  return Math.abs((monitor?.time ?? clusterClock(snapshot, now)) - startedAt);
}

/** `restarts again and again, 7 times so far`; undefined: it is not known to be more than one restart. */
export function loopWords({state, restarts}: Container): string | undefined {
  return state === 'restarting' && restarts > 1 ? `restarts again and again, ${restarts} times so far` : undefined;
}
