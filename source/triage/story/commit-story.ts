import {assess} from '../../cluster/assess.ts';
import type {Level} from '../../cluster/assessment.ts';
import {exactDuration} from '../../text/duration.ts';
import type {Observation} from '../recording/recording.ts';
import type {StoryFact, StoryLine} from './story-line.ts';

const waiting = 'commits wait: no standby acknowledges them';
const waitedFor = 'commits get through again, after ';

/** The story leaves out commits that waited for less than this. */
const briefMs = 2000;

/** Records when commits waited for a standby, as a console saw it. Neither the monitor nor the logs record that. */
export class CommitStory {
  #since: number | undefined;
  #facts: readonly StoryFact[] = [];

  /** The story lines, oldest first. The same array is returned until the lines change. */
  get facts(): readonly StoryFact[] {
    return this.#facts;
  }

  /** Takes the current verdict. `canWrite` is called only when a wait may have ended. */
  see(now: () => number, level: Level | undefined, canWrite: () => boolean): void {
    if (level === undefined || (level !== 'blocked' && this.#since === undefined)) return;
    const at = now();
    if (this.#since === undefined) {
      this.#since = at;
      this.#addLine(at, waiting, 'bad');
    } else if (level !== 'blocked' && at - this.#since < briefMs) {
      // Drop a brief wait. A standby only reconnected, or the verdict was a first guess about a primary that hangs.
      this.#facts = this.#facts.slice(0, -1);
      this.#since = undefined;
    } else if (level !== 'blocked' && canWrite()) {
      this.#addLine(at, `${waitedFor}${exactDuration((at - this.#since) / 1000)}`, 'good');
      this.#since = undefined;
    }
  }

  #addLine(at: number, text: string, tone: StoryFact['tone']): void {
    this.#facts = [...this.#facts, {at, source: 'pgaf' as const, about: null, text, tone}].slice(-mostFacts);
  }
}

/** The most story lines that are kept, because a console may be open for months. */
const mostFacts = 500;

/** When commits waited for a standby, according to a recording. All times are by the clock of the recording machine. */
export function commitStory(observations: readonly Observation[]): readonly StoryFact[] {
  const story = new CommitStory();
  for (const {at, level, snapshot} of observations) {
    story.see(
      () => at,
      level,
      () => assess(snapshot, at).verdict.writable === true,
    );
  }
  return story.facts;
}

/** The lines of a story that report that nobody could write, although the primary stayed the same. */
export function waitLines(lines: readonly StoryLine[]): readonly StoryLine[] {
  return lines.filter(({source, text}) => source === 'pgaf' && (text === waiting || text.startsWith(waitedFor)));
}
