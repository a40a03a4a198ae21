import {type ProbeState, stalledMs} from '../console/state/probe-state.ts';
import type {Span} from '../terminal/span.ts';
import {exactDuration} from '../text/duration.ts';

/** The write probe's status for the header: how long a commit takes, or how long none has succeeded. */
export function probeSpan(probe: ProbeState, now: number): Span {
  const stalled = stalledMs(probe, now);
  if (stalled !== undefined)
    return {text: `NO COMMIT for ${exactDuration(Math.floor(stalled / 1000))}`, tone: ['bold', 'danger']};
  return {text: `commit ${(probe.last === undefined ? '...' : latencyText(probe.last.latencyMs)).padStart(6)}`};
}

/** The write probe's status as a sentence for the screen of a running action, with the reason for a failure. */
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
