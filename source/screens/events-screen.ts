import {clusterClock} from '../cluster/cluster-clock.ts';
import type {ClusterEvent} from '../cluster/snapshot.ts';
import {fittingLines} from '../console/filters/line-filter.ts';
import {isReading} from '../console/incident/past-state.ts';
import {storyItems} from '../console/incident/story-items.ts';
import {type Anchor, itemsBelow} from '../console/state/reading-position.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import type {Appearance} from './appearance.ts';
import {eventRows, eventText} from './event-lines.ts';
import {fitWords} from './fit-words.ts';
import {counted} from './measures.ts';
import {blankRow, painted, type Row, spread} from './row.ts';
import {storyRows} from './story-rows.ts';

type EventsView = Pick<ConsoleState, 'snapshot' | 'now' | 'past'>;
type EventsScreen = Screen & {name: 'events'};
type Drawn = {rows: readonly Row[]; limit: number; place: {scroll: number; anchor: Anchor | undefined}};

/** What has happened, newest last; `scroll` counts back from the newest, 0 follows. At most `height` rows. */
export function eventsRows(
  view: EventsView,
  screen: EventsScreen,
  columns: number,
  height: number,
  appearance: Appearance,
): Drawn {
  const list =
    screen.isSingle === true
      ? singleEvents(view, screen, {columns, height}, appearance)
      : story(view, screen, columns, appearance);
  const {keys, rowsOf, what, empty} = list;
  const below = itemsBelow(keys, screen);
  const place = below === 0 ? 'following' : `${below} newer below`;
  const reading = isReading(view.past) && screen.isSingle !== true ? 'reading the logs, ' : '';
  const title = spread(
    [{text: ' '}, painted('Events', 'bold'), painted(`  ${what}`, 'dim')],
    [painted(`${reading}${place} `, 'dim')],
    columns,
  );
  const room = Math.max(0, height - 2);
  const marked = keys.length - 1 - below;
  const body = keys.length === 0 ? empty : windowRows(rowsOf, keys.length, {marked, isMarked: below > 0, room});
  const key = keys[marked];
  return {
    rows: [title, blankRow, ...body].slice(0, height),
    limit: Math.max(0, keys.length - 1),
    place: {scroll: below, anchor: below === 0 || key === undefined ? undefined : {key, offset: 0, scroll: below}},
  };
}

/** The rows up to the marked item, or on the first page those after it as well. */
function windowRows(
  rowsOf: (index: number) => readonly Row[],
  count: number,
  {marked, isMarked, room}: {marked: number; isMarked: boolean; room: number},
): readonly Row[] {
  let rows: readonly Row[] = [];
  for (let index = marked; index >= 0 && rows.length < room; index -= 1) {
    const own = rowsOf(index);
    rows = [...(isMarked && index === marked ? withMark(own) : own), ...rows];
  }
  if (rows.length >= room) return rows.slice(-room);
  for (let index = marked + 1; index < count && rows.length < room; index += 1) rows = [...rows, ...rowsOf(index)];
  return rows.slice(0, room);
}

function withMark([first = [], ...others]: readonly Row[]): readonly Row[] {
  const [start, ...rest] = first;
  return start === undefined
    ? [first, ...others]
    : [[painted('>', 'bold'), {...start, text: start.text.slice(1)}, ...rest], ...others];
}

type List = {keys: readonly string[]; rowsOf(index: number): readonly Row[]; what: string; empty: readonly Row[]};

function story(
  {past, snapshot, now}: EventsView,
  {filter}: EventsScreen,
  columns: number,
  appearance: Appearance,
): List {
  const all = storyItems(past.story);
  const items = storyItems(past.story, filter);
  const today = appearance.day(clusterClock(snapshot, now));
  const isDated = all.some(({at}) => Number.isFinite(at) && appearance.day(at) !== today);
  const isFiltered = filter !== undefined && filter.text !== '';
  const single = isFiltered ? fittingEvents(snapshot.events, filter, appearance).length : 0;
  const nothing = isFiltered
    ? `nothing here fits${single === 0 ? '' : `; v shows ${counted(single, 'event')} of the monitor that ${single === 1 ? 'does' : 'do'}`}`
    : isReading(past)
      ? 'nothing yet: the logs are being read'
      : past.missing.length === 0
        ? 'nothing has happened in the last 24 hours'
        : 'nothing is known of the last 24 hours; :triage says what could not be read';
  return {
    keys: items.map(({key}) => key),
    rowsOf(index) {
      const item = items[index];
      return item === undefined ? [] : storyRows(item, {columns, isDated}, appearance);
    },
    what: isFiltered ? `${items.length} of ${all.length} ${fitWords(filter)}` : 'of the last 24 hours',
    empty: [[painted(` ${nothing}`, 'dim')]],
  };
}

/** The monitor's events one by one. */
function singleEvents(
  {snapshot, now}: EventsView,
  screen: EventsScreen,
  {columns, height}: {columns: number; height: number},
  appearance: Appearance,
): List {
  const {filter} = screen;
  const all = snapshot.events;
  const events = fittingEvents(all, filter, appearance);
  const count =
    filter === undefined || filter.text === ''
      ? `of the monitor, ${counted(all.length, 'event')}`
      : `${events.length} of ${counted(all.length, 'event')} ${fitWords(filter)}`;
  const keys = events.map(({id}) => String(id));
  // Only what can be in the window is made.
  const first = Math.max(0, events.length - itemsBelow(keys, screen) - height);
  const clock = clusterClock(snapshot, now);
  const isDated = all.some(({at}) => appearance.day(at) !== appearance.day(clock));
  const rows = eventRows(events.slice(first, first + 2 * height), {now: clock, isDated}, columns, appearance);
  return {
    keys,
    rowsOf: index => rows.slice(index - first, index - first + 1),
    what: count,
    empty: all.length === 0 ? [[painted(' no event has been read yet', 'dim')]] : [],
  };
}

function fittingEvents(
  events: readonly ClusterEvent[],
  filter: EventsScreen['filter'],
  appearance: Appearance,
): readonly ClusterEvent[] {
  return fittingLines(events, filter, event => eventText(event, appearance));
}
