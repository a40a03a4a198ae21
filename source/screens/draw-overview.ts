import {localDay, localTimeOfDay} from '../console/local-time.ts';
import type {Overview, OverviewState} from '../console/overview.ts';
import {createSchedule} from '../terminal/schedule.ts';
import {createStyle} from '../terminal/style.ts';
import type {Terminal} from '../terminal/terminal.ts';
import {keyBar} from '../widgets/key-bar.ts';
import type {Appearance} from './appearance.ts';
import {keyLabel} from './footer.ts';
import type {FrameSize} from './frame.ts';
import {filterRow} from './log-filter-rows.ts';
import {noticeRows} from './notice.ts';
import {clusterInRow, overviewHeader, overviewRows} from './overview-screen.ts';
import {paletteRows} from './palette-rows.ts';
import {promptRow} from './prompt-row.ts';
import {questionDialog} from './question-dialog.ts';
import {blankRow, painted, paragraph, type Row, rowText} from './row.ts';

/** At most so often, but at once after quiet. */
const intervalMs = 20;

/** Draws the list of all clusters until `stop`. */
export function drawOverview(
  overview: Pick<Overview, 'store'>,
  {screen, style, capabilities}: Pick<Terminal, 'screen' | 'style' | 'capabilities'>,
): {stop(): void} {
  const appearance = {style, unicode: capabilities.unicode, timeOfDay: localTimeOfDay, day: localDay};
  let shown = '';
  const draw = () => {
    const state = overview.store.getState();
    const size = {columns: screen.columns, rows: screen.rows};
    const rows = overviewFrame(state, size, appearance);
    const content = JSON.stringify([size, rows]);
    if (content !== shown) screen.setPane('overview', {left: 0, top: 0, ...size}, rows);
    shown = content;
    if (state.question === undefined) {
      screen.removePane('question');
      return;
    }
    const {rectangle, lines} = questionDialog(state.question, size.columns, size.rows, appearance);
    screen.setPane('question', rectangle, lines);
  };
  const schedule = createSchedule(draw, {intervalMs, rest: 3, busy: () => screen.busy});
  const unsubscribe = overview.store.subscribe(() => schedule.request());
  const onResize = () => schedule.now();
  screen.stdout.on('resize', onResize);
  draw();
  return {
    stop() {
      unsubscribe();
      schedule.stop();
      screen.stdout.off('resize', onResize);
      screen.removePane('overview');
      screen.removePane('question');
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

/** The whole window as strings; pure. */
function overviewFrame(state: OverviewState, {columns, rows}: FrameSize, appearance: Appearance): readonly string[] {
  const text = (row: Row) => rowText(row, columns, appearance);
  const notices = noticeRows(state.notice, state.quitAskedAt, columns);
  const typed = typedRow(state, columns);
  const header = overviewHeader(state, columns, appearance.timeOfDay(state.now));
  const height = Math.max(0, rows - rowsAround);
  const body = state.showsHelp ? helpRows(state, columns).slice(0, height) : overviewRows(state, columns, height);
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

function typedRow({prompt, filter}: OverviewState, columns: number): Row | undefined {
  if (prompt !== undefined) return promptRow(prompt, columns);
  return filter?.editing === true ? filterRow(filter.text, columns) : undefined;
}

function helpRows({bindings}: OverviewState, columns: number): readonly Row[] {
  const keyWidth = 24;
  return bindings.flatMap(({keys, title}) =>
    paragraph(title, columns - keyWidth - 3).map((text, index): Row => {
      const key = index === 0 ? keys.map(keyLabel).join(' ') : '';
      return [painted(`   ${key.padEnd(keyWidth)}`, 'bold'), {text}];
    }),
  );
}

function footer({prompt, question, filter, bindings}: OverviewState, columns: number, {style}: Appearance): string {
  const hint = (key: string, label: string) => ({key, label});
  const typing =
    question !== undefined
      ? [hint('enter', 'answer'), hint('esc', 'do not answer')]
      : prompt !== undefined
        ? [hint('enter', 'run'), hint('tab', 'complete'), hint('down', 'choose'), hint('esc', 'leave')]
        : filter?.editing === true
          ? [hint('enter', 'keep the filter'), hint('down up', 'select'), hint('esc', 'all clusters')]
          : undefined;
  const hints =
    typing ??
    bindings
      .filter(({short}) => short !== '')
      .map(({id, keys, short}) => ({...hint(keyLabel(keys[0] ?? ''), short), keep: id === 'help'}));
  return columns < 2 ? '' : ` ${keyBar(hints, columns - 1, style)}`;
}
