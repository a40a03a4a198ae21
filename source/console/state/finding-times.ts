import type {Finding} from '../../cluster/assessment.ts';
import {clusterClock} from '../../cluster/cluster-clock.ts';
import type {Story} from '../../triage/story/story.ts';
import type {ConsoleState} from '../store.ts';

type Seen = Pick<ConsoleState, 'assessment' | 'snapshot' | 'now'>;

/** A finding that appears this soon after the console opened probably began before that. */
const openingMs = 15_000;

/** When each finding that shows was first seen, by the cluster's clock: the logs around that moment say why. */
export class FindingTimes {
  #times: ReadonlyMap<string, number> = new Map();
  #last: ConsoleState['assessment'] | undefined;
  #openedAt: number | undefined;

  see({assessment, snapshot, now}: Seen): void {
    if (assessment === this.#last) return;
    this.#last = assessment;
    const at = clusterClock(snapshot, now);
    this.#openedAt ??= at;
    this.#times = new Map(
      assessment.findings.map(({code, node}) => {
        const key = `${code} ${node ?? ''}`;
        return [key, this.#times.get(key) ?? at];
      }),
    );
  }

  /** Undefined: no such finding shows. */
  of(code: string): {at: number; node: string | null} | undefined {
    const finding = this.#last?.findings.find(each => each.code.toUpperCase() === code.toUpperCase());
    const at = finding && this.#times.get(`${finding.code} ${finding.node ?? ''}`);
    return finding && at !== undefined ? {at, node: finding.node} : undefined;
  }

  /** When it began: of what held before the console was opened, the story tells. */
  beganAt({code, node}: Finding, {lines}: Story, now: number): number {
    const seenAt = this.#times.get(`${code} ${node ?? ''}`) ?? now;
    if (seenAt - (this.#openedAt ?? seenAt) > openingMs) return seenAt;
    const told = lines.findLast(
      ({tone, about, at}) => tone === 'bad' && at <= seenAt && (node === null || about === node),
    );
    return told?.at ?? seenAt;
  }
}
