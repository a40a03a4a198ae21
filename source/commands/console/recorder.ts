import {withShortSetups} from '../../cluster/setup/recorded-setups.ts';
import type {StateChanges} from '../../console/store.ts';
import {
  encodeObservation,
  isWorthRecording,
  type Observation,
  type Recorded,
} from '../../triage/recording/recording.ts';
import {appendRecording, packLines, packLinesSoon, pruneRecordings} from '../../triage/recording/recording-files.ts';

/** Lines wait this long before they are compressed and written. Milliseconds. */
const writeMs = 60_000;
/** After a change of the verdict, the recording is written this soon, because somebody may want a report at once. */
const soonMs = 5000;

/** Records the console's snapshots in a folder, for `pgaf replay`. Returns a function that stops it. A full disk stops only the recording. */
export function recordConsole(store: StateChanges, folder: string, now: () => number, owner: number): () => void {
  let lines: string[] = [];
  /** The batches of lines that are being compressed, and are not written yet. */
  const waiting = new Set<readonly string[]>();
  let before: Observation | undefined;
  let last: Recorded | undefined;
  let writtenAt = now();
  let isBroken = false;

  const write = async () => {
    const batch = lines;
    lines = [];
    before = undefined;
    writtenAt = now();
    waiting.add(batch);
    try {
      const packed = await packLinesSoon(batch);
      if (!waiting.delete(batch)) return;
      appendRecording(folder, packed, now(), owner);
      pruneRecordings(folder, now());
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      isBroken = true;
    }
  };
  const unsubscribe = store.subscribe(({snapshot, assessment, now: at}) => {
    const {level} = assessment.verdict;
    if (isBroken || !isWorthRecording(last, {at, level})) return;
    const observation = {at, snapshot: withShortSetups(snapshot, at)};
    lines.push(encodeObservation(observation, before, level));
    before = observation;
    last = {at, level, since: last?.level === level ? last.since : at};
    if (now() - writtenAt >= (last.since > writtenAt ? soonMs : writeMs)) void write();
  });
  return () => {
    unsubscribe();
    const rest = [...waiting, lines].flat();
    waiting.clear();
    try {
      if (!isBroken && rest.length > 0) appendRecording(folder, packLines(rest), now(), owner);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
    }
  };
}
