import type {SummedUp} from './failovers.ts';
import type {StoryLine, StorySource} from './story-line.ts';

/** A change of the primary summed up, with what led to it in the words of the story; null: nobody tells. */
export type Failover = SummedUp & {reason: string | null};

/** A log message from up to this long before writes ended can explain why they did. */
const beforeMs = 15_000;

/** Whoever is nearest to the cause comes first: the others only notice that a node is gone. */
const witnesses: readonly StorySource[] = ['operator', 'docker', 'PostgreSQL', 'pg_autoctl', 'monitor'];

export function reasonOf({cause, from, writesEndedAt, endedAt}: SummedUp, lines: readonly StoryLine[]): string | null {
  const isAsked = cause !== 'failover';
  const near = lines.filter(({at}) => at >= writesEndedAt - beforeMs && at <= (endedAt ?? Number.POSITIVE_INFINITY));
  for (const witness of witnesses) {
    const found = near.find(({source, about, tone, text}) => {
      if (source !== witness) return false;
      // What a person did is a reason whatever came of it. The sentence that opens the failover says nothing new.
      if (witness === 'operator') return isAsked || about === from;
      return !isAsked && about === from && tone === 'bad' && !text.startsWith('failover:');
    });
    if (found !== undefined) return found.text;
  }
  return null;
}
