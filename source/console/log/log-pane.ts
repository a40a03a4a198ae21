import type {KeptEntry, LogEntry} from '../../logs/log-entry.ts';
import {LogContent} from './log-content.ts';
import {LogFilters} from './log-filters.ts';
import {LogMarks} from './log-marks.ts';
import {nearby} from './log-place.ts';
import {LogScan} from './log-scan.ts';
import {LogSearch} from './log-search.ts';
import type {LogPaneState, LogTime} from './log-state.ts';
import {LogStyle} from './log-style.ts';
import {type LogPiece, type LogSubject, LogTexts} from './log-texts.ts';

/**
 * The entries of one or several logs, and which of them show. They never pass through the store: they stay in a bounded ring, and the pane is asked
 * for the window to draw.
 */
export class LogPane {
  readonly texts: LogTexts;
  readonly search: LogSearch;
  readonly #look = new LogStyle();
  /** Called when a person wants to see what is older than everything that was read. */
  onBegin: () => void = () => undefined;
  readonly #subject: LogSubject;
  #content: LogContent;
  readonly #filters = new LogFilters();
  readonly #marks = new LogMarks();
  #connection: string | undefined = 'connecting';
  #version = 0;
  readonly #further = new LogScan();
  /** The person wants to be at the first entry that shows, of which older ones may still be found. */
  #isAtTop: boolean = false;
  /** A moment to go to as soon as the log has come to it. */
  #awaited: number | undefined;
  #isToTell: boolean = false;
  #isOrderKept: boolean = false;
  readonly #onChange: (urgent: boolean) => void;

  constructor(
    subject: LogSubject,
    onChange: (urgent: boolean) => void,
    content = new LogContent({monitor: subject.monitor}),
  ) {
    this.#subject = subject;
    this.texts = new LogTexts(subject);
    this.#onChange = onChange;
    this.#content = content;
    this.search = new LogSearch({
      content: () => this.#content,
      filters: this.#filters,
      changed: urgent => {
        if (urgent) this.#isAtTop = false;
        this.#changed(urgent);
      },
    });
  }

  /** Follows a container that was replaced by one of another name. */
  rename(container: string): void {
    this.#subject.container = container;
    this.#changed(true);
  }

  /** Up to `count` entries, oldest first, without passwords; `cursor` is the index of the one that the keys are about, when it is marked. */
  window(count: number): {
    entries: readonly KeptEntry[];
    cursor: number | undefined;
    bookmarks: ReadonlySet<number>;
  } {
    const {place, view} = this.#content;
    const {from, to} = place.window(count);
    const entries = view.window(from, to - from + 1).map(entry => this.texts.shown(entry));
    const bookmarks = entries.flatMap((_, index) =>
      this.#marks.has(view.sequenceAt(from + index) ?? -1) ? [index] : [],
    );
    return {entries, cursor: place.isFollowing ? undefined : place.cursor - from, bookmarks: new Set(bookmarks)};
  }

  /** The time of the newest entry that a log had; -Infinity without one. */
  get newest(): number {
    return this.#content.newest;
  }

  /** Memory that the entries take, roughly. */
  get bytes(): number {
    return this.#content.ring.bytes;
  }

  /** What was read until now. */
  get content(): LogContent {
    return this.#content;
  }

