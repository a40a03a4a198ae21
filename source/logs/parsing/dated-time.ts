import {severityWord} from '../severity.ts';
import {zoneOffset} from './zone-offset.ts';

/**
 * Reads a date with a time and a zone, as PostgreSQL writes them: `2025-08-13 01:45:01.123 PDT`. The lines of a log mostly share their hour
 * and zone, so the costly part is remembered. After `read` the fields say what was found.
 */
export class DatedTime {
  /** Milliseconds since 1970; NaN where nobody knows the zone. */
  at = Number.NaN;
  /** Where the text goes on after it. */
  end = 0;
  /** Whether a zone was there; without one the time is taken for UTC. */
  hasZone: boolean = false;

  /** `2025-08-13 01:`, and what it is in milliseconds with the zone `#zone`. */
  #hour = '';
  #hourMs = 0;
  #zone = '';

  /** False when there is none at `from`. */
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
    // Anything odd, such as microseconds or another zone, is for the careful way.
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
