import {fittingLines} from '../filters/line-filter.ts';
import {dayAndTime} from '../local-time.ts';
import type {Screen} from '../screen.ts';
import {itemsBelow} from '../state/reading-position.ts';
import type {ConsoleState} from '../store.ts';
import {storyItems} from './story-items.ts';

/** What a person goes through on the screen with the events: the story, or the monitor's events one by one. Newest last. */
export function listedEvents(
  {snapshot, past}: Pick<ConsoleState, 'snapshot' | 'past'>,
  {filter, isSingle}: Pick<Screen & {name: 'events'}, 'filter' | 'isSingle'>,
): readonly {key: string; at: number}[] {
  if (isSingle !== true) return storyItems(past.story, filter);
  return fittingLines(snapshot.events, filter, ({at, nodeName, reportedState, assignedState, description}) =>
    [dayAndTime(at), nodeName, reportedState, assignedState, description].join('  '),
  ).map(({id, at}) => ({key: String(id), at}));
}

/** The moment on the screen with the events from which `enter` leads to the logs: that of the marked one, or of the newest. */
export function markedMoment(state: Pick<ConsoleState, 'snapshot' | 'past' | 'screens'>): number | undefined {
  const screen = state.screens.at(-1);
  if (screen?.name !== 'events') return undefined;
  const listed = listedEvents(state, screen);
  const below = itemsBelow(
    listed.map(({key}) => key),
    screen,
  );
  const at = listed.slice(0, listed.length - below).findLast(each => Number.isFinite(each.at))?.at;
  return at ?? state.snapshot.events.at(-1)?.at;
}

/** How far back the last thing is that happened until a moment. */
export function scrollTo(moment: number, state: Pick<ConsoleState, 'snapshot' | 'past'>): number {
  const listed = listedEvents(state, {});
  // What is noticed at once happened a little before.
  const index = listed.findLastIndex(({at}) => at <= moment + 1000);
  return index < 0 ? 0 : listed.length - 1 - index;
}
