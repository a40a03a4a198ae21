/** A time as somebody has written it, before a clock and a zone make it a moment. `clockMs` counts from midnight. */
export type WrittenTime = {day: WrittenDay | undefined; clockMs: number; zone: string | undefined};

/** The month counts from 1, and the weekday from Sunday as 0. */
export type WrittenDay =
  {daysAgo: number} | {year: number | undefined; month: number; day: number; weekday: number | undefined};

const units: readonly (readonly [RegExp, number])[] = [
  [/^(?:s|secs?|seconds?)$/i, 1000],
  // A capital M may mean months.
  [/^(?:m|[Mm]in(?:ute)?s?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/i, 3_600_000],
  [/^(?:d|days?)$/i, 86_400_000],
  [/^(?:w|weeks?)$/i, 604_800_000],
];

/** The milliseconds of an age: `90m`, `1h30m`, `10 minutes ago`, `an hour ago`, `now`. */
export function ageIn(text: string): number | undefined {
  if (/^now$/i.test(text)) return 0;
  const amounts = text.replace(/ ago$/i, '').replace(/^an? /i, '1');
  const parts = [...amounts.matchAll(/(\d{1,9}(?:\.\d+)?) ?([a-z]+)(?:,? (?:and )?(?=\d))?/giy)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== amounts) return undefined;
  const unitMs = (unit: string) => units.find(([names]) => names.test(unit))?.[1] ?? Number.NaN;
  const age = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * unitMs(unit), 0);
  return Number.isNaN(age) ? undefined : Math.round(age);
}

const clock = /(?<![\d:.+-])(\d\d?)(?=:\d| ?[ap]\.?m\b)(?::(\d\d)(?::(\d\d)(?:[.,](\d+))?)?)?(?: ?([ap])\.?m\b\.?)?/i;
const zoneName = '(?:UTC|GMT)? ?[+-]\\d+(?::\\d\\d)?|[a-z]+(?:/[\\w+-]+)+|[a-z]{1,4}';
const zoneAtStart = new RegExp(`^ ?\\(?(${zoneName})\\)?(?=$|[ ,]|:(?!\\d\\d$))`, 'i');

/** Splits a text into its day, its time of day and its zone. Undefined if anything is left over, except the rest of a log line. */
export function writtenTimeIn(given: string): WrittenTime | undefined {
  // The name of a backup has no colons.
  const text = given.replace(/^(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\dZ)$/, '$1:$2:$3');
  const time = clock.exec(text);
  const end = time?.index ?? /^\d{4}-\d\d-\d\d/.exec(text)?.[0].length ?? text.length;
  const after = text.slice(end + (time?.[0].length ?? 0));
  const [named = '', zone] = zoneAtStart.exec(after) ?? [];
  const [before, rest] = [text.slice(0, end).replace(/(?:(?<=\d)T|,? (?:at )?|^at )$/i, ''), after.slice(named.length)];
  // A complete time needs nothing from the rest of its line, unless a zone or PM follows.
  const isLine =
    /^\d{4}-/.test(before) && time?.[3] !== undefined && zone !== undefined && !/^ ?(?:[+-]\d|[ap]m\b)/i.test(rest);
  const date = `${before}${isLine ? '' : rest}`.trim();
  const day = dayIn(date);
  const clockMs = time === null ? 0 : clockMsOf(time);
  if (clockMs === undefined || (day === undefined && (date !== '' || time === null))) return undefined;
  return time === null && day !== undefined && 'year' in day && day.year === undefined
    ? undefined
    : {day, clockMs, zone};
}

function clockMsOf([, hours, minutes = '0', seconds = '0', fraction = '', half]: RegExpExecArray): number | undefined {
  const [hour, minute, second] = [Number(hours), Number(minutes), Number(seconds)];
  if (minute > 59 || second > 59 || (half !== undefined && (hour < 1 || hour > 12))) return undefined;
  const inDay = half === undefined ? hour : (hour % 12) + (/p/i.test(half) ? 12 : 0);
  // Microseconds are cut off, so that the moment is never later than the one that was written.
  const ms = ((inDay * 60 + minute) * 60 + second) * 1000 + Number(fraction.padEnd(3, '0').slice(0, 3));
  return ms > 86_400_000 ? undefined : ms;
}

const months = 'january february march april may june july august september october november december'.split(' ');
const weekdays = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');

/** A date with slashes and the year at its end is missing here: nobody knows whether its day or its month comes first. */
const dates = [
  /^(?:(?<year>\d{4})-)?(?<month>\d\d)-(?<day>\d\d)$/,
  /^(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)$/,
  /^(?<day>\d\d?)\.(?<month>\d\d?)\.(?<year>\d{4})?$/,
  /^(?<day>\d\d?)(?:st|nd|rd|th|\.)? (?<month>[a-z]{3,})\.?(?:,? (?<year>\d{4}))?$/,
  /^(?<month>[a-z]{3,})\.? (?<day>\d\d?)(?:st|nd|rd|th)?(?:,? (?<year>\d{4}))?$/,
];

function dayIn(written: string): WrittenDay | undefined {
  const text = written.toLowerCase();
  if (text === 'today' || text === 'yesterday') return {daysAgo: text === 'today' ? 0 : 1};
  const [first = '', word = '?'] = /^([a-z]{3,}),? /.exec(text) ?? [];
  const weekday = weekdays.findIndex(name => name.startsWith(word));
  const date = weekday < 0 ? text : text.slice(first.length);
  const {year, month, day} = dates.find(pattern => pattern.test(date))?.exec(date)?.groups ?? {};
  if (month === undefined) return undefined;
  return {
    year: year === undefined ? undefined : Number(year),
    month: Number(month) || months.findIndex(name => name.startsWith(month)) + 1,
    day: Number(day),
    weekday: weekday < 0 ? undefined : weekday,
  };
}
