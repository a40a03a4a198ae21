/** A time zone: how many milliseconds its clocks are ahead of UTC at a moment. */
export type Zone = (at: number) => number;

export const utc: Zone = () => 0;

export const machineZone: Zone = at => -new Date(at).getTimezoneOffset() * 60_000;

const hourMs = 3_600_000;

/** The usual abbreviations, each with its hours east of UTC. Of several meanings, the one of the user's own zone counts, and otherwise the first. */
const winterNames: Readonly<Record<string, readonly number[]>> = {
  ...{WET: [0], CET: [1], MEZ: [1], EET: [2], MSK: [3], WAT: [1], SAST: [2], EAT: [3], PKT: [5], WIB: [7]},
  ...{HKT: [8], SGT: [8], JST: [9], KST: [9], AWST: [8], ACST: [9.5], AEST: [10], NZST: [12]},
  ...{EST: [-5], CST: [-6, 8], MST: [-7], PST: [-8, 8], AKST: [-9], HST: [-10]},
};
const otherNames: Readonly<Record<string, readonly number[]>> = {
  ...{WEST: [1], BST: [1], CEST: [2], MESZ: [2], EEST: [3], ACDT: [10.5], AEDT: [11], NZDT: [13]},
  ...{EDT: [-4], CDT: [-5], MDT: [-6], PDT: [-7], AKDT: [-8]},
  // India, Ireland and Israel share this name, so it counts only on a machine with the time of India.
  IST: [Number.NaN, 5.5],
};

/** The zone that somebody has written after a time near `at`: `Z`, `+02`, `CET` or `Europe/Berlin`. Undefined if it is unknown, or has two meanings. */
export function zoneCalled(written: string, at: number, own: Zone): Zone | undefined {
  const name = written.toUpperCase();
  if (/^(?:Z|UTC?|GMT)$/.test(name)) return utc;
  const [, sign, hours, minutes = '0'] = /^(?:UTC|GMT)? ?([+-])(0?\d|1[0-4])(?::?([0-5]\d))?$/.exec(name) ?? [];
  if (sign !== undefined) return () => Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  if (name.includes('/')) return regionZone(written);
  const meanings = (winterNames[name] ?? otherNames[name] ?? []).map(each => each * hourMs);
  const offset = meanings.find(each => each === own(at)) ?? meanings[0] ?? Number.NaN;
  // In summer, people write CET both for their own clock and for the one of the winter.
  const hasItInWinter = [-120, 120, 180].some(days => own(at + days * 24 * hourMs) === offset);
  const isOutOfSeason = name in winterNames && own(at) === offset + hourMs && hasItInWinter;
  return Number.isNaN(offset) || isOutOfSeason ? undefined : () => offset;
}

function regionZone(region: string): Zone | undefined {
  const zone: Zone = at =>
    Temporal.Instant.fromEpochMilliseconds(Math.floor(at)).toZonedDateTimeISO(region).offsetNanoseconds / 1e6;
  try {
    zone(0);
    return zone;
  } catch {
    return undefined;
  }
}

/** The moments at which the clocks of a zone show a time, which is given as if it were UTC. A change of the clocks makes that none, or two. */
export function momentsShowing(shown: number, zone: Zone): readonly number[] {
  const offsets = new Set([zone(shown - 24 * hourMs), zone(shown + 24 * hourMs)]);
  return [...offsets].map(offset => shown - offset).filter(at => at + zone(at) === shown);
}
