import {cutMark, type LogComponent, type LogEntry, noLines} from '../log-entry.ts';
import {
  levelOfAutoctlError,
  levelOfAutoctlInfo,
  levelOfPlainText,
  levelOfServerLog,
  type SeverityWord,
} from '../severity.ts';
import {readAutoctlHeading} from './autoctl-line.ts';
import {DatedTime, isDigit} from './dated-time.ts';
import {cleanLine, LineUnwrapper, parseObject, withoutEnd} from './line-wrapping.ts';
import {type PostgresHeading, type PrefixLayout, readPostgresHeading} from './postgres-line.ts';
import {beginsCsvRecord, hasOpenQuote, type PostgresRecord, readCsvRecord, readJsonRecord} from './postgres-record.ts';
import {readProgramLine} from './program-line.ts';
import {UndatedTime} from './undated-time.ts';

export type EntryReaderOptions = {
  now: () => number;
  /** The component for lines that do not show which program wrote them. */
  component?: LogComponent;
  /** The day of the first timestamp without a date, as its midnight in milliseconds since 1970. The default is the latest possible day. */
  firstDay?: number | undefined;
  /** True when the log is read from the middle. Leading lines that continue an earlier entry are then left out. */
  isCut?: boolean;
};

/** When a CSV record has this many characters, its further lines are dropped. */
const longestRecord = 4 * 1024 * 1024;

/**
 * Groups the lines of one log into entries. It parses pg_autoctl, PostgreSQL's three log formats, the other programs, and the container's start scripts. An entry is
 * complete when the next one begins, so only `flush` emits the last one.
 */
export class EntryReader {
  readonly #onEntry: (entry: LogEntry) => void;
  readonly #component: LogComponent;
  readonly #isCut: boolean;
  readonly #time = new DatedTime();
  readonly #layout: PrefixLayout = {hasState: false};
  readonly #undated: UndatedTime;
  readonly #unwrapper: LineUnwrapper;
  /** The entry that further lines may belong to. */
  #entry: LogEntry | undefined;
  #lines: string[] | undefined;
  #isComplete: boolean = true;
  /** The pid of pg_autoctl, if the current entry is a PostgreSQL line that pg_autoctl quotes. */
  #quotedBy: number | undefined;
  /** The lines of a CSV record that has not ended. */
  #record: {text: string; isOpen: boolean; takenAt: number} | undefined;
  /** The `order` of the newest entry. */
  #order = 0;
  /** The level of the newest entry of each process ID, if that level is not `info`. */
  readonly #levels = new Map<number, LogEntry['level']>();

  constructor(options: EntryReaderOptions, onEntry: (entry: LogEntry) => void) {
    this.#onEntry = onEntry;
    this.#component = options.component ?? 'entrypoint';
    this.#isCut = options.isCut === true;
    this.#undated = new UndatedTime(options);
    this.#unwrapper = new LineUnwrapper(options.now);
  }

  /** The abbreviation of a zone whose meaning had to be guessed, if there was one. */
  get guessedZone(): DatedTime['guess'] {
    return this.#time.guess;
  }

