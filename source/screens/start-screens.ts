import type {StoreApi} from 'zustand';
import {createStore} from 'zustand/vanilla';
import type {Sample} from '../cluster/sample.ts';
import type {MonitorReading} from '../cluster/snapshot.ts';
import {localDay, localTimeOfDay} from '../console/local-time.ts';
import type {RunningConsole} from '../console/running-console.ts';
import type {Terminal} from '../terminal/terminal.ts';
import {actionFits} from './action-screen.ts';
import type {Appearance} from './appearance.ts';
import {bootstrapFits} from './bootstrap-screen.ts';
import {paceDrawing} from './draw-pace.ts';
import {drawFrame, type Frame, type FrameSize, type Pane} from './frame.ts';
import type {Drawn} from './ink-window.tsx';
import {withRemembered} from './remembered-state.ts';

/** What the screens need of the console and of the terminal. */
type ScreensOptions = {
  console: Pick<RunningConsole, 'store' | 'logPane' | 'armWhen' | 'resize' | 'onDraw' | 'onRedraw'>;
  terminal: Pick<Terminal, 'screen' | 'style' | 'capabilities'>;
  /** What the monitor said when a console was last open: shown until it answers. */
  remembered?: Sample<MonitorReading> | undefined;
};

/**
 * Draws the console on the terminal until `stop`. Rows are made from the store only when the screen has to change. They are painted
 * directly and at once; Ink lays them out only below a dialog. If no row has changed, nothing is written.
 */
export function startScreens({console, terminal, remembered}: ScreensOptions): {stop(): void} {
  const {screen} = terminal;
  const appearance: Appearance = {
    style: terminal.style,
    unicode: terminal.capabilities.unicode,
    timeOfDay: localTimeOfDay,
    day: localDay,
  };
  const drawn = createStore<Drawn>(() => ({
    columns: screen.columns,
    rows: screen.rows,
    header: [],
    body: [],
    footer: [],
  }));
  const panes = new Map<string, string>();

  const refresh = refreshPane(screen);

  const draw = () => {
    const size = {columns: screen.columns, rows: screen.rows};
    const state = withRemembered(console.store.getState(), remembered);
    const frame = drawFrame(state, console.logPane(), size, appearance);
    const hasDialog = frame.panes.some(({id}) => id !== 'log');
    if (hasDialog) {
      showRows(drawn, frame, size);
      refresh.hide();
    } else if (refresh.show(frame, size)) {
      // showPanes puts them back on top.
      for (const id of panes.keys()) screen.removePane(id);
      panes.clear();
    }
    showPanes(screen, panes, frame);
    // Ink draws its rows later: without them, the frame would be half old.
    if (!hasDialog) screen.flush();
    holdScroll(console.store, frame);
  };
  const pace = paceDrawing(draw, () => ({busy: screen.busy, flooding: topScreen(console.store) === 'log'}));
  const resize = () => {
    console.resize(screen.columns, screen.rows);
    pace.soon();
  };

  console.armWhen(shown =>
    'sentences' in shown
      ? bootstrapFits(screen.columns, screen.rows, shown)
      : actionFits(screen.columns, screen.rows, shown, console.store.getState().snapshot.cluster),
  );
  const window = openLater(drawn, screen);
  resize();
  draw();
  screen.stdout.on('resize', resize);
  const undraw = console.onDraw(urgency => {
    if (urgency === 'key') window.postpone();
    pace[urgency]();
  });
  const unredraw = console.onRedraw(() => screen.repaint());

  return {
    stop() {
      undraw();
      unredraw();
      screen.stdout.off('resize', resize);
      pace.stop();
      window.close();
      for (const id of panes.keys()) screen.removePane(id);
      refresh.hide();
    },
  };
}

/** Rows that fill the window, over Ink's: they are on the terminal in less than the time that Ink takes to lay them out. */
function refreshPane(screen: Terminal['screen']): {
  /** Returns true if the rows were hidden before: now they cover all panes. */
  show(frame: Frame, size: FrameSize): boolean;
  hide(): void;
} {
  let shown = false;
  return {
    show({header, body, footer}, {columns, rows}) {
      const isNew = !shown;
      shown = true;
      screen.setPane('refresh', {left: 0, top: 0, columns, rows}, [...header, ...body, ...footer]);
      return isNew;
    },
    hide() {
      if (shown) screen.removePane('refresh');
      shown = false;
    },
  };
}

