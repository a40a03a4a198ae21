import {machineZone, offsetCalled} from '../../text/zone.ts';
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
  /** The first abbreviation that had several meanings, with the offset that was assumed for it. */
  guess: {zone: string; offset: number} | undefined;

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
    const shown = Date.parse(`${date}T${hour}:00:00Z`);
    const named = offsetCalled(zone.trim() || 'UTC', shown, machineZone);
    if (named?.isGuess === true) this.guess ??= {zone: zone.trim(), offset: named.offset};
    const hourMs = shown - (named?.offset ?? Number.NaN);
    const thousandths = Number(fraction.slice(0, 3).padEnd(3, '0'));
    this.at = hourMs + Number(minute) * 60_000 + Number(second) * 1000 + thousandths;
    this.end = from + whole.length - (word.length - zone.length);
    this.hasZone = zone !== '';
    if (Number.isNaN(shown)) return false;
    if (zone !== '' && named !== undefined && text.charCodeAt(from + 10) === space) {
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
