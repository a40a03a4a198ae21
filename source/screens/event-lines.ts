import type {ClusterEvent} from '../cluster/snapshot.ts';
import {memoize, memoizeLast} from '../scheduling/memoize.ts';
import {displayWidth} from '../terminal/width.ts';
import {safeLine} from '../text/safe-line.ts';
import type {Appearance} from './appearance.ts';
import {fittingStates, isMoving, statesText, widestStates} from './node-states.ts';
import {cell, painted, type Row} from './row.ts';

/** A change that is older is history, and stays calm. */
const recentMs = 60_000;

/** An event of the last 24 hours is shown with its time, an older one with its date. */
const dayMs = 86_400_000;

/**
 * The monitor's events, oldest first, one row each: when, which node, its states, why. An event that is older than a day has its date in place
 * of the time, or with `isDated`, which all events then have, beside it.
 */
export const eventRows = memoizeLast(
  (events, {now, isDated}, columns, appearance) => [
    ...events,
    ...[recentMs, dayMs].map(age => events.filter(({at}) => now - at < age).length),
    ...[isDated, columns, appearance],
  ],
  layOutEvents,
);

function layOutEvents(
  events: readonly ClusterEvent[],
  {now, isDated = false}: {now: number; isDated?: boolean},
  columns: number,
  appearance: Appearance,
): readonly Row[] {
  const nodeWidth = Math.min(16, Math.max(8, ...events.map(event => displayWidth(safeLine(event.nodeName)))));
  const stateWidth = columns >= 110 ? widestStates : 30;
  const timeOf = (at: number) => {
    if (isDated) return `${appearance.day(at)} ${appearance.timeOfDay(at)}`;
    return now - at < dayMs ? appearance.timeOfDay(at) : cell(appearance.day(at), 8);
  };
  return events.map((event): Row => {
    const states = fittingStates(event, stateWidth);
    return [
      painted(` ${timeOf(event.at)}  `, 'dim'),
      {text: `${cell(event.nodeName, nodeWidth)}  `},
      painted(
        cell(states, stateWidth),
        ...(isMoving(event) && now - event.at < recentMs ? (['warning'] as const) : []),
      ),
      ...(columns >= 70 ? [painted(`  ${reasonOf(event)}`, 'dim')] : []),
    ];
  });
}

/** What a search in the events looks at: all that a wide window shows of one. */
export function eventText(event: ClusterEvent, {day, timeOfDay}: Appearance): string {
  const when = `${day(event.at)} ${timeOfDay(event.at)}`;
  return safeLine([when, event.nodeName, statesText(event), reasonOf(event)].join('  '));
}

/** The monitor's sentences repeat node, address and states, which stand beside them; what says why is what remains. */
const reasonOf = memoize((event: ClusterEvent): string =>
  event.description
    .replace(/^New state is reported by node \d+ "[^"]*" \([^)]*\)[^:]*: .*$/, '')
    .replace(/^Setting goal state of node \d+ "[^"]*" \([^)]*\).*? to "?\w+"?[ .]*/, '')
    .replace(/^and node \d+ "[^"]*" \([^)]*\) to "?\w+"? /, '')
    .replace(/^(?:Node )?node \d+ "[^"]*" \([^)]*\) is (marked as \w+) by the monitor/i, '$1')
    .replace(/node \d+ "([^"]*)" \([^)]*\)/g, '$1')
    .replace(/\.$/, ''),
);