  /** Takes one raw line of the log. `isPlain` means that it contains only printable ASCII. */
  line(raw: string, isPlain: boolean): void {
    const line = isPlain ? withoutEnd(raw) : cleanLine(raw);
    const first = line.charCodeAt(0);
    // A line that begins with a timestamp of PostgreSQL or pg_autoctl has no prefix from Docker, Compose or syslog to remove.
    if (isDigit(first) && line.charCodeAt(10) !== letterT) {
      this.#read(line, Number.NaN);
      return;
    }
    const {text, takenAt, origin, pid} = this.#unwrapper.unwrap(line);
    if (origin !== this.#entry?.origin) this.#begin(undefined);
    this.#read(text, takenAt);
    if (this.#entry === undefined || this.#isComplete) return;
    if (origin !== undefined) this.#entry.origin = origin;
    if (pid !== undefined) this.#entry.pid ??= pid;
  }

  /** Takes a line without control sequences, and the time at which Docker received it. */
  stamped(text: string, takenAt: number): void {
    this.#read(text, takenAt);
  }

  /** Emits the last entry, after a pause in the log. If a line of that entry arrives later, it becomes an entry of its own. */
  settle(): void {
    this.#emit();
  }

  /** Emits everything at the end of the log, even an incomplete CSV record. */
  flush(): void {
    const record = this.#record;
    this.#record = undefined;
    if (record !== undefined) this.#endRecord(record);
    this.#emit();
  }

  #read(text: string, takenAt: number): void {
    if (text === '') return;
    if (this.#record !== undefined && this.#continueRecord(text)) return;
    const first = text.charCodeAt(0);
    if (isDigit(first)) {
      if (text.charCodeAt(2) === colon && this.#autoctl(text, 0, takenAt)) return;
      if (text.charCodeAt(4) === dash && this.#dated(text, takenAt)) return;
    } else if (first === space) {
      this.#further(text, takenAt);
      return;
    } else if (first === openingBrace && this.#json(text, takenAt)) {
      return;
    } else if (first === quote && this.#csv(text, takenAt)) {
      // The line was a CSV record that a spreadsheet has saved, with quotes around every field.
      return;
    }
    const heading = readPostgresHeading(text, 0, this.#time, this.#layout);
    if (heading === undefined) this.#plain(text, takenAt);
    else this.#postgres(text, heading, takenAt);
  }

  /** Parses a line that begins with a date. It comes from PostgreSQL's plain log or csvlog, or from pg_autoctl's log file. */
  #dated(text: string, takenAt: number): boolean {
    const heading = readPostgresHeading(text, 0, this.#time, this.#layout);
    if (heading !== undefined && text.charCodeAt(this.#time.end) !== comma) {
      this.#postgres(text, heading, takenAt);
      return true;
    }
    return this.#csv(text, takenAt) || (text.charCodeAt(10) === space && this.#autoctl(text, 11, takenAt));
  }

  #csv(text: string, takenAt: number): boolean {
    if (!beginsCsvRecord(text)) return false;
    this.#record = {text: '', isOpen: false, takenAt};
    this.#addToRecord(text);
    return true;
  }

  #autoctl(text: string, from: number, takenAt: number): boolean {
    const heading = readAutoctlHeading(text, from);
    if (heading === undefined) return false;
    const {timeOfDay, pid, severity, level, start} = heading;
    const quoted = isDigit(text.charCodeAt(start))
      ? readPostgresHeading(text, start, this.#time, this.#layout)
      : undefined;
    if (quoted !== undefined && !Number.isNaN(quoted.at)) {
      // The quoted line may be much older, so the entry is ordered by the time at which pg_autoctl logged it.
      this.#postgres(text, quoted, Number.isNaN(takenAt) ? this.#undated.at(timeOfDay) : takenAt);
      this.#quotedBy = pid;
      return true;
    }
    let messageAt = start;
    while (text.charCodeAt(messageAt) === space) messageAt++;
    if (this.#quotedBy === pid && messageAt >= start + 2) {
      this.#further(text.slice(start), takenAt);
      return true;
    }
    const message = text.slice(messageAt);
    const date = from === 0 ? Number.NaN : Date.parse(`${text.slice(0, 10)}T00:00:00Z`) + timeOfDay;
    const ownTime = Number.isNaN(date) ? undefined : date;
    const at = Number.isNaN(takenAt) ? (ownTime ?? this.#undated.at(timeOfDay)) : takenAt;
    const meant =
      level === 'info' ? levelOfAutoctlInfo(message) : level === 'error' ? levelOfAutoctlError(message) : level;
    this.#begin({at, order: 0, severity, level: meant, pid, component: 'pg_autoctl', message, lines: noLines, text});
    return true;
  }

  #postgres(text: string, {at, pid, severity, meaning, start}: PostgresHeading, takenAt: number): void {
    const time = Number.isNaN(at) ? takenAt : at;
    if (Number.isNaN(takenAt) && !Number.isNaN(at)) this.#undated.learn(at);
    let messageAt = start;
    while (text.charCodeAt(messageAt) === space) messageAt++;
    // With log_error_verbosity = verbose, the SQLSTATE comes before the message.
    if (text.charCodeAt(messageAt + 5) === colon && sqlState.test(text.slice(messageAt, messageAt + 7))) messageAt += 7;
    const message = text.slice(messageAt);
    const current = this.#entry;
    if (meaning === 'part' && current?.component === 'postgres' && (pid === null || pid === current.pid)) {
      this.#add(`${severity}:  ${message}`);
      return;
    }
    if (meaning === 'part' && current === undefined && this.#isCut) return;
    const level = meaning === 'part' ? this.#levelOfPart(pid) : levelOf(meaning, message);
    if (pid !== null && meaning !== 'part') this.#noteLevel(pid, level);
    const ownTime = Number.isNaN(time) ? null : time;
    // The fields are listed one by one, because most lines end up here and spreading would take longer than parsing.
    this.#begin(
      {at: ownTime, order: 0, severity, level, pid, component: 'postgres', message, lines: noLines, text},
      takenAt,
    );
  }

  /** The level of a DETAIL or similar line that other lines separate from its entry. It gets the level of its process's last entry. */
  #levelOfPart(pid: number | null): LogEntry['level'] {
    return this.#levels.get(pid ?? Number.NaN) ?? 'info';
  }

  #noteLevel(pid: number, level: LogEntry['level']): void {
    if (level !== 'info') {
      if (this.#levels.size > 1000) this.#levels.clear();
      this.#levels.set(pid, level);
    } else if (this.#levels.size > 0) this.#levels.delete(pid);
  }

  #json(text: string, takenAt: number): boolean {
    const value = parseObject(text);
    const record = value === undefined ? undefined : readJsonRecord(value);
    if (record !== undefined) this.#fromRecord(record, takenAt);
    return record !== undefined;
  }

  /** Adds a line to the open CSV record. Returns false if the line begins a new record, which means that the open one was cut off. */
  #continueRecord(text: string): boolean {
    if (beginsCsvRecord(text)) {
      this.flush();
      return false;
    }
    this.#addToRecord(text);
    return true;
  }

  #addToRecord(line: string): void {
    const record = this.#record;
    if (record === undefined) return;
    if (record.text.length <= longestRecord) {
      record.text = record.text === '' ? line : `${record.text}\n${line}`;
      if (record.text.length > longestRecord && !line.endsWith(cutMark)) record.text += cutMark;
    }
    record.isOpen = record.isOpen !== hasOpenQuote(line);
    if (record.isOpen) return;
    this.#record = undefined;
    this.#endRecord(record);
  }

  /** Emits a CSV record. A record that was cut off is parsed as far as it goes, if it still has its severity. */
  #endRecord(record: {text: string; takenAt: number}): void {
    const read = readCsvRecord(record.text);
    if (read === undefined) this.#unread(record);
    else this.#fromRecord(read, record.takenAt);
  }

  /** Emits text that is not a valid CSV record as a plain entry. */
  #unread({text, takenAt}: {text: string; takenAt: number}): void {
    const [first = '', ...lines] = text.split('\n');
    this.#plain(first, takenAt);
    for (const line of lines) this.#add(line);
  }

