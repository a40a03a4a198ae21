import {safeLine} from '../text/safe-line.ts';
import {copyRows, createGrid, type Grid, type Rectangle} from './cells.ts';
import {diffGrids} from './diff.ts';
import {inkStream} from './ink-stream.ts';
import {Layers} from './layers.ts';
import {scrollPane} from './scroll.ts';
import type {Sink} from './sink.ts';

/** A line of a pane: text with SGR sequences (from Style), or without. Cut at the pane's edge. */
type StyledLine = string;

type CursorPosition = {readonly column: number; readonly row: number};

type ScreenOptions = {
  readonly sink: Sink;
  readonly columns: number;
  readonly rows: number;
  /** Draw nothing beyond ASCII, whatever the frame says. */
  readonly ascii?: boolean;
  /** Ask for reports of the wheel and of clicks. The terminal then selects text only while shift is held. */
  readonly mouse?: boolean;
  /** Runs the drawing after the current work, once for all changes of it; setImmediate unless told otherwise. */
  readonly soon?: (run: () => void) => void;
};

/**
 * The last step to the terminal: Ink's frame below, panes painted over it, and one write with what has changed.
 * While the terminal is busy with the last frame nothing is queued: the next one shows how things are then.
 */
export class Screen {
  /** What Ink is given as its stdout: `render(app, {stdout: screen.stdout, debug: true, interactive: true, patchConsole: false, exitOnCtrlC: false})`. */
  readonly stdout: NodeJS.WriteStream;
  /** Frames that have been written, and changes that had to wait because the terminal was busy. */
  framesDrawn = 0;
  framesDropped = 0;
  readonly #sink: Sink;
  readonly #ascii: boolean;
  readonly #enterSequence: string;
  readonly #soon: (run: () => void) => void;
  readonly #resizeListeners = new Set<() => void>();
  readonly #layers: Layers;
  #columns: number;
  #rows: number;
  /** What the terminal shows; undefined when nobody knows. */
  #shown: Grid | undefined;
  #owned: boolean = false;
  #scheduled: boolean = false;
  #dirty: boolean = false;
  #cursor: CursorPosition | undefined;
  #shownCursor: CursorPosition | undefined;
  /** Clipboard and bell: goes out with the next frame. */
  #aside = '';
  #title: string | undefined;
  #shownTitle: string | undefined;