/**
 * Ink's start takes longer than the first frame or a key may wait. So it starts after a second without keys: until it is there, the same rows are
 * painted directly.
 */
function openLater(drawn: StoreApi<Drawn>, screen: Terminal['screen']): {postpone(): void; close(): void} {
  let close = () => {};
  let closed = false;
  const paint = ({columns, rows, header, body, footer}: Drawn) =>
    screen.setPane('window', {left: 0, top: 0, columns, rows}, [...header, ...body, ...footer]);
  // The first pane lies below all others, as Ink's frame does.
  paint(drawn.getState());
  const unpaint = drawn.subscribe(paint);
  const open = async () => {
    timer = undefined;
    const {openWindow} = await import('./ink-window.tsx');
    if (closed) return;
    close = openWindow(drawn, screen.stdout).close;
    unpaint();
    screen.removePane('window');
  };
  let timer: NodeJS.Timeout | undefined = setTimeout(() => void open(), inkAfterMs);
  return {
    postpone: () => timer?.refresh(),
    close() {
      closed = true;
      clearTimeout(timer);
      unpaint();
      screen.removePane('window');
      close();
    },
  };
}

/** By then the table is there on most networks. */
const inkAfterMs = 1000;

function showRows(drawn: StoreApi<Drawn>, frame: Frame, size: FrameSize): void {
  const before = drawn.getState();
  const after = {
    ...size,
    header: kept(before.header, frame.header),
    body: kept(before.body, frame.body),
    footer: kept(before.footer, frame.footer),
  };
  const same =
    before.columns === after.columns &&
    before.rows === after.rows &&
    before.header === after.header &&
    before.body === after.body &&
    before.footer === after.footer;
  if (!same) drawn.setState(after);
}

function kept(before: readonly string[], after: readonly string[]): readonly string[] {
  return before.length === after.length && before.every((row, index) => row === after[index]) ? before : after;
}

/** Paints the panes that changed; those that lie above the log are always made anew when it comes. */
function showPanes(screen: Terminal['screen'], shown: Map<string, string>, frame: Frame): void {
  for (const id of shown.keys()) {
    if (frame.panes.some(pane => pane.id === id)) continue;
    shown.delete(id);
    screen.removePane(id);
  }
  for (const {id, rectangle, lines} of frame.panes) {
    const content = JSON.stringify([rectangle, lines]);
    if (shown.get(id) === content) continue;
    if (!shown.has(id)) {
      for (const above of panesAbove(id)) {
        if (!shown.delete(above)) continue;
        screen.removePane(above);
      }
    }
    shown.set(id, content);
    screen.setPane(id, rectangle, lines);
  }
}

function panesAbove(id: Pane['id']): readonly Pane['id'][] {
  return id === 'log' ? ['palette', 'question'] : id === 'palette' ? ['question'] : [];
}

/** A key scrolls by so much; only what was drawn knows where the end is, and what is being read. */
function holdScroll(store: RunningConsole['store'], frame: Frame): void {
  const {screens} = store.getState();
  const top = screens.at(-1);
  if (frame.place !== undefined && (top?.name === 'events' || top?.name === 'triage')) {
    const {scroll, anchor} = frame.place;
    if (top.scroll !== scroll || top.anchor?.key !== anchor?.key || top.anchor?.offset !== anchor?.offset)
      store.setState({screens: [...screens.slice(0, -1), {...top, scroll, anchor}]});
    return;
  }
  if (frame.scrollLimit === undefined || top === undefined || !('scroll' in top) || top.scroll <= frame.scrollLimit)
    return;
  store.setState({screens: [...screens.slice(0, -1), {...top, scroll: frame.scrollLimit}]});
}

function topScreen(store: RunningConsole['store']): string | undefined {
  return store.getState().screens.at(-1)?.name;
}
