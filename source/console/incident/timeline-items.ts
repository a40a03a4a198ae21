import type {EventTimeline} from '../../triage/timeline/event-timeline.ts';
import type {ExplainedFailover} from '../../triage/timeline/failover-reason.ts';
import type {TimelineEvent} from '../../triage/timeline/timeline-event.ts';
import {failoverLines} from '../../triage/triage-text.ts';
import {fittingLines, type TypedFilter} from '../filters/line-filter.ts';
import {dayAndTime} from '../local-time.ts';

/** One item of the timeline (the cluster's event history): a sentence, or a failover summary. Its key stays the same when other items are added. */
export type TimelineItem = {key: string; at: number} & (
  | {kind: 'line'; line: TimelineEvent}
  | {kind: 'failover'; failover: ExplainedFailover}
);

const known = new WeakMap<EventTimeline, readonly TimelineItem[]>();

/** The items of the timeline, oldest first. A failover is placed at its end; a failover in progress comes last. */
export function timelineItems(story: EventTimeline, filter?: TypedFilter): readonly TimelineItem[] {
  return fittingLines(known.getOrInsertComputed(story, itemsOf), filter, searchableText);
}

function itemsOf({lines, failovers}: EventTimeline): readonly TimelineItem[] {
  const sentences = lines.map(
    (line): TimelineItem => ({kind: 'line', key: `${line.at} ${line.source} ${line.text}`, at: line.at, line}),
  );
  const sums = failovers.map(
    (failover): TimelineItem => ({
      kind: 'failover',
      key: `failover ${failover.group} ${failover.from}`,
      at: failover.until ?? Number.POSITIVE_INFINITY,
      failover,
    }),
  );
  // The sort is stable, so a sentence comes before a failover summary with the same time.
  return [...sentences, ...sums].sort((one, other) => (one.at === other.at ? 0 : one.at - other.at));
}

/** The text of a timeline item that the filter searches. */
function searchableText(item: TimelineItem): string {
  if (item.kind === 'failover') return failoverLines(item.failover).join(' ');
  const {at, source, about, text} = item.line;
  return [dayAndTime(at), source, about ?? '', text].join('  ');
}
