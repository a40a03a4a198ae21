const unitMs: Readonly<Record<string, number>> = {s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000};

const written = /^(?:(?:(\d{4})-)?(\d\d)-(\d\d)(?:[T ]|$))?(?:([01]?\d|2[0-4]):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?)?$/;
const writtenZone =
  /(?<=\d) ?(?:(?:Z|UTC|GMT)$|(?:UTC|GMT)?(?<!^(?:\d{4}|\d{4}-\d\d|\d\d))([+-])(\d\d?)(?::?(\d\d))?$)/i;

/**
 * Parses a time that a user has typed into milliseconds since 1970, or returns undefined. It accepts an age (`90m`, `1h30m`), a time of day
 * (`03:12`), or a date with or without a time (`2026-01-15 03:12`, `01-15 03:12:40`). Without a date or a year, it takes the latest such moment.
 *
 * A zone may follow: `Z`, `UTC`, `+02`. Without a zone, a screen uses the zone in which it shows times (`shownIn`). Elsewhere a date is in UTC, as
 * commands print it, and a time of day is in local time.
 */
export function momentOf(given: string, now: number, shownIn?: 'utc' | 'local'): number | undefined {
  const text = given.trim();
  if (/^(?:\d+(?:\.\d+)?[smhdw])+$/.test(text)) {
    const parts = [...text.matchAll(/([\d.]+)(.)/g)];
    return now - parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitMs[unit] ?? 0), 0);
  }
  const zone = writtenZone.exec(text);
  const match = written.exec(text.slice(0, zone?.index));
  if (match === null) return otherForm(text, shownIn);
  const [, year, month, day, hours, minutes = 0, seconds = 0] = match;
  if (hours === undefined && year === undefined) return undefined;
  const isLocal = zone === null && (shownIn ?? (month === undefined ? 'local' : 'utc')) === 'local';
  const [, sign = '+', zoneHours = 0, zoneMinutes = 0] = zone ?? [];
  const offsetMs = Number(`${sign}1`) * (Number(zoneHours) * 60 + Number(zoneMinutes)) * 60_000;
  const time = [Number(hours ?? 0), Number(minutes), 0, Math.round(Number(seconds) * 1000)] as const;
  const on = (...date: [year: number, month: number, day: number]) =>
    isLocal ? new Date(...date, ...time).getTime() : Date.UTC(...date, ...time) - offsetMs;
  const today = new Date(now + (isLocal ? -new Date(now).getTimezoneOffset() * 60_000 : offsetMs));
  const thisYear = today.getUTCFullYear();
  if (month === undefined) {
    const daysAgo = (days: number) => on(thisYear, today.getUTCMonth(), today.getUTCDate() - days);
    return daysAgo(0) > now ? daysAgo(1) : daysAgo(0);
  }
  const date = [Number(month) - 1, Number(day)] as const;
  const inYear = year === undefined ? thisYear - (on(thisYear, ...date) > now ? 1 : 0) : Number(year);
  return new Date(Date.UTC(inYear, ...date)).getUTCMonth() === date[0] ? on(inYear, ...date) : undefined;
}

/** A date with a time in a form that JavaScript knows: `2026-01-15 3:12 PM`, `2026-01-15 03:12 EST`. */
function otherForm(text: string, shownIn: 'utc' | 'local' | undefined): number | undefined {
  if (!/^\d{4}-\d\d-\d\d \d/.test(text)) return undefined;
  const hasZone = /[+-]\d+$|[TCZ]$/i.test(text);
  const moment = Date.parse(hasZone || shownIn === 'local' ? text : `${text} UTC`);
  return Number.isNaN(moment) ? undefined : moment;
}
