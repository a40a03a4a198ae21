import type {LogEntry} from '../log-entry.ts';
import {stateChange} from '../short-message.ts';
import {statesOfEvent} from '../sources/monitor-entry.ts';

/** The sequence numbers of a log line and of the monitor's event that it repeats. */
type Copy = {copy: number; original: number};

type Event = {order: number; sequence: number; message: string; states: string; copiedBy: Set<string>};

/** A log line that may repeat a monitor event. `writer` identifies the log and the program. Each writer repeats an event at most once. */
type Line = {order: number; sequence: number; message: string; writer: string};

/** How far apart an event and its copy can be. An event has the start time of its transaction, which may have waited for a lock. */
const mostApartMs = 5000;
/** How many events are remembered. A busy host may send its old lines only after all events have arrived. */
const mostEvents = 5000;
const mostAlike = 50;
const mostLines = 500;

/**
 * Finds the log lines that repeat the monitor's events. In the monitor's log, PostgreSQL writes each event once, and pg_autoctl writes it as a
 * sentence and as a state change. Each node's pg_autoctl logs the state change too. Further repetitions do not count as copies.
 */
export class EventCopies {
  /** The events, indexed by the text that a copy would have. Most lines of a busy log then need only one failed lookup. */
  readonly #events = new Map<string, Event[]>();
  /** The log lines that may repeat a monitor event which has not arrived yet. */
  #lines: Line[] = [];

  /** Records an event, and returns the earlier lines that repeat it. */
  event(entry: LogEntry, sequence: number): readonly Copy[] {
    const event: Event = {
      order: entry.order,
      sequence,
      message: entry.message,
      states: statesOfEvent(entry),
      copiedBy: new Set(),
    };
    for (const text of new Set([event.message, event.states])) this.#remember(text, event);
    const found = this.#lines.filter(line => {
      const isCopy = isSame(event, line);
      if (isCopy) event.copiedBy.add(line.writer);
      return isCopy;
    });
    if (found.length > 0) this.#lines = this.#lines.filter(line => !found.includes(line));
    return found.map(line => ({copy: line.sequence, original: sequence}));
  }

  /** Records a line from the log with the number `log`, and returns the event that the line repeats, if any. */
  line({order, message, component}: LogEntry, sequence: number, log: number): Copy | undefined {
    const states = stateChange(message);
    const writer = `${log} ${component}${states === undefined ? '' : ' states'}`;
    const line: Line = {order, sequence, message: states ?? message, writer};
    let original: Event | undefined;
    for (const event of this.#events.get(line.message) ?? [])
      if (isSame(event, line) && (original === undefined || apart(event, line) < apart(original, line)))
        original = event;
    original?.copiedBy.add(writer);
    if (original !== undefined) return {copy: sequence, original: original.sequence};
    this.#lines.push(line);
    if (this.#lines.length > 2 * mostLines) this.#lines = this.#lines.slice(-mostLines);
    return undefined;
  }

  #remember(text: string, event: Event): void {
    const before = this.#events.get(text) ?? [];
    // Delete and set again, so that the map stays ordered from oldest to newest.
    this.#events.delete(text);
    this.#events.set(text, [...before.slice(-mostAlike), event]);
    const [oldest] = this.#events.keys();
    if (this.#events.size > mostEvents && oldest !== undefined) this.#events.delete(oldest);
  }
}

function isSame(event: Event, line: Line): boolean {
  return (
    apart(event, line) <= mostApartMs &&
    line.message === (line.writer.endsWith(' states') ? event.states : event.message) &&
    !event.copiedBy.has(line.writer)
  );
}

function apart(one: {order: number}, other: {order: number}): number {
  return Math.abs(one.order - other.order);
}
