import {clusterClock} from '../cluster/cluster-clock.ts';
import type {Anchor} from '../console/state/reading-position.ts';
import type {ConsoleState, Screen} from '../console/store.ts';
import {truncate} from '../terminal/width.ts';
import type {Rectangle} from '../widgets/dialog.ts';
import {actionRows} from './action-screen.ts';
import type {Appearance} from './appearance.ts';
import {bootstrapRows} from './bootstrap-screen.ts';
import {clusterRows} from './cluster-screen.ts';
import {eventsRows} from './events-screen.ts';
import {findingScreenRows} from './finding-screen.ts';
import {footerText} from './footer.ts';
import {headerRows, tinyRows} from './header.ts';
import {helpRows} from './help-screen.ts';
import {filterRow, typedFilterRows} from './log-filter-rows.ts';
import {type LogLines, logRows} from './log-screen.ts';
import {logTitleRows} from './log-title.ts';
import {nodeRows} from './node-screen.ts';
import {noticeRows} from './notice.ts';
import {pageRows} from './page-screen.ts';
import {paletteRows} from './palette-rows.ts';
import {promptRow} from './prompt-row.ts';
import {questionDialog} from './question-dialog.ts';
import {blankRow, type Row, rowText} from './row.ts';
import {timelineRow} from './timeline-row.ts';
import {triageRows} from './triage-screen.ts';

/** Everything one drawing shows: the rows of the window from top to bottom, and what lies over them. */
export type Frame = {
  header: readonly string[];
  body: readonly string[];
  footer: readonly string[];
  panes: readonly Pane[];
  /** How far the screen can be scrolled; undefined where that is not the screen's to say. */
  scrollLimit: number | undefined;
  /** Where the person is reading, on a screen whose content grows while it is read. */
  place?: ReadingPlace | undefined;
};

type ReadingPlace = {scroll: number; anchor: Anchor | undefined};

/** Lines painted over the window: the log, the commands above the prompt or the first rows of a notice, and the question above everything. */
export type Pane = {id: 'log' | 'palette' | 'question'; rectangle: Rectangle; lines: readonly string[]};

export type FrameSize = {columns: number; rows: number};

/** Smaller than this there is room for one answer only. */
const smallest = {columns: 40, rows: 8};
/** From this height on the header has room for every summary, and a blank row stands above the footer. */
const airyRows = 20;

/** Draws the console's state for a window of a size; pure. Never more than `rows` rows, never wider than `columns`. */
export function drawFrame(
  state: ConsoleState,
  log: LogLines | undefined,
  size: FrameSize,
  appearance: Appearance,
): Frame {
  const {columns, rows} = size;
  const question = state.question === undefined ? [] : [questionPane(state.question, size, appearance)];
  const text = (row: Row) => rowText(row, columns, appearance);
  if (columns < smallest.columns || rows < smallest.rows) {
    return {
      header: [],
      body: tinyRows(state, columns, rows).map(text),
      footer: [],
      panes: question,
      scrollLimit: undefined,
    };
  }
  // Saved logs have no cluster above them.
  const airy = rows >= airyRows;
  const header = state.screens[0]?.name === 'log' ? [] : headerRows(state, columns, appearance, airy);
  const screen: Screen = state.screens.at(-1) ?? {name: 'cluster'};
  const typed = typedRow(state, screen, columns);
  const notices = typed === undefined ? noticeRows(state.notice, state.quitAskedAt, columns) : [typed];
  const notice = notices.at(-1);
  const {timeline, now} = state;
  const above = timeline === undefined ? [] : [timelineRow(timeline, now, columns, appearance)];
  const below = notice !== undefined ? [notice] : airy && screen.name !== 'log' ? [blankRow] : [];
  const height = Math.max(0, rows - header.length - above.length - below.length - 1);
  const top = header.length + above.length;
  const body = screenBody(state, screen, log, {columns, height, top, windowRows: rows}, appearance);
  const aboveLast =
    state.prompt === undefined ? notices.slice(0, -1) : paletteRows(state.prompt, columns, rows - header.length - 4);
  return {
    header: [...header, ...above].map(text),
    body: fill(body.rows.map(text), height),
    footer: [...below.map(text), footerText(state, columns, appearance)],
    panes: [...body.panes, ...rowsAbove(aboveLast, size, appearance), ...question],
    scrollLimit: body.limit,
    place: body.place,
  };
}

