/**
 * Formats an age or a length of time in whole units: `4 s`, `119 s`, `14 min`, `3 h`, `2 d`. All texts for the user are formatted with this function, so
 * that two texts about the same moment show the same number.
 */
export function duration(seconds: number): string {
  const length = Math.max(0, seconds);
  if (length < 119.5) return `${Math.round(length)} s`;
  if (length < 119.5 * 60) return `${Math.round(length / 60)} min`;
  if (length < 47.5 * 3600) return `${Math.round(length / 3600)} h`;
  return `${Math.round(length / 86_400)} d`;
}

/** A short time that pgaf measured or set itself, to the tenth of a second: `0.3 s`, `2.4 s`, `10 s`. */
export function exactDuration(seconds: number): string {
  return seconds < 9.95 ? `${Math.round(Math.max(0, seconds) * 10) / 10} s` : duration(seconds);
}

/** The time of a statement, with two digits: `0.4 ms`, `5 ms`, `230 ms`, `1.7 s`. */
export function shortTime(milliseconds: number): string {
  if (milliseconds >= 995) return exactDuration(milliseconds / 1000);
  return `${milliseconds < 0.95 ? Math.max(0.1, milliseconds).toFixed(1) : Math.round(Number(milliseconds.toPrecision(2)))} ms`;
}

/** A time that is precise to the second however long it is: `1.9 s`, `44 s`, `12 min 5 s`. */
export function preciseDuration(seconds: number): string {
  const whole = Math.round(seconds);
  const parts = [`${Math.floor(whole / 3600)} h`, `${Math.floor(whole / 60) % 60} min`, `${whole % 60} s`];
  return whole < 120 ? exactDuration(seconds) : parts.filter(part => !part.startsWith('0')).join(' ');
}