  constructor(options: ScreenOptions) {
    this.#sink = options.sink;
    this.#columns = Math.max(1, options.columns);
    this.#rows = Math.max(1, options.rows);
    this.#ascii = options.ascii === true;
    this.#enterSequence = enterSequence + (options.mouse === true ? mouseOn : '');
    this.#soon = options.soon ?? setImmediate;
    this.#layers = new Layers(this.#columns, this.#rows);
    this.stdout = inkStream({
      size: () => ({columns: this.#columns, rows: this.#rows}),
      frame: frame => this.#setFrame(frame),
      resizeListeners: this.#resizeListeners,
    });
    this.#sink.onDrain(() => {
      if (this.#dirty) this.#draw();
    });
  }

  get columns(): number {
    return this.#columns;
  }

  get rows(): number {
    return this.#rows;
  }

  /** The terminal is still taking the last frame: do not prepare another. */
  get busy(): boolean {
    return this.#sink.busy;
  }

  /** How long the terminal took for the last frame, in ms: a slow one is better served with fewer frames. */
  get drainMs(): number {
    return this.#sink.drainMs;
  }

  /** Takes the terminal: alternate screen, no cursor, no wrapping, pastes marked; draws everything. */
  enter(): void {
    if (this.#owned) return;
    this.#owned = true;
    this.repaint();
  }

  /**
   * Gives the terminal back to whoever had it before, at once. Drawing stops until `enter`. False when the terminal took
   * no notice: it is stalled or gone.
   */
  leave(): boolean {
    if (!this.#owned) return true;
    this.#owned = false;
    const restored = this.#shownTitle === undefined ? '' : restoreTitle;
    this.#shownTitle = undefined;
    return this.#sink.finish(restored + leaveSequence);
  }

  /** Draws what has changed now instead of after the current work. */
  flush(): void {
    this.#draw();
  }

  /** Draws everything anew, for when something else may have written to the terminal. */
  repaint(): void {
    this.#shown = undefined;
    this.#changed();
  }

  /** Follows the size of the window: Ink lays out again, everything is drawn anew. */
  resize(columns: number, rows: number): void {
    if (columns === this.#columns && rows === this.#rows) return;
    this.#columns = Math.max(1, columns);
    this.#rows = Math.max(1, rows);
    this.#layers.reset(this.#columns, this.#rows);
    this.repaint();
    for (const listener of [...this.#resizeListeners]) listener();
  }

  /**
   * Puts lines over Ink's frame, first line at the top of the rectangle, rows without a line blank. The same id replaces
   * what it showed before; later ids lie above earlier ones. For what moves too fast for Ink: the log pane.
   */
  setPane(id: string, rectangle: Rectangle, lines: readonly StyledLine[]): void {
    this.#layers.setPane(id, rectangle, lines);
    this.#changed();
  }

  /** Takes a pane away; what Ink has drawn there shows again. */
  removePane(id: string): void {
    if (this.#layers.removePane(id)) this.#changed();
  }

  /** Sends the terminal a sequence that changes nothing on the screen, with the next frame. */
  ask(sequence: string): void {
    this.#aside += sequence;
    this.#changed();
  }

  /** The colours have changed: who draws here makes all rows again. */
  recolour(): void {
    for (const listener of [...this.#resizeListeners]) listener();
  }

  /** Puts a text into the clipboard of the person's terminal, where it allows that (OSC 52, xterm's control sequences). */
  copy(text: string): void {
    this.ask(`\u001B]52;c;${Buffer.from(text).toString('base64')}\u0007`);
  }

  /** Rings the bell of the terminal. */
  ring(): void {
    this.#aside += '\u0007';
    this.#changed();
  }

  /** Names the window of the terminal. The title that it had before comes back with `leave`, where the terminal has kept it. */
  setTitle(title: string): void {
    this.#title = safeLine(title);
    if (this.#title !== this.#shownTitle) this.#changed();
  }

  /** Shows the terminal's cursor at a cell (from 0, 0), for typing; undefined hides it. */
  setCursor(position: CursorPosition | undefined): void {
    if (position?.column === this.#cursor?.column && position?.row === this.#cursor?.row) return;
    this.#cursor = position;
    this.#changed();
  }

  #setFrame(frame: string): void {
    this.#layers.setFrame(frame.split('\n'));
    this.#changed();
  }

  #changed(): void {
    this.#dirty = true;
    if (this.#scheduled || !this.#owned) return;
    this.#scheduled = true;
    this.#soon(() => {
      this.#scheduled = false;
      this.#draw();
    });
  }

  #draw(): void {
    if (!this.#owned || !this.#dirty) return;
    if (this.#sink.busy) {
      this.framesDropped++;
      return;
    }
    this.#dirty = false;
    if (this.#layers.grid.clusters.size > maximumClusters) this.#forgetClusters();
    const body = this.#body();
    const cursor = this.#cursorSequence(body !== '');
    const aside = this.#aside + this.#titleSequence();
    this.#aside = '';
    if (body === '' && cursor === '' && aside === '') return;
    this.framesDrawn++;
    this.#sink.write(aside + beginFrame + body + cursor + endFrame);
  }

  #titleSequence(): string {
    if (this.#title === this.#shownTitle) return '';
    const kept = this.#shownTitle === undefined ? keepTitle : '';
    this.#shownTitle = this.#title;
    return `${kept}\u001B]2;${this.#title}\u0007`;
  }

  /** What brings the terminal up to date. From here on, it counts as shown. */
  #body(): string {
    const painted = this.#layers.paint();
    const {grid} = this.#layers;
    const shown = this.#shown;
    const ascii = this.#ascii;
    if (shown === undefined) {
      this.#shownCursor = undefined;
      this.#shown = createGrid(grid.columns, grid.rows, grid.clusters);
      copyRows(grid, this.#shown);
      return this.#enterSequence + diffGrids(undefined, grid, {ascii});
    }
    const scrolled =
      painted.length < 2 ? '' : this.#layers.rectangles.map(each => scrollPane(shown, grid, each)).join('');
    // Scrolling also moves rows that were not painted.
    const rows = scrolled === '' ? painted : undefined;
    const body = scrolled + diffGrids(shown, grid, {ascii, rows});
    copyRows(grid, shown, rows);
    return body;
  }

  #cursorSequence(moved: boolean): string {
    const {column = -1, row = -1} = this.#cursor ?? {};
    if (column < 0 || row < 0 || column >= this.#columns || row >= this.#rows) {
      const hide = this.#shownCursor === undefined ? '' : hideCursor;
      this.#shownCursor = undefined;
      return hide;
    }
    const same = this.#shownCursor?.column === column && this.#shownCursor.row === row;
    if (same && !moved) return '';
    const show = this.#shownCursor === undefined ? showCursor : '';
    this.#shownCursor = {column, row};
    return `\u001B[${row + 1};${column + 1}H${show}`;
  }

  #forgetClusters(): void {
    this.#layers.reset(this.#columns, this.#rows);
    this.#shown = undefined;
  }
}

const maximumClusters = 10_000;

const beginFrame = '\u001B[?2026h';
const endFrame = '\u001B[?2026l';
const showCursor = '\u001B[?25h';
const hideCursor = '\u001B[?25l';
/** xterm's stack of titles. A terminal without one gets an empty title, which most of them replace by their own. */
const keepTitle = '\u001B[22;2t';
const restoreTitle = '\u001B]2;\u0007\u001B[23;2t';

/** Alternate screen, no cursor, no wrapping at the edge, pastes marked, no style, all rows scroll. Harmless when repeated. */
const enterSequence = `\u001B[?1049h${hideCursor}\u001B[?7l\u001B[?2004h\u001B[m\u001B[r`;

/** Buttons and the wheel, as SGR reports. */
const mouseOn = '\u001B[?1000h\u001B[?1006h';

/** Undoes everything that a Screen may have switched on. Clears, for terminals without an alternate screen (the Linux console). */
const leaveSequence = `${endFrame}\u001B[m\u001B[r\u001B[H\u001B[J\u001B[?7h\u001B[?2004l\u001B[?1006l\u001B[?1000l${showCursor}\u001B[?1049l`;
