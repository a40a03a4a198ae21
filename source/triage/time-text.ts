import {exactDuration} from '../text/duration.ts';

/** Formats a time as `2026-12-20 03:12:47Z`. With the Z, it can be given to `--at` in every zone. An invalid time, which a host's clock may report, becomes `?`. */
export function dayTime(at: number): string {
  return textOf(at).replace('T', ' ');
}

/** Formats a time as `03:12:47Z`. */
export function clockTime(at: number): string {
  return textOf(at).slice(11) || '?';
}

function textOf(at: number): string {
  const time = new Date(at);
  return Number.isNaN(time.getTime()) ? '?' : time.toISOString().replace(/\.\d+/, '');
}

/** Formats a time without writes, precise to the second however long it is: `1.9 s`, `at least 44 s`, `12 min 5 s`. */
export function gapLength(seconds: number, {isLeast, isMost} = {isLeast: false, isMost: false}): string {
  const whole = Math.round(seconds);
  const parts = [`${Math.floor(whole / 3600)} h`, `${Math.floor(whole / 60) % 60} min`, `${whole % 60} s`];
  const length = whole < 120 ? exactDuration(seconds) : parts.filter(part => !part.startsWith('0')).join(' ');
  return `${isLeast ? 'at least ' : isMost ? 'at most ' : ''}${length}`;
}
