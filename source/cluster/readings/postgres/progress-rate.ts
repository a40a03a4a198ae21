/** How a position in bytes has advanced since it was at `from`, and for how long it has not. */
export type ProgressRate = {from: number; position: number; bytesPerSecond: number; stillSeconds: number};

/** The rate follows a change within about this time. A replay is seen only in steps of a whole WAL file. */
const smoothingSeconds = 30;

/** The pace after another reading of the position, some seconds later. */
export function rateAfter(old: ProgressRate, position: number, seconds: number): ProgressRate {
  const bytes = Math.max(0, position - old.position);
  const overSeconds = Math.max(seconds, smoothingSeconds);
  return {
    from: old.from,
    position,
    bytesPerSecond: (old.bytesPerSecond * (overSeconds - seconds) + bytes) / overSeconds,
    stillSeconds: bytes > 0 ? 0 : old.stillSeconds + seconds,
  };
}