  /** Where in a text the search or a filter matches. */
  places(text: string): readonly (readonly [number, number])[] {
    return [...this.search.places(text), ...this.#filters.places(text)];
  }

  /** The entry that the keys are about: the marked one, or the newest. */
  current(): KeptEntry | undefined {
    const [entry] = this.#content.view.window(this.#content.place.cursor, 1);
    return entry && this.texts.shown(entry);
  }

  /** The lines that say the same as that entry, and do not show while it does. */
  copies(): readonly {log: string; entry: KeptEntry}[] {
    const {view, place, ring} = this.#content;
    const copies = ring.copies.copiesOf(view.sequenceAt(place.cursor) ?? -1).map(sequence => ring.at(sequence));
    return copies
      .filter(copy => copy !== undefined)
      .map(copy => ({log: this.texts.writerOf(copy), entry: this.texts.shown(copy)}));
  }

  /** Everything that shows now, also outside the window, or everything that was read. */
  pieces(isAll: boolean): Iterable<LogPiece> {
    return this.texts.pieces(this.#content, isAll ? undefined : this.#filters);
  }

  /** The lines that show from the nearest mark to the entry that the keys are about; undefined without a mark. */
  range(): {text: string; count: number} | undefined {
    const {view, place} = this.#content;
    const here = view.sequenceAt(place.cursor) ?? 0;
    const mark = this.#marks.nearest(here);
    return mark === undefined ? undefined : this.texts.range(this.#content, mark, here);
  }

  get names(): readonly string[] {
    return this.texts.names;
  }

  get time(): LogTime {
    return this.#look.time;
  }

  get wrap(): boolean {
    return this.#look.wrap;
  }

  get column(): number {
    return this.#look.column;
  }

  state(): LogPaneState {
    const {node, host, container, isSaved = false, sources} = this.#subject;
    const {ring, view, place, errors} = this.#content;
    const {first, end, seen, dropped, late} = ring;
    const {search, found, mistake, isTyped} = this.search.state();
    const filters = this.#filters.state();
    const repeated = this.#filters.hidden.size > 0 ? 0 : ring.copies.size;
    return {
      ...{node, host, container, isSaved, seen, dropped, late, repeated},
      ...{...filters, search, found, editingFilter: isTyped || filters.draft !== undefined},
      mistake: mistake ?? filters.mistake,
      sources: sources.map((name, index) => ({name, isShown: !this.#filters.hidden.has(index)})),
      following: place.isFollowing,
      paused: place.isPaused,
      wrap: this.#look.wrap,
      time: this.#look.time,
      errors: errors.counts,
      lines: end - first - repeated,
      matching: view.count,
      hidesAll: view.count === 0 && !view.hasOlder && !view.hasNewer && end > first,
      connection: this.#connection,
      version: this.#version,
    };
  }

  /** Entries come by the thousand: what is around them is told of once for all that come together. */
  add(entry: LogEntry, source: number, isLate: boolean): void {
    const isFirst = this.#content.ring.seen === 0;
    this.#content.add(entry, source, isLate);
    if (this.#isToTell) return;
    this.#isToTell = true;
    queueMicrotask(() => {
      this.#isToTell = false;
      this.#goToAwaited();
      this.#changed(isFirst);
    });
  }

  /** Shows what was read again, from an earlier time on: the person stays at the same entry, and the marks at theirs. */
  show(content: LogContent): void {
    const before = this.#content;
    const numberOf = (sequence: number) => {
      const entry = before.ring.at(sequence);
      return entry && content.find(entry);
    };
    const held = before.place.held === undefined ? undefined : numberOf(before.place.held);
    this.#marks.move(numberOf);
    this.#content = content;
    content.view.setFilter(this.#filters.test(), {hint: this.#filters.hint(), around: held, width: nearby});
    content.place.takeOver(before.place, held);
    before.close();
    this.search.replace();
    this.#lookFurther();
    this.#changed(true);
  }

  /** Puts entries that came late where they belong. */
  async sort(): Promise<void> {
    if (this.#isOrderKept) return;
    const before = this.#content;
    const sorted = await before.inOrder();
    if (sorted !== undefined && this.#content === before && !this.#isOrderKept) this.show(sorted);
  }

  /** Somebody goes through the entries step by step: from here on they stay where they are. */
  keepOrder(): void {
    this.#isOrderKept = true;
  }

  /** Why nothing comes, or undefined when something may. */
  setConnection(problem: string | undefined): void {
    if (problem === this.#connection) return;
    this.#connection = problem;
    this.#changed(true);
  }

  scroll(entries: number): void {
    const {place, view} = this.#content;
    const isAtBegin = entries < 0 && !view.hasOlder && place.cursor <= 0;
    this.#move(() => place.move(entries));
    if (isAtBegin) this.onBegin();
  }

  toTop(): void {
    const {place, view} = this.#content;
    const isAtBegin = !place.isFollowing && !view.hasOlder && place.cursor <= 0;
    this.#move(() => place.goTo(0));
    this.#isAtTop = true;
    if (isAtBegin) this.onBegin();
  }

  follow(): void {
    const {place, view} = this.#content;
    this.#move(() => place.follow());
    if (!view.hasNewer) return;
    view.setFilter(this.#filters.test(), {hint: this.#filters.hint(), width: nearby});
    this.#lookFurther();
  }

  togglePause(): void {
    this.#move(() => this.#content.place.togglePause());
  }

  toggleWrap(): void {
    this.#look.toggleWrap();
    this.#changed(true);
  }

  shift(columns: number): void {
    this.#look.shift(columns);
    this.#changed(true);
  }

  toggleTime(): void {
    this.#look.toggleTime();
    this.#changed(true);
  }

  /** Marks the entry that the keys are about, or takes the mark away. */
  toggleMark(): void {
    const sequence = this.#content.view.sequenceAt(this.#content.place.cursor);
    if (sequence !== undefined) this.#marks.toggle(sequence);
    this.#changed(true);
  }

  /** Goes to the next (1) or the previous (-1) mark; false when there is none. */
  toMark(step: 1 | -1): boolean {
    const {view, place} = this.#content;
    const next = this.#marks.next(view.sequenceAt(place.cursor) ?? 0, step);
    if (next !== undefined) this.#move(() => place.goTo(view.positionOf(next)));
    return next !== undefined;
  }

  /** Changes what shows; the place stays. */
  choose<T>(change: (filters: LogFilters) => T): T {
    const changed = change(this.#filters);
    const {view, place} = this.#content;
    view.setFilter(this.#filters.test(), {hint: this.#filters.hint(), around: place.held, width: nearby});
    place.keepInSight();
    this.search.count();
    this.#lookFurther();
    this.#changed(true);
    return changed;
  }

  toggleSource(source: number): void {
    if (source < this.#subject.sources.length) this.choose(filters => filters.toggleSource(source));
  }

  showNextSource(): void {
    this.choose(filters => filters.showNextSource(this.#subject.sources.length));
  }

  /** Goes to the first entry of a moment or later; false when there is none. */
  goToTime(at: number): boolean {
    const {ring, view, place} = this.#content;
    const sequence = ring.since(at);
    if (sequence >= ring.end) return false;
    const test = this.#filters.test();
    if (test !== undefined) view.setFilter(test, {hint: this.#filters.hint(), around: sequence, width: nearby});
    this.#move(() => place.goTo(Math.min(view.positionOf(sequence), view.count - 1)));
    this.#lookFurther();
    return true;
  }

  /** Goes to a moment in a log that is still being read. */
  goWhenRead(at: number): void {
    this.#awaited = at;
    this.#goToAwaited();
  }

  #goToAwaited(): void {
    if (this.#awaited !== undefined && this.#content.newest >= this.#awaited) this.goToTime(this.#awaited);
  }

  /** The log is not looked at any more. */
  close(): void {
    this.keepOrder();
    this.#further.stop();
    this.search.close();
    this.#content.close();
  }

  #move(move: () => void): void {
    this.search.stop();
    this.#isAtTop = false;
    this.#awaited = undefined;
    move();
    this.#changed(true);
  }

  #lookFurther(): void {
    const {view, place} = this.#content;
    this.#further.begin(view, () => {
      if (this.#isAtTop) place.goTo(0);
      this.#changed(false);
    });
  }

  #changed(urgent: boolean): void {
    this.#version += 1;
    this.#onChange(urgent);
  }
}
