import type {LogEntry} from '../log-entry.ts';
import {stateChange} from '../short-message.ts';
import {statesOfEvent} from '../sources/monitor-entry.ts';

/** Sequence numbers: of a line, and of the event that says the same. */
type Copy = {copy: number; original: number};

type Event = {order: number; sequence: number; said: string; states: string; copiedBy: Set<string>};

/** `writer`: an event has at most one line of each program in each log. */
type Line = {order: number; sequence: number; said: string; writer: string};

/** An event has the time when its transaction began, which may have waited for a lock. */
const mostApartMs = 5000;
/** A busy host may send its old lines after all events. */
const mostEvents = 5000;
const mostAlike = 50;
const mostLines = 500;

/**
 * Finds the lines that say what the monitor's events say. In the monitor's log, PostgreSQL writes each event, and pg_autoctl writes it twice, as a
 * sentence and as a change of states. pg_autoctl of each node writes the change of states too. Any other line, and one too many, is no copy.
 */
export class EventCopies {
  /** By what a line has to say, as most lines of a busy log say something else. */
  readonly #events = new Map<string, Event[]>();
  /** Lines whose event may still come. */
  #lines: Line[] = [];

  /** An event; gives the lines before it that say the same. */
  event(entry: LogEntry, sequence: number): readonly Copy[] {
    const event: Event = {
      ...{order: entry.order, sequence, said: entry.message},
      ...{states: statesOfEvent(entry), copiedBy: new Set()},
    };
    for (const said of new Set([event.said, event.states])) this.#remember(said, event);
    const found = this.#lines.filter(line => {
      const isCopy = isSame(event, line);
      if (isCopy) event.copiedBy.add(line.writer);
      return isCopy;
    });
    if (found.length > 0) this.#lines = this.#lines.filter(line => !found.includes(line));
    return found.map(line => ({copy: line.sequence, original: sequence}));
  }

  /** A line that may be a copy, and the number of its log; gives the event that says the same. */
  line({order, message, component}: LogEntry, sequence: number, log: number): Copy | undefined {
    const states = stateChange(message);
    const writer = `${log} ${component}${states === undefined ? '' : ' states'}`;
    const line: Line = {order, sequence, said: states ?? message, writer};
    let original: Event | undefined;
    for (const event of this.#events.get(line.said) ?? [])
      if (isSame(event, line) && (original === undefined || apart(event, line) < apart(original, line)))
        original = event;
    original?.copiedBy.add(writer);
    if (original !== undefined) return {copy: sequence, original: original.sequence};
    this.#lines.push(line);
    if (this.#lines.length > 2 * mostLines) this.#lines = this.#lines.slice(-mostLines);
    return undefined;
  }

  #remember(said: string, event: Event): void {
    const before = this.#events.get(said) ?? [];
    // The newest ones are the last in the map.
    this.#events.delete(said);
    this.#events.set(said, [...before.slice(-mostAlike), event]);
    const [oldest] = this.#events.keys();
    if (this.#events.size > mostEvents && oldest !== undefined) this.#events.delete(oldest);
  }
}

function isSame(event: Event, line: Line): boolean {
  return (
    apart(event, line) <= mostApartMs &&
    line.said === (line.writer.endsWith(' states') ? event.states : event.said) &&
    !event.copiedBy.has(line.writer)
  );
}

function apart(one: {order: number}, other: {order: number}): number {
  return Math.abs(one.order - other.order);
}
