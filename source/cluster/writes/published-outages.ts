import {clusterClock} from '../cluster-clock.ts';
import {hungSeconds} from '../readings/containers/watcher-reading.ts';
import type {Snapshot} from '../snapshot.ts';
import {type Outage, overlaps, type PublishedOutages, shifted} from './outage.ts';

/** What the leading watcher has published, by the clock on which `now` is `at`. An isolated watcher leads too, but knows less. */
export function publishedOutagesIn(
  {snapshot, now}: {snapshot: Snapshot; now: number},
  at: number,
): PublishedOutages | undefined {
  const leads = snapshot.hosts.flatMap(({watching}) => {
    if (watching === undefined || 'error' in watching) return [];
    const {lead, ageSeconds} = watching.value;
    if (lead?.outages === undefined || ageSeconds >= hungSeconds) return [];
    const readAt = at - (clusterClock(snapshot, now) - clusterClock(snapshot, watching.at));
    return [{...lead.outages, wasAlone: lead.wasAlone, writtenAt: readAt - ageSeconds * 1000}];
  });
  const [best] = leads.toSorted((a, b) => Number(a.wasAlone) - Number(b.wasAlone) || b.writtenAt - a.writtenAt);
  if (best === undefined) return undefined;
  // The age of a status is known only to a second or two, so clocks that agree that well are not corrected.
  const shift = Math.abs(best.writtenAt - best.until) < 3000 ? 0 : best.writtenAt - best.until;
  return {from: best.from + shift, until: best.until + shift, records: best.records.map(each => shifted(each, shift))};
}

/** A watcher may need this long to notice an outage. */
const noticeMs = 10_000;

/** Replaces an observer's own records with those of the watchers. It keeps what they do not know, or not yet. */
export function withPublished(own: readonly Outage[], published: PublishedOutages | undefined): readonly Outage[] {
  if (published === undefined) return own;
  const theirs = published.records.map(record => {
    const mine = record.until === null ? own.findLast(each => overlaps(each, record)) : undefined;
    return mine === undefined ? record : {...record, until: mine.until, newPrimary: mine.newPrimary};
  });
  const isCovered = ({from, until}: Outage) =>
    from >= published.from && until !== null && until < published.until - noticeMs;
  const kept = own.filter(each => !isCovered(each) && !theirs.some(record => overlaps(each, record)));
  return [...kept, ...theirs].sort((one, other) => one.from - other.from);
}
