import type {ReadStream} from 'node:tty';
import {backgroundQuestion, canBeAsked, isLightAnswer, isLightByEnvironment, type Theme} from './background.ts';
import {type Capabilities, detectCapabilities, type TerminalEnvironment} from './capabilities.ts';
import type {KeyEvent} from './key-decoder.ts';
import {readKeys} from './keys.ts';
import {type LentTerminal, lendTerminal} from './lent-terminal.ts';
import {guardTerminal} from './restore.ts';
import {TerminalScreen} from './screen.ts';
import {createSink, openTerminalDevice} from './sink.ts';
import {catchStrayOutput} from './stray-output.ts';
import {createStyle, type Style} from './style.ts';

/** The options and callbacks for taking over the terminal. */
type TerminalOptions = {
  readonly environment: TerminalEnvironment;
  /** Whether colours may be used; false with `--no-color`. */
  readonly colour?: boolean;
  /** The colour theme; `auto` by default. */
  readonly theme?: Theme;
  /** Whether the terminal should report the mouse wheel and clicks. */
  readonly mouse?: boolean;
  /** Opens the keyboard when standard input is not the terminal. It is called each time pgaf takes the terminal back from another program. */
  readonly openInput?: (() => ReadStream) | undefined;
  onKey(event: KeyEvent): void;
  /** Called when the terminal's window or the connection to it was closed. Nothing can be shown any more. */
  onGone(): void;
  /** Receives text that was written to standard output or standard error while the screen was shown. */
  onStrayOutput?(text: string): void;
  /** Called on a crash before the process ends with status 70. It must be synchronous. */
  onCrash?(error: unknown): void;
};

/**
 * A program that drives pgaf through a terminal can send this OSC sequence behind its keys. pgaf sends it back when it has handled those keys and has
 * drawn the result.
 */
const idleQuestion = /^7743;\d+$/;

/** A terminal that this program owns until `close`. */
export type Terminal = {
  readonly screen: TerminalScreen;
  readonly capabilities: Capabilities;
  readonly style: Style;
  /** Hands the terminal, in its normal state, to a child or a session; standard input is free to be read. */
  suspend(): void;
  /** Takes the terminal back, and redraws everything. */
  resume(): void;
  /**
   * Lends the terminal in raw mode until the promise settles. The borrower gets all input after the last handled key. pgaf writes nothing to the
   * terminal in that time.
   */
  lend<T>(use: (lent: LentTerminal) => Promise<T>): Promise<T>;
  /** Handles ctrl-z: stops this program as a shell expects, and takes the terminal back when the program is continued. */
  stop(): void;
  /** Restores the terminal and releases it permanently. */
  close(): void;
};

/**
 * Takes the terminal of standard input and output; undefined when one of them is not a terminal. From here on the
 * terminal is restored however the process ends.
 */
export function openTerminal(options: TerminalOptions): Terminal | undefined {
  const {stdout} = process;
  let stdin: ReadStream = options.openInput?.() ?? process.stdin;
  if (!stdin.isTTY || !stdout.isTTY) return undefined;

  const {environment, theme = 'auto', mouse = false} = options;
  const capabilities = detectCapabilities(environment, {colour: options.colour !== false && theme !== 'mono'});
  let isLight = theme === 'light' || (theme === 'auto' && isLightByEnvironment(environment));
  const sink = createSink(openTerminalDevice());
  const [columns, rows] = stdout.getWindowSize();
  const screen = new TerminalScreen({sink, columns, rows, mouse});
  if (theme === 'auto' && capabilities.colours > 0 && canBeAsked(environment)) screen.ask(backgroundQuestion);
  const onAnswer = (answer: string) => {
    if (idleQuestion.test(answer)) void screen.afterFrame(`\u001B]${answer}\u0007`);
    const answered = isLightAnswer(answer);
    if (theme !== 'auto' || answered === undefined || answered === isLight) return;
    isLight = answered;
    screen.recolour();
  };
  let stopKeys: ReturnType<typeof readKeys> | undefined;
  let endHandover: (() => boolean) | undefined;
  let closed = false;
  let letThrough: (() => void) | undefined;

  const take = () => {
    letThrough ??= catchStrayOutput(text => options.onStrayOutput?.(text));
    if (stdin.destroyed && options.openInput !== undefined) {
      stdin = options.openInput();
      watchInput();
    }
    stopKeys ??= readKeys(stdin, event => options.onKey(event), {mouse, onAnswer});
    screen.resize(...stdout.getWindowSize());
    screen.enter();
  };
  const giveBack = () => {
    const tidied = endHandover?.() ?? true;
    const heard = screen.leave() && tidied;
    const stop = stopKeys;
    stopKeys = undefined;
    stop?.();
    // Close the separately opened keyboard. Merely paused, it would still consume other programs' input, and keep this process alive.
    if (options.openInput !== undefined) stdin.destroy();
    letThrough?.();
    letThrough = undefined;
    return heard;
  };
  const onResize = () => screen.resize(...stdout.getWindowSize());
  const onContinued = () => {
    // While pgaf was stopped, another program had the terminal, and may have left it in any state.
    if (stopKeys === undefined) return;
    giveBack();
    take();
  };
  const lend: Terminal['lend'] = async use => {
    screen.leave();
    stopKeys?.(true);
    stopKeys = undefined;
    const {lent, end} = lendTerminal({stdin, stdout}, sink);
    endHandover = end;
    try {
      return await use(lent);
    } finally {
      end();
      endHandover = undefined;
      if (!closed) take();
    }
  };
  const guard = guardTerminal({restore: giveBack, onCrash: error => options.onCrash?.(error)});
  // At the very end, Ink shows the cursor once more on standard error. That write would wait for a stalled terminal.
  process.once('exit', () => catchStrayOutput(() => undefined));
  let gone = false;
  const onGone = () => {
    if (gone) return;
    gone = true;
    options.onGone();
  };
  sink.onGone(onGone);
  // A closed terminal emits either 'error' or 'end', depending on how it was closed.
  const watchInput = () => {
    stdin.on('error', onGone);
    stdin.on('end', onGone);
  };
  watchInput();
  stdout.on('resize', onResize);
  process.on('SIGCONT', onContinued);
  take();

  return {
    screen,
    capabilities,
    style: createStyle(capabilities.colours, capabilities.attributes, () => isLight),
    suspend: giveBack,
    resume: take,
    lend,
    stop() {
      giveBack();
      process.kill(0, 'SIGTSTP');
      // The timer fires when the process is continued, or right away if no shell with job control could stop it.
      setTimeout(take, 50);
    },
    close() {
      closed = true;
      guard.restore();
      guard.release();
      screen.close();
      stdout.off('resize', onResize);
      process.off('SIGCONT', onContinued);
      stdin.off('error', onGone);
      stdin.off('end', onGone);
      sink.close();
    },
  };
}
