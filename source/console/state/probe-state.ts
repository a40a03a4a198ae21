import type {ProbeFailure} from '../../cluster/application/attempts.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {ProbeAnswer, ProbeOptions} from '../../postgres/write-probe.ts';

/** Begins to commit in a container; see write-probe.ts. */
export type OpenProbe = (options: ProbeOptions, listener: (answer: ProbeAnswer) => void) => {close(): void};

/** Whether commits get through, as the console has tried it. Times are of this machine's clock. */
export type ProbeState = {
  startedAt: number;
  /** The newest commit that got through. */
  last: {at: number; latencyMs: number; node: string} | undefined;
  /** Why the newest one did not. */
  failure: string | undefined;
  /** Since when commits have failed on the node that is probed now. The verdict uses this. */
  failing?: ProbeFailure | undefined;
  /** The longest time between two commits that got through. */
  longestGapMs: number;
};

export function newProbe(startedAt: number): ProbeState {
  return {startedAt, last: undefined, failure: undefined, longestGapMs: 0};
}

/** The snapshot with what the probe knows. */
export function withProbe(snapshot: Snapshot, probe: ProbeState | undefined): Snapshot {
  return probe?.failing === undefined ? snapshot : {...snapshot, probe: probe.failing};
}

/** For how long no commit has got through; undefined: they do. */
export function stalledMs({last, startedAt}: ProbeState, now: number): number | undefined {
  const since = now - (last?.at ?? startedAt);
  return since > usualMs ? since : undefined;
}

/** The longest normal time between two commits of the probe: half a second, the commit itself, and a round trip to the host. */
const usualMs = 1500;
