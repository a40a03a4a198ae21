import {type ProbeState, stalledMs} from '../console/state/probe-state.ts';
import type {Span} from '../terminal/span.ts';
import {exactDuration} from '../text/duration.ts';
import {painted, paragraph, type Row} from './row.ts';

/** For the header: how long a commit takes, or since when none gets through. */
export function probeSpan(probe: ProbeState, now: number): Span {
  const stalled = stalledMs(probe, now);
  if (stalled !== undefined)
    return painted(`NO COMMIT for ${exactDuration(Math.floor(stalled / 1000))}`, 'bold', 'danger');
  return {text: `commit ${(probe.last === undefined ? '...' : latencyText(probe.last.latencyMs)).padStart(6)}`};
}

/** For an action under way: the same in a sentence, with the reason. */
export function probeRows(probe: ProbeState, now: number, columns: number): readonly Row[] {
  const stalled = stalledMs(probe, now);
  if (stalled === undefined) {
    const {last} = probe;
    return last === undefined
      ? []
      : [[painted(` a commit on ${last.node} took ${latencyText(last.latencyMs)}`, 'dim')]];
  }
  const reason = probe.failure === undefined ? '' : `: ${probe.failure}`;
  return paragraph(
    `no commit got through for ${exactDuration(Math.floor(stalled / 1000))}${reason}`,
    columns - 1,
    ' ',
    2,
  ).map((text): Row => [painted(text, 'danger')]);
}

function latencyText(milliseconds: number): string {
  if (!Number.isFinite(milliseconds)) return 'ok';
  return milliseconds < 10 ? `${milliseconds.toFixed(1)} ms` : `${Math.round(milliseconds)} ms`;
}