  #fromRecord({timestamp, pid, severity, meaning, client, message, lines}: PostgresRecord, takenAt: number): void {
    const [first = '', ...rest] = message;
    const at = this.#time.read(timestamp, 0) ? this.#time.at : takenAt;
    const who = `[${pid ?? ''}]${client === '' ? '' : ` ${client}`}`;
    this.#begin(
      {
        at: Number.isNaN(at) ? null : at,
        order: 0,
        severity,
        pid,
        component: 'postgres',
        message: first,
        lines: [...rest, ...lines],
        level: levelOf(meaning, first),
        text: `${timestamp} ${who} ${severity}:  ${first}`,
      },
      takenAt,
    );
  }

  /** Handles a continuation line, which belongs to the entry before it. */
  #further(text: string, takenAt: number): void {
    // pg_ctl prints these words after its progress dots. They do not continue an entry.
    const isPgCtl = text === ' done' || text === ' stopped waiting';
    // The log marks a continuation line with one tab. Any indentation after that tab is part of the text.
    const line = text.startsWith(tab) ? text.slice(tab.length) : text.trimStart();
    if (this.#entry === undefined && this.#isCut) return;
    if (this.#entry !== undefined && !isPgCtl) this.#add(line);
    else if (line !== '') this.#plain(line, takenAt);
  }

  #plain(text: string, takenAt: number): void {
    // PostgreSQL's first log line may follow the progress dots of pg_ctl on the same line.
    const dots = /^waiting for server to [a-z ]+\.+(?=\d{4}-)/.exec(text);
    if (dots !== null) {
      this.#read(text.slice(dots[0].length), takenAt);
      return;
    }
    // Other programs may write their time as PostgreSQL does.
    const isDated = Number.isNaN(takenAt) && isDigit(text.charCodeAt(0)) && this.#time.read(text, 0);
    const time = isDated ? this.#time.at : takenAt;
    const at = Number.isNaN(time) ? null : time;
    const read = readProgramLine(text) ?? {severity: null, level: levelOfPlainText(text), pid: null, message: text};
    this.#begin({at, order: 0, ...read, component: this.#component, lines: noLines, text});
  }

  #add(line: string): void {
    const entry = this.#entry;
    if (entry === undefined) return;
    if (this.#isComplete) {
      // The entry was already emitted, so the late line becomes an entry of its own with the same time and level.
      this.#begin({...entry, message: line, text: line, lines: noLines}, entry.order);
      return;
    }
    this.#lines ??= [...entry.lines];
    this.#lines.push(line);
  }

  /** Emits the previous entry and begins a new one. If `takenAt` is given, the entry is merged by that time instead of its own. */
  #begin(entry: LogEntry | undefined, takenAt = Number.NaN): void {
    this.#emit();
    if (entry !== undefined) {
      this.#order = Number.isNaN(takenAt) ? (entry.at ?? this.#order) : takenAt;
      entry.order = this.#order;
    }
    this.#entry = entry;
    this.#isComplete = entry === undefined;
    this.#quotedBy = undefined;
  }

  #emit(): void {
    const entry = this.#entry;
    if (this.#isComplete || entry === undefined) return;
    if (this.#lines !== undefined) entry.lines = this.#lines;
    this.#lines = undefined;
    this.#isComplete = true;
    this.#onEntry(entry);
  }
}

function levelOf(meaning: SeverityWord, message: string): LogEntry['level'] {
  if (meaning === 'part') return 'info';
  return meaning === 'info' ? levelOfServerLog(message) : meaning;
}

const sqlState = /^(?=.*\d)[0-9A-Z]{5}: /;
const tab = ' '.repeat(8);
const space = 32;
const quote = 34;
const comma = 44;
const dash = 45;
const colon = 58;
const letterT = 84;
const openingBrace = 123;
