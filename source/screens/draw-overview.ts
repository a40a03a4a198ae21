import {localDay, localTimeOfDay} from '../console/local-time.ts';
import {filterInSight, type Overview, type OverviewState} from '../console/overview.ts';
import {createSchedule} from '../terminal/schedule.ts';
import {createStyle} from '../terminal/style.ts';
import type {Terminal} from '../terminal/terminal.ts';
import {type KeyHint, keyBar} from '../widgets/key-bar.ts';
import type {Appearance} from './appearance.ts';
import {showRows} from './finished-rows.tsx';
import {keyLabel} from './footer.ts';
import type {FrameSize} from './frame.ts';
import {filterRow} from './log-filter-rows.ts';
import {noticeRows} from './notice.ts';
import {overviewHelpRows} from './overview-help.ts';
import {clusterInRow, overviewHeader, overviewRows} from './overview-screen.ts';
import {paletteRows} from './palette-rows.ts';
import {promptRow} from './prompt-row.ts';
import {questionDialog} from './question-dialog.ts';
import {blankRow, type Row, rowText} from './row.ts';

/** At most so often, but at once after quiet. */
const intervalMs = 20;

/** Draws the list of all clusters until `stop`. */
export function drawOverview(
  overview: Pick<Overview, 'store'>,
  {screen, style, capabilities}: Pick<Terminal, 'screen' | 'style' | 'capabilities'>,
): {stop(): void} {
  const appearance = {style, unicode: capabilities.unicode, timeOfDay: localTimeOfDay, day: localDay};
  const draw = () => {
    const state = overview.store.getState();
    const size = {columns: screen.columns, rows: screen.rows};
    const rows = overviewFrame(state, size, appearance);
    const {question} = state;
    const dialog = question === undefined ? [] : [questionDialog(question, size.columns, size.rows, appearance)];
    show({lines: rows, panes: dialog.map(pane => ({id: 'question', ...pane}))});
  };
  const schedule = createSchedule(draw, {intervalMs, rest: 3, busy: () => screen.busy});
  const unsubscribe = overview.store.subscribe(() => schedule.request());
  const show = showRows(screen, () => schedule.request());
  draw();
  return {
    stop() {
      unsubscribe();
      schedule.stop();
    },
  };
}

/** What the window shows as plain lines, without what is typed and said at its bottom. */
export function overviewLines(
  state: OverviewState,
  {
    screen: {columns, rows},
    capabilities: {unicode},
  }: {screen: FrameSize; capabilities: Pick<Terminal['capabilities'], 'unicode'>},
): readonly string[] {
  const plain = {style: createStyle(0, false), unicode, timeOfDay: localTimeOfDay, day: localDay};
  return overviewFrame({...state, prompt: undefined, notice: undefined}, {columns, rows}, plain).map(line =>
    line.trimEnd(),
  );
}

/** The header and a blank row stand above the list, the notice and the footer below it. */
const rowsAbove = 2;
const rowsAround = 4;

/** The cluster whose line is in a row of the window. */
export function clusterAt(state: OverviewState, {columns, rows}: FrameSize, row: number): string | undefined {
  return clusterInRow(state, columns, Math.max(0, rows - rowsAround), row - rowsAbove);
}

/** How far the help can be scrolled. */
export function helpLimit({bindings, help}: OverviewState, {columns, rows}: FrameSize): number {
  return help === undefined ? 0 : overviewHelpRows(bindings, help, columns, Math.max(0, rows - rowsAround)).limit;
}

/** The whole window as strings; pure. */
function overviewFrame(state: OverviewState, {columns, rows}: FrameSize, appearance: Appearance): readonly string[] {
  const text = (row: Row) => rowText(row, columns, appearance);
  const notices = noticeRows(state.notice, state.quitAskedAt, columns);
  const typed = typedRow(state, columns);
  const header = overviewHeader(state, columns, appearance.timeOfDay(state.now));
  const height = Math.max(0, rows - rowsAround);
  const body =
    state.help === undefined
      ? overviewRows(state, columns, height)
      : overviewHelpRows(state.bindings, state.help, columns, height).rows;
  const palette =
    state.prompt !== undefined
      ? paletteRows(state.prompt, columns, height)
      : typed === undefined
        ? notices.slice(0, -1)
        : [];
  const filled = Array.from({length: height}, (_, index) => body[index] ?? blankRow);
  const covered = [...filled.slice(0, height - palette.length), ...palette];
  return [
    text(header),
    '',
    ...covered.map(text),
    text(typed ?? notices.at(-1) ?? blankRow),
    footer(state, columns, appearance),
  ].slice(0, rows);
}

function typedRow(state: OverviewState, columns: number): Row | undefined {
  if (state.prompt !== undefined) return promptRow(state.prompt, columns);
  const filter = filterInSight(state);
  return filter?.editing === true ? filterRow(filter.text, columns) : undefined;
}

function footer(state: OverviewState, columns: number, {style}: Appearance): string {
  return columns < 2 ? '' : ` ${keyBar(typingHints(state) ?? keyHints(state), columns - 1, style)}`;
}

function typingHints(state: OverviewState): readonly KeyHint[] | undefined {
  if (state.question !== undefined) return [hint('enter', 'answer'), hint('esc', 'do not answer')];
  if (state.prompt !== undefined)
    return [hint('enter', 'run'), hint('tab', 'complete'), hint('down', 'choose'), hint('esc', 'leave')];
  if (filterInSight(state)?.editing !== true) return undefined;
  const [move, all] = state.help === undefined ? ['select', 'all clusters'] : ['scroll', 'all lines'];
  return [hint('enter', 'keep the filter'), hint('down up', move), hint('esc', all)];
}

function keyHints({bindings, help}: OverviewState): readonly KeyHint[] {
  const inHelp = new Map([
    ['filter-nodes', 'filter'],
    ['back', help?.filter === undefined ? 'back' : 'all lines'],
  ]);
  return bindings.flatMap(({id, keys, short}) => {
    const label = help === undefined ? short : (inHelp.get(id) ?? '');
    return label === '' ? [] : [{...hint(keyLabel(keys[0] ?? ''), label), keep: id === 'help'}];
  });
}

function hint(key: string, label: string): KeyHint {
  return {key, label};
}
