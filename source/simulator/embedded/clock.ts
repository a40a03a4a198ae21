import type {Timer} from '../../scheduling/timer.ts';

/** The clock that advances the simulated time of a world. */
type Clock = {
  /** The speed of the simulation, in simulated seconds per real second. */
  speed(): number;
  setSpeed(speed: number): void;
  isPaused(): boolean;
  pause(): void;
  resume(): void;
  /** Advances the simulated time at once, even while the clock is paused. */
  step(milliseconds: number): void;
  close(): void;
};

/** The real time between two steps of the simulation. */
const tickMs = 25;
/** Simulated time advances in steps of at most this length, so that listeners never fall far behind. */
const pieceMs = 50;
/** The most real time that one tick may spend on the simulation. Later ticks do the remaining work. */
const busyMs = 20;
/** After a sleep or an overload, the clock catches up by at most this many simulated milliseconds, times the speed. */
const mostOwedMs = 60_000;

/** Starts the clock. It calls `advance` with the simulated milliseconds that have passed. */
export function startClock(
  advance: (milliseconds: number) => void,
  timer: Timer,
  options: {speed: number; paused: boolean},
): Clock {
  let {speed, paused} = options;
  let last = timer.now();
  let owed = 0;

  const settle = () => {
    const now = timer.now();
    if (!paused) owed = Math.min(owed + (now - last) * speed, mostOwedMs * Math.max(1, speed));
    last = now;
  };
  const pass = (milliseconds: number) => {
    for (let left = milliseconds; left > 0; left -= pieceMs) advance(Math.min(pieceMs, left));
  };
  const tick = () => {
    cancel = timer.after(tickMs, tick);
    settle();
    const begin = timer.now();
    // Advance by whole milliseconds, the resolution of simulated time.
    while (owed >= 1 && timer.now() - begin <= busyMs) {
      const piece = Math.floor(Math.min(pieceMs, owed));
      owed -= piece;
      advance(piece);
    }
  };
  let cancel = timer.after(tickMs, tick);

  return {
    speed: () => speed,
    setSpeed(next) {
      settle();
      speed = next;
    },
    isPaused: () => paused,
    pause() {
      settle();
      owed = 0;
      paused = true;
    },
    resume() {
      settle();
      paused = false;
    },
    step: pass,
    close: () => cancel(),
  };
}