/** The line that is being typed at the bottom, if one is. */
function typedRow({prompt, nodeFilter}: ConsoleState, screen: Screen, columns: number): Row | undefined {
  if (prompt !== undefined) return promptRow(prompt, columns);
  const filter = screen.name === 'cluster' ? nodeFilter : 'filter' in screen ? screen.filter : undefined;
  return filter?.editing === true ? filterRow(filter.text, columns) : undefined;
}

type Place = {columns: number; height: number; top: number; windowRows: number};
type Body = {rows: readonly Row[]; panes: readonly Pane[]; limit: number | undefined; place?: ReadingPlace};

function screenBody(
  state: ConsoleState,
  screen: Screen,
  log: LogLines | undefined,
  place: Place,
  appearance: Appearance,
): Body {
  const {columns, height} = place;
  switch (screen.name) {
    case 'cluster':
      return {rows: clusterRows(state, columns, height, appearance), panes: [], limit: undefined};
    case 'node':
      return {...nodeRows(state, screen, columns, height, appearance), panes: []};
    case 'events':
      return {...eventsRows(state, screen, columns, height, appearance), panes: []};
    case 'triage':
      return {...triageRows(state, screen, columns, height, appearance), panes: []};
    case 'finding':
      return {...findingScreenRows(state, screen, columns, height, appearance), panes: []};
    case 'help':
      return {...helpRows(state, screen, columns, height), panes: []};
    case 'page':
      return {...pageRows(screen, columns, height), panes: []};
    case 'action':
      return {rows: actionRows(state, columns, height, place.windowRows), panes: [], limit: undefined};
    case 'bootstrap':
      return {rows: bootstrapRows(state, columns, height), panes: [], limit: undefined};
    case 'log':
      return logBody(state, log, place, appearance);
  }
}

/** The log lines are painted over blank rows, between the title and the filter. */
function logBody(
  {logPane, snapshot, now}: ConsoleState,
  log: LogLines | undefined,
  {columns, height, top}: Place,
  appearance: Appearance,
): Body {
  if (logPane === undefined || log === undefined) return {rows: [], panes: [], limit: undefined};
  const filter = typedFilterRows(logPane, columns);
  const title = logTitleRows(logPane, columns);
  const paneHeight = Math.max(0, height - title.length - filter.length);
  const shown = logRows(log, {columns, height: paneHeight, now: clusterClock(snapshot, now)}, appearance);
  const lines = shown.map(row => rowText(row, columns, appearance, truncate));
  return {
    rows: [...title, ...Array.from({length: paneHeight}, () => blankRow), ...filter],
    panes: [{id: 'log', rectangle: {left: 0, top: top + title.length, columns, rows: paneHeight}, lines}],
    limit: undefined,
  };
}

/** Right above the row of the prompt or the notice, which stands above the footer: nothing else moves for them. */
function rowsAbove(above: readonly Row[], {columns, rows}: FrameSize, appearance: Appearance): readonly Pane[] {
  const lines = above.map(row => rowText(row, columns, appearance));
  if (lines.length === 0) return [];
  const rectangle = {left: 0, top: rows - 2 - lines.length, columns, rows: lines.length};
  return [{id: 'palette', rectangle, lines}];
}

function questionPane(
  question: NonNullable<ConsoleState['question']>,
  {columns, rows}: FrameSize,
  appearance: Appearance,
): Pane {
  return {id: 'question', ...questionDialog(question, columns, rows, appearance)};
}

function fill(rows: readonly string[], height: number): readonly string[] {
  return Array.from({length: height}, (_, index) => rows[index] ?? '');
}
