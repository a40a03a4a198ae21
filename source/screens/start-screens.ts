import type {Sample} from '../cluster/sample.ts';
import type {MonitorReading} from '../cluster/snapshot.ts';
import {localDay, localTimeOfDay} from '../console/local-time.ts';
import type {RunningConsole} from '../console/running-console.ts';
import type {Terminal} from '../terminal/terminal.ts';
import {actionFits} from './action-screen.ts';
import type {Appearance} from './appearance.ts';
import {bootstrapFits} from './bootstrap-screen.ts';
import {paceDrawing} from './draw-pace.ts';
import {showRows} from './finished-rows.tsx';
import {drawFrame, type Frame} from './frame.ts';
import {withRemembered} from './remembered-state.ts';

/** What the screens need of the console and of the terminal. */
type ScreensOptions = {
  console: Pick<RunningConsole, 'store' | 'logPane' | 'armWhen' | 'resize' | 'onDraw' | 'onRedraw'>;
  terminal: Pick<Terminal, 'screen' | 'style' | 'capabilities'>;
  /** What the monitor said when a console was last open: shown until it answers. */
  remembered?: Sample<MonitorReading> | undefined;
};

/** Draws the console on the terminal until `stop`. If no row has changed, nothing is written. */
export function startScreens({console, terminal, remembered}: ScreensOptions): {stop(): void} {
  const {screen} = terminal;
  const appearance: Appearance = {
    style: terminal.style,
    unicode: terminal.capabilities.unicode,
    timeOfDay: localTimeOfDay,
    day: localDay,
  };
  const draw = () => {
    const size = {columns: screen.columns, rows: screen.rows};
    const state = withRemembered(console.store.getState(), remembered);
    const frame = drawFrame(state, console.logPane(), size, appearance);
    show({lines: [...frame.header, ...frame.body, ...frame.footer], panes: frame.panes});
    holdScroll(console.store, frame);
  };
  const pace = paceDrawing(draw, () => ({busy: screen.busy, flooding: topScreen(console.store) === 'log'}));
  const resize = () => {
    console.resize(screen.columns, screen.rows);
    pace.key();
  };
  const show = showRows(screen, resize);

  console.armWhen(shown =>
    'sentences' in shown
      ? bootstrapFits(screen.columns, screen.rows, shown)
      : actionFits(screen.columns, screen.rows, shown, console.store.getState().snapshot.cluster),
  );
  resize();
  draw();
  const undraw = console.onDraw(urgency => pace[urgency]());
  const unredraw = console.onRedraw(() => screen.repaint());

  return {
    stop() {
      undraw();
      unredraw();
      pace.stop();
    },
  };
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
