import {createThrottle} from '../scheduling/throttle.ts';

/** When to draw. */
type DrawPace = {
  /** A key was pressed: before anything else is read that has come meanwhile. */
  key(): void;
  /** The monitor spoke: also before anything else is read, but at most 50 times a second. */
  soon(): void;
  /** Something was sampled: at once after quiet, else once a second; five times while log lines flood. */
  later(): void;
  stop(): void;
};

const soonMs = 20;
const laterMs = 1000;
const floodMs = 200;

/** Limits how often `draw` runs, and tells it whether the change is urgent. While the terminal is busy, only urgent changes are drawn. */
export function paceDrawing(
  draw: (urgent: boolean) => unknown,
  situation: () => {busy: boolean; flooding: boolean},
): DrawPace {
  const busy = () => situation().busy;
  const soon = createThrottle(() => draw(true), {intervalMs: soonMs, rest: 2});
  const later = createThrottle(() => draw(false), {intervalMs: laterMs, busy});
  const flood = createThrottle(() => draw(false), {intervalMs: floodMs, busy});
  let stopped = false;
  /** One drawing for all that the current work changes, such as the keys of a paste. */
  const afterWork = (run: () => void) => {
    let isAsked = false;
    return () => {
      if (isAsked) return;
      isAsked = true;
      process.nextTick(() => {
        isAsked = false;
        if (!stopped) run();
      });
    };
  };
  return {
    key: afterWork(soon.now),
    soon: afterWork(soon.request),
    later() {
      if (situation().flooding) flood.request();
      else later.request();
    },
    stop() {
      stopped = true;
      for (const schedule of [soon, later, flood]) schedule.stop();
    },
  };
}
