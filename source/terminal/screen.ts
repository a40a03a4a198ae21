import type {ReactNode} from 'react';
import {safeLine} from '../text/safe-line.ts';
import {FrameStream} from './frame-stream.ts';
import type {InkWindow} from './ink-window.ts';
import type {Sink} from './sink.ts';

type ScreenOptions = {
  readonly sink: Sink;
  readonly columns: number;
  readonly rows: number;
  /** Ask for reports of the wheel and of clicks. The terminal then selects text only while shift is held. */
  readonly mouse?: boolean;
};

/** The window of the terminal. Ink draws in it. The screen adds what Ink lacks: modes, title, bell and clipboard. */
export class TerminalScreen {
  readonly #sink: Sink;
  readonly #stream: FrameStream;
  readonly #enterSequence: string;
  #element: ReactNode;
  #ink: InkWindow | undefined;
  #suspension: ReturnType<InkWindow['suspend']>;
  #isOwned: boolean = false;
  #title: string | undefined;

  constructor({sink, columns, rows, mouse = false}: ScreenOptions) {
    this.#sink = sink;
    this.#stream = new FrameStream(sink, () => this.repaint());
    this.#enterSequence = enterSequence + (mouse ? mouseOn : '');
    this.resize(columns, rows);
  }

  get columns(): number {
    return this.#stream.columns;
  }

  get rows(): number {
    return this.#stream.rows;
  }

  /** The terminal is still taking the last frame. What is not urgent should wait. */
  get busy(): boolean {
    return this.#sink.busy;
  }

  /** Shows an element in place of the last one. Ink is loaded only now, so connections that were started before need not wait for it. */
  show(element: ReactNode): void {
    this.#element = element;
    if (this.#ink === undefined) void this.#startInk();
    else this.#ink.show(element);
  }

  /** Takes the terminal, and draws everything. */
  enter(): void {
    if (this.#isOwned) return;
    this.#isOwned = true;
    this.#stream.restart('open');
    this.#stream.write(this.#enterSequence + (this.#title === undefined ? '' : keepTitle + titleSequence(this.#title)));
    this.#stream.flush();
    void (this.#ink === undefined ? this.#startInk() : this.#resumeInk());
  }

  /** Gives the terminal back at once, until `enter`. Returns false if the terminal is stalled or gone. */
  leave(): boolean {
    if (!this.#isOwned) return true;
    this.#isOwned = false;
    this.#stream.restart('shut');
    this.#suspension ??= this.#ink?.suspend();
    return this.#sink.finish((this.#title === undefined ? '' : restoreTitle) + leaveSequence);
  }

  /** Unmounts the element. Call it after `leave`. */
  close(): void {
    this.#ink?.close();
  }

  /** Erases the window and draws everything again. Use it when something else may have written to the terminal. */
  repaint(): void {
    this.#ink?.clear();
    if (this.#isOwned) this.#stream.restart('open');
    this.#stream.write(beginFrame + this.#enterSequence);
    // Ink answers this with a frame.
    this.#stream.emit('resize');
    this.#stream.write(endFrame);
  }

  /** Follows the size of the window. Components hear of it through `useWindowSize`. */
  resize(columns: number, rows: number): void {
    if (columns === this.columns && rows === this.rows) return;
    this.#stream.columns = Math.max(1, columns);
    this.#stream.rows = Math.max(1, rows);
    this.repaint();
  }

  /** The colours have changed, so every component is drawn anew. */
  recolour(): void {
    this.#ink?.show(this.#element);
  }

  /** Sends the terminal a sequence that changes nothing on the screen. */
  ask(sequence: string): void {
    this.#stream.aside(sequence);
  }

  /** Puts a text into the clipboard of the person's terminal, where it allows that (OSC 52, xterm's control sequences). */
  copy(text: string): void {
    this.ask(`\u001B]52;c;${Buffer.from(text).toString('base64')}\u0007`);
  }

  /** Rings the bell of the terminal. */
  ring(): void {
    this.ask('\u0007');
  }

  /** Names the window of the terminal. The title that it had before comes back with `leave`, where the terminal has kept it. */
  setTitle(text: string): void {
    const title = safeLine(text);
    if (title === this.#title) return;
    if (this.#isOwned) this.ask((this.#title === undefined ? keepTitle : '') + titleSequence(title));
    this.#title = title;
  }

  async #startInk(): Promise<void> {
    if (this.#element === undefined) return;
    const {openInkWindow} = await import('./ink-window.ts');
    if (this.#isOwned) this.#ink ??= openInkWindow(this.#stream, this.#element);
  }

  async #resumeInk(): Promise<void> {
    const suspension = await this.#suspension;
    if (!this.#isOwned) return;
    this.#suspension = undefined;
    await suspension?.resume();
  }
}

const beginFrame = '\u001B[?2026h';
const endFrame = '\u001B[?2026l';
const erase = '\u001B[m\u001B[r\u001B[H\u001B[J';

const titleSequence = (title: string) => `\u001B]2;${title}\u0007`;
/** xterm's stack of titles. A terminal without one gets an empty title, which most of them replace by their own. */
const keepTitle = '\u001B[22;2t';
const restoreTitle = `${titleSequence('')}\u001B[23;2t`;

/** Alternate screen, no cursor, no wrapping at the edge, pastes marked, an empty window. Harmless when repeated. */
const enterSequence = `\u001B[?1049h\u001B[?25l\u001B[?7l\u001B[?2004h${erase}`;

/** Buttons and the wheel, as SGR reports. */
const mouseOn = '\u001B[?1000h\u001B[?1006h';

/** Undoes everything that a TerminalScreen may have switched on. It erases the window, for terminals without an alternate screen (the Linux console). */
const leaveSequence = `${endFrame}${erase}\u001B[?7h\u001B[?2004l\u001B[?1006l\u001B[?1000l\u001B[?25h\u001B[?1049l`;
