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
