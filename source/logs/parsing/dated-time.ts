import {severityWord} from '../severity.ts';

/**
 * Reads a date with a time and a zone, as PostgreSQL writes them: `2025-08-13 01:45:01.123 PDT`. The lines of a log mostly share their hour
 * and zone, so the costly part is remembered. After `read` the fields say what was found.
 */
export class DatedTime {
  /** The parsed time, in milliseconds since 1970; NaN if its zone is unknown. */
  at = Number.NaN;
  /** The index at which the text continues after the timestamp. */
  end = 0;
  /** Whether the timestamp had a zone. A timestamp without one counts as UTC. */
  hasZone: boolean = false;

  /** The last date and hour, such as `2025-08-13 01:`. `#hourMs` is that hour in milliseconds since 1970, in the zone `#zone`. */
  #hour = '';
  #hourMs = 0;
  #zone = '';

  /** Reads the timestamp that begins at `from`. Returns false if there is none. */
  read(text: string, from: number): boolean {
    return this.#readKnown(text, from) || this.#readAny(text, from);
  }

  #readKnown(text: string, from: number): boolean {
    if (this.#hour === '' || !text.startsWith(this.#hour, from) || text.charCodeAt(from + 16) !== colon) return false;
    const minutes = twoDigits(text, from + 14);
    const seconds = twoDigits(text, from + 17);
    let thousandths = 0;
    let end = from + 19;
    if (text.charCodeAt(end) === dot) {
      thousandths = digit(text, end + 1) * 100 + twoDigits(text, end + 2);
      end += 4;
    }
    // Leave anything unusual, such as microseconds or another zone, to the slower `#readAny`.
    if (!text.startsWith(this.#zone, end) || isWordCharacter(text.charCodeAt(end + this.#zone.length))) return false;
    const at = this.#hourMs + minutes * 60_000 + seconds * 1000 + thousandths;
    if (Number.isNaN(at)) return false;
    this.at = at;
    this.end = end + this.#zone.length;
    this.hasZone = true;
    return true;
  }

  #readAny(text: string, from: number): boolean {
    if (!isDigit(text.charCodeAt(from))) return false;
    dated.lastIndex = from;
    const match = dated.exec(text);
    if (match === null) return false;
    const [whole, date = '', hour = '', minute, second, fraction = '', word = ''] = match;
    const zone = severityWord(word.trim()) === undefined ? word : '';
    const offset = zone === '' ? 0 : zoneOffset(zone.trim());
    const hourMs = Date.parse(`${date}T${hour}:00:00Z`) - (offset ?? Number.NaN) * 60_000;
    const thousandths = Number(fraction.slice(0, 3).padEnd(3, '0'));
    this.at = hourMs + Number(minute) * 60_000 + Number(second) * 1000 + thousandths;
    this.end = from + whole.length - (word.length - zone.length);
    this.hasZone = zone !== '';
    if (Number.isNaN(Date.parse(`${date}T${hour}:00:00Z`))) return false;
    if (zone !== '' && offset !== undefined && text.charCodeAt(from + 10) === space) {
      this.#hour = text.slice(from, from + 14);
      this.#hourMs = hourMs;
      this.#zone = zone;
    }
    return true;
  }
}

const dated =
  /(\d{4}-\d\d-\d\d)[ T](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?( ?(?:[+-]\d\d(?::?\d\d){0,2}|Z)(?!\w)| [A-Za-z]{2,6}(?!\w))?/y;

const colon = 58;
const dot = 46;
const space = 32;

export function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

function isWordCharacter(code: number): boolean {
  return isDigit(code) || (code >= 65 && code <= 90) || (code >= 97 && code <= 122);
}

function digit(text: string, at: number): number {
  const code = text.charCodeAt(at);
  return isDigit(code) ? code - 48 : Number.NaN;
}

export function twoDigits(text: string, at: number): number {
  return digit(text, at) * 10 + digit(text, at + 1);
}

/** Minutes east of UTC for the zone abbreviations in PostgreSQL's log. An ambiguous abbreviation stands for the zone with more people. */
const offsets: Readonly<Record<string, number>> = {
  UTC: 0,
  UCT: 0,
  GMT: 0,
  UT: 0,
  Z: 0,
  ZULU: 0,
  WET: 0,
  WEST: 60,
  BST: 60,
  CET: 60,
  CEST: 120,
  MET: 60,
  MEST: 120,
  MEZ: 60,
  MESZ: 120,
  EET: 120,
  EEST: 180,
  FET: 180,
  TRT: 180,
  MSK: 180,
  MSD: 240,
  SAMT: 240,
  GST: 240,
  WAT: 60,
  CAT: 120,
  SAST: 120,
  EAT: 180,
  IDT: 180,
  AST: -240,
  ADT: -180,
  NST: -210,
  NDT: -150,
  EST: -300,
  EDT: -240,
  CST: -360,
  CDT: -300,
  MST: -420,
  MDT: -360,
  PST: -480,
  PDT: -420,
  AKST: -540,
  AKDT: -480,
  HST: -600,
  SST: -660,
  BRT: -180,
  BRST: -120,
  ART: -180,
  CLT: -240,
  CLST: -180,
  COT: -300,
  PET: -300,
  UYT: -180,
  VET: -240,
  BOT: -240,
  ECT: -300,
  IRST: 210,
  IRDT: 270,
  AFT: 270,
  PKT: 300,
  UZT: 300,
  YEKT: 300,
  IST: 330,
  NPT: 345,
  BDT: 360,
  ALMT: 360,
  OMST: 360,
  MMT: 390,
  ICT: 420,
  WIB: 420,
  KRAT: 420,
  NOVT: 420,
  HKT: 480,
  SGT: 480,
  MYT: 480,
  PHT: 480,
  PHST: 480,
  WITA: 480,
  AWST: 480,
  IRKT: 480,
  JST: 540,
  KST: 540,
  WIT: 540,
  YAKT: 540,
  ACST: 570,
  ACDT: 630,
  AEST: 600,
  AEDT: 660,
  CHST: 600,
  VLAT: 600,
  MAGT: 660,
  NZST: 720,
  NZDT: 780,
};

/** Minutes east of UTC for a zone in a log, such as `PDT`, `+02`, `-0330` or `+05:30`; undefined for an unknown zone. */
function zoneOffset(zone: string): number | undefined {
  const match = /^([+-])(\d\d):?(\d\d)?/.exec(zone);
  if (match === null) return Object.hasOwn(offsets, zone.toUpperCase()) ? offsets[zone.toUpperCase()] : undefined;
  const minutes = Number(match[2]) * 60 + Number(match[3] ?? 0);
  return match[1] === '-' ? -minutes : minutes;
}
