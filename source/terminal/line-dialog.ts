import {openSync} from 'node:fs';
import {createInterface} from 'node:readline';
import {type Readable, Writable} from 'node:stream';
import {setTimeout as delay} from 'node:timers/promises';
import {ReadStream, WriteStream} from 'node:tty';

/** A line-based dialog with the user. */
export type LineDialog = {
  say(text: string): void;
  /**
   * Returns the typed line without its newline; undefined after ctrl-C, ctrl-D or a hang-up. With the option `typed`, a pasted line counts as an empty
   * answer.
   */
  question(prompt: string, options?: {hidden?: boolean; typed?: boolean}): Promise<string | undefined>;
  /** Waits `ms` milliseconds, then discards everything typed so far, because it was not meant for the next question. */
  forgetTyped(ms: number): Promise<void>;
  /** Runs a conversation after all earlier ones have finished, because two hosts may ask questions at the same time. */
  inTurn<T>(conversation: () => Promise<T>): Promise<T>;
  /** Whether the user ended the dialog with ctrl-C. */
  interrupted(): boolean;
  /** Resolves when the user has ended the dialog. */
  ended: Promise<void>;
  close(): void;
};

/** Turns on bracketed paste (xterm, DECSET 2004), so that the terminal marks pasted text. */
const markPastes = '\u001b[?2004h';
const doNotMarkPastes = '\u001b[?2004l';

/** Opens a dialog over two streams. `terminal` means that the user types there: lines can be edited, and hidden answers are not echoed. */
export function openDialog(input: Readable, output: Writable, terminal: boolean): LineDialog {
  let hidden = false;
  let interrupted = false;
  let over = false;
  let pasted = false;
  const ended = Promise.withResolvers<void>();
  let lastTurn: Promise<unknown> = Promise.resolve();
  let waiting: ((line: string | undefined) => void) | undefined;
  const typedAhead: string[] = [];
  const echo = new Writable({
    write(chunk: Buffer, _encoding, done) {
      if (!hidden) output.write(chunk);
      done();
    },
  });
  const lines = createInterface({input, output: echo, terminal, historySize: 0, prompt: ''});
  const onKey = (_text: unknown, key: {name?: string} | undefined) => {
    if (key?.name === 'paste-start') pasted = true;
  };
  input.on('keypress', onKey);
  const answer = (line: string | undefined) => {
    const resolve = waiting;
    waiting = undefined;
    if (resolve !== undefined) resolve(line);
    else if (line !== undefined) typedAhead.push(line);
  };
  lines.on('line', answer);
  lines.on('SIGINT', () => {
    interrupted = true;
    output.write('\n');
    lines.close();
  });
  lines.on('close', () => {
    input.off('keypress', onKey);
    over = true;
    ended.resolve();
    answer(undefined);
  });
  return {
    say: text => void output.write(text),
    async question(prompt, options = {}) {
      const early = typedAhead.shift();
      if (early !== undefined) {
        output.write(`${prompt}\n`);
        return early;
      }
      if (over) return undefined;
      const {promise, resolve} = Promise.withResolvers<string | undefined>();
      waiting = resolve;
      pasted = false;
      // Turn on bracketed paste before the prompt appears, so that an immediate paste is marked too.
      if (options.typed === true) output.write(markPastes);
      lines.setPrompt(prompt);
      lines.prompt();
      hidden = options.hidden === true;
      const line = await promise;
      if (options.typed === true) output.write(doNotMarkPastes);
      // A hidden answer does not echo its newline, so print one.
      if (hidden) output.write('\n');
      hidden = false;
      return options.typed === true && pasted && line !== undefined ? '' : line;
    },
    async forgetTyped(ms) {
      hidden = true;
      await delay(ms);
      hidden = false;
      typedAhead.length = 0;
      // Discard the unfinished line with ctrl-U. That works only on a terminal.
      if (terminal && !over) lines.write(null, {ctrl: true, name: 'u'});
    },
    inTurn(conversation) {
      const turn = lastTurn.then(conversation);
      // The caller gets the error of its conversation. The next conversation only waits until this one has ended.
      lastTurn = turn.catch(() => undefined);
      return turn;
    },
    interrupted: () => interrupted,
    ended: ended.promise,
    close: () => lines.close(),
  };
}

/** Opens a dialog on the controlling terminal, even when the standard streams are redirected; undefined without one (cron, a service). */
export function openControllingTerminal(): LineDialog | undefined {
  let descriptor: number;
  try {
    descriptor = openSync('/dev/tty', 'r+');
  } catch {
    // ENXIO: the process has no controlling terminal.
    return undefined;
  }
  const input = new ReadStream(descriptor);
  const output = new WriteStream(descriptor);
  const dialog = openDialog(input, output, true);
  return {
    ...dialog,
    close() {
      dialog.close();
      input.destroy();
      output.destroy();
    },
  };
}
