import {createSchedule} from '../terminal/schedule.ts';

/** When to draw. */
type DrawPace = {
  /** A key was pressed: before anything else is read that has come meanwhile. */
  key(): void;
  /** The monitor spoke: also before anything else is read, but at most 50 times a second. */
  soon(): void;
  /** Something was sampled: at once after quiet, else once a second; ten times while log lines flood. */
  calm(): void;
  stop(): void;
};

const soonMs = 20;
const calmMs = 1000;
const floodMs = 100;

/** Paces `draw`, and tells it what asked for it; nothing runs while nothing asks for it. While the terminal is busy what is calm waits, what is urgent is drawn and left to the screen. */
export function paceDrawing(
  draw: (urgent: boolean) => unknown,
  situation: () => {busy: boolean; flooding: boolean},
): DrawPace {
  const busy = () => situation().busy;
  // A notification is drawn, and a moment later the read that it has caused.
  const soon = createSchedule(() => draw(true), {intervalMs: soonMs, rest: 2, inPairs: true});
  const calm = createSchedule(() => draw(false), {intervalMs: calmMs, busy});
  const flood = createSchedule(() => draw(false), {intervalMs: floodMs, busy});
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
    calm() {
      if (situation().flooding) flood.request();
      else calm.request();
    },
    stop() {
      stopped = true;
      for (const schedule of [soon, calm, flood]) schedule.stop();
    },
  };
}
