import type {Robot} from '../../robot/driver/robot.ts';
import {localBytesRead} from '../process-usage.ts';
import {newestFloodLine} from '../screen-marks.ts';

/** What a terminal that stops reading does to the program, while a log flows into it. */
type StallCost = {
  /** The longest time in ms in which the program read no byte from any source. An event loop that blocks on the terminal shows here. */
  longestSilence: number;
  /** The read rate during the stall, divided by the read rate before it. */
  ingestRatio: number;
  /** Milliseconds from the end of the stall until the screen shows a line that was written at that moment. */
  catchUp: number;
};

/** Needs a console whose log pane follows a flood of `linesPerSecond`. */
export async function measureStall(robot: Robot, seconds: number, linesPerSecond: number): Promise<StallCost> {
  const before = await watchIngest(robot.pid, 3);
  const lastLine = newestFloodLine(robot.screen());
  robot.stopReading();
  const during = await watchIngest(robot.pid, seconds);
  const start = performance.now();
  robot.startReading();
  // The last second may still have been on its way through docker.
  const written = lastLine + (seconds - 1) * linesPerSecond;
  const caughtUp = await robot.waitFor(screen => newestFloodLine(screen) >= written, 10_000);
  return {
    longestSilence: during.longestSilence,
    ingestRatio: during.bytesPerSecond / before.bytesPerSecond,
    catchUp: caughtUp - start,
  };
}

async function watchIngest(pid: number, seconds: number): Promise<{longestSilence: number; bytesPerSecond: number}> {
  const start = performance.now();
  const first = localBytesRead(pid);
  let bytes = first;
  let movedAt = start;
  let longestSilence = 0;
  while (performance.now() < start + seconds * 1000) {
    await new Promise(resolve => setTimeout(resolve, 2));
    const now = performance.now();
    const current = localBytesRead(pid);
    longestSilence = Math.max(longestSilence, now - movedAt);
    if (current !== bytes) movedAt = now;
    bytes = current;
  }
  return {longestSilence, bytesPerSecond: (bytes - first) / ((performance.now() - start) / 1000)};
}
