import type {Failover} from '../../triage/story/failover-reason.ts';
import type {Story} from '../../triage/story/story.ts';
import type {StoryLine} from '../../triage/story/story-line.ts';
import {failoverLines} from '../../triage/triage-text.ts';
import {fittingLines, type TypedFilter} from '../filters/line-filter.ts';
import {dayAndTime} from '../local-time.ts';

/** One thing that a person reads of the story: a sentence, or a change of the primary summed up. Its key stays while others come in around it. */
export type StoryItem = {key: string; at: number} & (
  | {kind: 'line'; line: StoryLine}
  | {kind: 'failover'; failover: Failover}
);

const known = new WeakMap<Story, readonly StoryItem[]>();

/** Oldest first. Each failover stands where it ended; one that lasts is the newest. */
export function storyItems(story: Story, filter?: TypedFilter): readonly StoryItem[] {
  const all = known.get(story) ?? itemsOf(story);
  known.set(story, all);
  return fittingLines(all, filter, wordsOf);
}

function itemsOf({lines, failovers}: Story): readonly StoryItem[] {
  const sentences = lines.map(
    (line): StoryItem => ({kind: 'line', key: `${line.at} ${line.source} ${line.text}`, at: line.at, line}),
  );
  const sums = failovers.map(
    (failover): StoryItem => ({
      kind: 'failover',
      key: `failover ${failover.group} ${failover.writesEndedAt}`,
      at: failover.endedAt ?? Number.POSITIVE_INFINITY,
      failover,
    }),
  );
  // Of the same moment, the sentence comes first.
  return [...sentences, ...sums].sort((one, other) => (one.at === other.at ? 0 : one.at - other.at));
}

/** What a search looks at. */
function wordsOf(item: StoryItem): string {
  if (item.kind === 'failover') return failoverLines(item.failover).join(' ');
  const {at, source, about, text} = item.line;
  return [dayAndTime(at), source, about ?? '', text].join('  ');
}
