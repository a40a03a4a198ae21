import {assess} from '../../cluster/assess.ts';
import type {Assessment} from '../../cluster/assessment.ts';
import {latest} from '../../cluster/sample.ts';
import type {Snapshot} from '../../cluster/snapshot.ts';
import type {Observation} from '../recording/recording.ts';

/** A period in which a console could not confirm that the application can write. Times are milliseconds since 1970. */
export type WriteGap = {
  from: number;
  /** When writes worked again. null while the gap lasts. */
  until: number | null;
  /** Whether a console was open at the start and at the end of the gap. If not, the gap may be longer. */
  sawBegin: boolean;
  sawEnd: boolean;
  /** The console's explanation when it first became certain that nobody could write. null if it never became certain. */
  why: string | null;
};

/** If two observations are further apart than this, no console was open between them. */
const unwatchedMs = 30_000;
/** An open console may take up to this many milliseconds to save an observation. */
const unwrittenMs = 90_000;
/** On average, a primary failed this many milliseconds after its last answer, because pgaf polls it once a second. */
const afterAnswerMs = 500;
/** The most gaps that are kept, because a console may be open for months. */
const mostGaps = 500;

/** When writes stopped and came back, as a console saw it. The monitor notices a lost machine up to half a minute later. */
export class WriteGaps {
  #gaps: readonly WriteGap[] = [];
  #seenAt = Number.NEGATIVE_INFINITY;

  /** The times without writes, oldest first. */
  get gaps(): readonly WriteGap[] {
    return this.#gaps;
  }

  /** Takes an observation. `corrected` converts the local time `at` to the story's clock. Without an assessment, the cluster is healthy. */
  see(at: number, snapshot: Snapshot, assessment: Assessment | undefined, corrected: (at: number) => number): void {
    const seenAt = this.#seenAt;
    const wasWatched = at - seenAt <= unwatchedMs;
    this.#seenAt = at;
    const isWritable = assessment === undefined || assessment.verdict.writable === true;
    if (this.#open() !== undefined && (isWritable || at - seenAt > unwrittenMs))
      this.#change({until: corrected(wasWatched ? at : seenAt), sawEnd: wasWatched});
    if (isWritable) return;
    const {verdict, findings} = assessment;
    // Before its first bootstrap, a cluster has not failed.
    if (this.#open() === undefined && verdict.isCreated !== false) {
      const began = corrected(wasWatched ? Math.max(at - unwatchedMs, lastWriteAt(snapshot, at)) : at);
      const from = Math.max(began, this.#gaps.at(-1)?.until ?? began);
      this.#gaps = [...this.#gaps, {from, until: null, sawBegin: wasWatched, sawEnd: true, why: null}].slice(-mostGaps);
    }
    if (this.#open()?.why === null && verdict.writable === false)
      this.#change({why: findings[0]?.title ?? verdict.summary});
  }

  #open(): WriteGap | undefined {
    const last = this.#gaps.at(-1);
    return last?.until === null ? last : undefined;
  }

  #change(more: Partial<WriteGap>): void {
    this.#gaps = this.#gaps.map((gap, index) => (index === this.#gaps.length - 1 ? {...gap, ...more} : gap));
  }
}

/** When writes really ended: at the primary's last answer, or when commits began to wait. The verdict changes only some seconds later. */
function lastWriteAt({hosts}: Snapshot, at: number): number {
  const times = hosts.flatMap(({postgres}) => {
    const answer = latest(postgres);
    if (answer === undefined || answer.value.inRecovery) return [];
    const stalledMs = (answer.value.commitsStalledSeconds ?? 0) * 1000;
    return stalledMs > 0 ? answer.at - stalledMs : answer.at + afterAnswerMs;
  });
  return times.length === 0 ? at : Math.min(at, Math.max(...times));
}

/** The times without writes, according to the recordings of consoles. */
export function writeGapsOf(
  observations: readonly Observation[],
  corrected: (at: number) => number,
): readonly WriteGap[] {
  const story = new WriteGaps();
  for (const {at, snapshot, level} of observations) {
    story.see(at, snapshot, level === 'healthy' ? undefined : assess(snapshot, at), corrected);
  }
  return story.gaps;
}
