import {type ProbeState, stalledMs} from '../console/state/probe-state.ts';
import type {Span} from '../terminal/span.ts';
import {exactDuration} from '../text/duration.ts';

/** For the header: how long a commit takes, or since when none gets through. */
export function probeSpan(probe: ProbeState, now: number): Span {
  const stalled = stalledMs(probe, now);
  if (stalled !== undefined)
    return {text: `NO COMMIT for ${exactDuration(Math.floor(stalled / 1000))}`, tone: ['bold', 'danger']};
  return {text: `commit ${(probe.last === undefined ? '...' : latencyText(probe.last.latencyMs)).padStart(6)}`};
}

/** For an action under way: the same in a sentence, with the reason. */
export function probeSentence(probe: ProbeState, now: number): Span | undefined {
  const stalled = stalledMs(probe, now);
  const {last, failure} = probe;
  if (stalled === undefined)
    return last && {text: `a commit on ${last.node} took ${latencyText(last.latencyMs)}`, tone: 'dim'};
  const reason = failure === undefined ? '' : `: ${failure}`;
  return {text: `no commit got through for ${exactDuration(Math.floor(stalled / 1000))}${reason}`, tone: 'danger'};
}

function latencyText(milliseconds: number): string {
  if (!Number.isFinite(milliseconds)) return 'ok';
  return milliseconds < 10 ? `${milliseconds.toFixed(1)} ms` : `${Math.round(milliseconds)} ms`;
}
