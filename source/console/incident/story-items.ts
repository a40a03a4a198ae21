import type {Failover} from '../../triage/story/failover-reason.ts';
import type {Story} from '../../triage/story/story.ts';
import type {StoryLine} from '../../triage/story/story-line.ts';
import {failoverLines} from '../../triage/triage-text.ts';
import {fittingLines, type TypedFilter} from '../filters/line-filter.ts';
import {dayAndTime} from '../local-time.ts';

/** One item of the story (the cluster's event history): a sentence, or a failover summary. Its key stays the same when other items are added. */
export type StoryItem = {key: string; at: number} & (
  | {kind: 'line'; line: StoryLine}
  | {kind: 'failover'; failover: Failover}
);

const known = new WeakMap<Story, readonly StoryItem[]>();

/** The items of the story, oldest first. A failover is placed at its end; a failover in progress comes last. */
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
  // The sort is stable, so a sentence comes before a failover summary with the same time.
  return [...sentences, ...sums].sort((one, other) => (one.at === other.at ? 0 : one.at - other.at));
}

/** The text of a story item that the filter searches. */
function wordsOf(item: StoryItem): string {
  if (item.kind === 'failover') return failoverLines(item.failover).join(' ');
  const {at, source, about, text} = item.line;
  return [dayAndTime(at), source, about ?? '', text].join('  ');
}
