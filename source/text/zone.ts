/** A time zone: how many milliseconds its clocks are ahead of UTC at a moment. */
export type Zone = (at: number) => number;

export const utc: Zone = () => 0;

export const machineZone: Zone = at => -new Date(at).getTimezoneOffset() * 60_000;

const hourMs = 3_600_000;

type Meanings = Readonly<Record<string, readonly number[]>>;

/** The abbreviations of the time zone database and a few that people write, each with its hours east of UTC. The usual meaning comes first. */
const standardNames: Meanings = {
  ...{WET: [0], CET: [1], MET: [1], MEZ: [1], EET: [2], MSK: [3], WAT: [1], CAT: [2], SAST: [2], EAT: [3]},
  ...{PKT: [5], IST: [5.5, 2], WIB: [7], WITA: [8], WIT: [9], HKT: [8], SGT: [8], JST: [9], KST: [9]},
  ...{AWST: [8], ACST: [9.5], AEST: [10], CHST: [10], NZST: [12], SST: [-11], HST: [-10], AKST: [-9]},
  ...{PST: [-8, 8], MST: [-7], CST: [-6, 8, -5], EST: [-5], AST: [-4], NST: [-3.5]},
};
const summerNames: Meanings = {
  ...{WEST: [1], BST: [1], IST: [1], CEST: [2], MEST: [2], MESZ: [2], EEST: [3], IDT: [3]},
  ...{ACDT: [10.5], AEDT: [11], NZDT: [13], HDT: [-9], AKDT: [-8]},
  ...{PDT: [-7], MDT: [-6], CDT: [-5, -4], EDT: [-4], ADT: [-3], NDT: [-2.5]},
};

/** Milliseconds east of UTC. `isGuess`: the name has several meanings, and none is that of the user's own zone. */
type NamedOffset = {offset: number; isGuess: boolean};

/** What `Z`, `+02` or `CET` means after a time near `at`. Undefined for an unknown name. */
export function offsetCalled(written: string, at: number, own: Zone): NamedOffset | undefined {
  const name = written.toUpperCase();
  if (/^(?:Z|ZULU|UTC?|UCT|GMT)$/.test(name)) return {offset: 0, isGuess: false};
  const [, sign, hours, minutes = '0'] = /^(?:UTC|GMT)? ?([+-])(0?\d|1[0-4])(?::?([0-5]\d))?$/.exec(name) ?? [];
  if (sign !== undefined)
    return {offset: Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000, isGuess: false};
  const [usual, ...others] = [...(standardNames[name] ?? []), ...(summerNames[name] ?? [])];
  if (usual === undefined) return undefined;
  const isOwn =
    others.length > 0 && (isSummer(at, own) ? summerNames : standardNames)[name]?.includes(own(at) / hourMs);
  return isOwn ? {offset: own(at), isGuess: false} : {offset: usual * hourMs, isGuess: others.length > 0};
}

function isSummer(at: number, zone: Zone): boolean {
  return [-120, 120, 180].some(days => zone(at + days * 24 * hourMs) < zone(at));
}

/** The zone that somebody has written after a time near `at`: `Z`, `+02`, `CET` or `Europe/Berlin`. Undefined if it is unknown, or has two meanings. */
export function zoneCalled(written: string, at: number, own: Zone): Zone | undefined {
  if (written.includes('/')) return regionZone(written);
  const named = offsetCalled(written, at, own);
  if (named === undefined || named.isGuess) return undefined;
  // In summer, people write CET both for their own clock and for the one of the winter.
  const isOutOfSeason =
    written.toUpperCase() in standardNames && own(at) === named.offset + hourMs && isSummer(at, own);
  return isOutOfSeason ? undefined : () => named.offset;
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
