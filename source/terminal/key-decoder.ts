import {StringDecoder} from 'node:string_decoder';
import {letteredKeys, linuxFunctionKeys, numberedKeys} from './key-names.ts';

/**
 * A key, or a paste as one event. `key` is its name: a printable character as itself (`j`, `G`, `?`), else `enter`, `escape`,
 * `tab`, `space`, `backspace`, `up`, `down`, `left`, `right`, `home`, `end`, `pageup`, `pagedown`, `insert`, `delete`, `f1` to `f12`,
 * with `ctrl-`, `alt-` and `shift-` before it in this order (`ctrl-c`, `alt-left`, `shift-tab`, `ctrl-up`).
 * `text` is what it types into a text field, empty for a key that types nothing. The mouse types nothing either: its wheel moves by lines, down
 * where `by` is positive, and a click says in which cell it was, from 0, 0.
 */
export type KeyEvent =
  | {readonly kind: 'key'; readonly key: string; readonly text: string}
  | {readonly kind: 'paste'; readonly text: string}
  | {readonly kind: 'wheel'; readonly by: number; readonly text: ''}
  | {readonly kind: 'click'; readonly column: number; readonly row: number; readonly text: ''};

/** The options for decoding terminal input other than keys. */
export type KeyDecoderOptions = {
  /** Emits mouse reports as events. Without this option they are discarded. */
  readonly mouse?: boolean;
  /** Receives the terminal's answers to queries such as OSC 11, without their delimiters: `11;rgb:ffff/ffff/ffff`. */
  readonly onAnswer?: ((text: string) => void) | undefined;
};

/**
 * Decodes terminal input into key events, however the bytes are split into chunks. Other input (focus reports, terminal answers, unknown or kitty
 * sequences, unwanted mouse reports) is discarded, so that it is not mistaken for typed text.
 */
export class KeyDecoder {
  readonly #decoder = new StringDecoder('utf8');
  #state: State = 'text';
  #parameters = '';
  #paste = '';
  #swallow = 0;
  /** The character after ESC that starts a sequence. It is cleared when the next character arrives. */
  #introducer = '';
  #incomplete = 0;
  /** True when the last event was an ESC that was emitted after a timeout. The rest of its sequence may still arrive. */
  #resolvedEscape: boolean = false;
  #events: KeyEvent[] = [];
  #answer = '';
  readonly #options: KeyDecoderOptions;

  constructor(options: KeyDecoderOptions = {}) {
    this.#options = options;
  }

  /** What the decoder is waiting for. The caller uses this to choose the timeout before `flush`. */
  get pending(): 'nothing' | 'escape' | 'sequence' | 'paste' {
    if (this.#state === 'text') return 'nothing';
    return this.#state === 'escape' || this.#state === 'paste' ? this.#state : 'sequence';
  }

  /** Takes bytes and returns the events that they complete. */
  push(bytes: Uint8Array): KeyEvent[] {
    return Array.from(this.read(bytes), ({event}) => event);
  }

  /** Like `push`, but yields the events one by one. `rest` returns the bytes after an event, for a caller that stops reading there. */
  *read(bytes: Uint8Array): Generator<{event: KeyEvent; rest: () => Uint8Array}> {
    const text = this.#decoder.write(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength));
    // Count the trailing bytes of an incomplete UTF-8 character.
    this.#incomplete = Math.max(0, this.#incomplete + bytes.length - Buffer.byteLength(text));
    const tail = Math.min(3, this.#incomplete, bytes.length);
    // A slow connection may deliver the rest of a sequence after ESC has timed out. Decode it as a sequence, because nobody types it in one burst.
    if (this.#resolvedEscape && text !== '') {
      this.#resolvedEscape = false;
      if (lateSequence.test(text)) this.#state = 'escape';
    }
    let at = 0;
    const rest = () => Buffer.concat([Buffer.from(text.slice(at)), bytes.subarray(bytes.length - tail)]);
    for (const character of text) {
      // ESC x may be alt-x, or escape followed by x over a slow connection. As in vi, it always counts as two keys.
      if (this.#state === 'escape' && !introducers.has(character)) {
        this.#state = 'text';
        this.#key('escape');
        for (const event of this.#take()) yield {event, rest};
      }
      this.#step(character);
      at += character.length;
      if (this.#events.length === 0) continue;
      for (const event of this.#take()) yield {event, rest};
    }
  }

  /** Handles a timeout: emits a lone ESC, or ESC and one character, as keys. Ends a paste, and discards an unfinished sequence. */
  flush(): KeyEvent[] {
    if (this.#state === 'escape') {
      this.#key('escape');
      this.#resolvedEscape = true;
    } else if (this.#introducer !== '') {
      // No terminal sequence ends after these two characters, so the user typed them.
      this.#key('escape');
      this.#text(this.#introducer);
    } else if (this.#state === 'paste' && this.#paste !== '') {
      this.#endPaste();
    }
    this.#state = 'text';
    this.#introducer = '';
    return this.#take();
  }

  #take(): KeyEvent[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }

  #key(key: string, text = ''): void {
    this.#events.push({kind: 'key', key, text});
  }

  #step(character: string): void {
    this.#introducer = this.#state === 'escape' ? character : '';
    switch (this.#state) {
      case 'text':
        this.#text(character);
        break;
      case 'escape':
        this.#escape(character);
        break;
      case 'control':
        this.#control(character);
        break;
      case 'linux function key':
        this.#state = 'text';
        this.#emitNamed(linuxFunctionKeys.get(character), '');
        break;
      case 'single shift':
        this.#singleShift(character);
        break;
      case 'mouse':
        this.#swallow--;
        if (this.#swallow === 0) this.#state = 'text';
        break;
      case 'string':
        this.#string(character);
        break;
      case 'string escape':
        this.#state = character === '\\' ? 'text' : 'string';
        if (this.#state === 'text') this.#endAnswer();
        break;
      case 'paste':
        this.#pasteCharacter(character);
        break;
    }
  }

  #text(character: string): void {
    const code = character.codePointAt(0) ?? 0;
    if (code === 0x1b) this.#state = 'escape';
    else if (code === 0x0d) this.#key('enter');
    else if (code === 0x09) this.#key('tab');
    else if (code === 0x7f || code === 0x08) this.#key('backspace');
    else if (code === 0x00) this.#key('ctrl-space');
    else if (code < 0x20) this.#key(`ctrl-${String.fromCharCode(code + 0x40).toLowerCase()}`);
    else if (code === 0x20) this.#key('space', ' ');
    else if ((code < 0x80 || code > 0x9f) && code !== 0xff_fd) this.#key(character, character);
  }

  /** Starts decoding the sequence that the character after ESC introduces. */
  #escape(character: string): void {
    if (character === '[') {
      this.#state = 'control';
      this.#parameters = '';
    } else if (character === 'O') {
      this.#state = 'single shift';
      this.#parameters = '';
    } else {
      this.#state = 'string';
      this.#answer = character === ']' ? '' : notAnAnswer;
    }
  }

  #control(character: string): void {
    const code = character.codePointAt(0) ?? 0;
    if (code === 0x1b) {
      this.#state = 'escape';
    } else if (this.#parameters === '' && character === '[') {
      this.#state = 'linux function key';
    } else if (code >= 0x20 && code < 0x40) {
      this.#parameters = (this.#parameters + character).slice(0, maximumParameters);
    } else if (character === 'M' && this.#parameters === '') {
      this.#state = 'mouse';
      this.#swallow = 3;
    } else if (character === '~' && this.#parameters === '200') {
      this.#state = 'paste';
      this.#paste = '';
    } else {
      this.#state = 'text';
      this.#controlKey(character);
    }
  }

  #controlKey(final: string): void {
    if (!/^[\d;]*$/.test(this.#parameters)) {
      if (this.#options.mouse === true && final === 'M') this.#mouse();
      return;
    }
    const [first = '', modifier = ''] = this.#parameters.split(';');
    if (final === 'Z') this.#key('shift-tab');
    else if (final === '~') this.#emitNamed(numberedKeys.get(first), modifier);
    // Ignore CSI n R: it is either a cursor position report, or F3 with modifiers, which pgaf does not use.
    else if (final !== 'R' || this.#parameters === '') this.#emitNamed(letteredKeys.get(final), modifier);
  }

  /** Decodes an SGR mouse report into a click or a wheel event. */
  #mouse(): void {
    const [, button, column, row] = /^<(\d+);(\d+);(\d+)$/.exec(this.#parameters)?.map(Number) ?? [];
    if (button === undefined || column === undefined || row === undefined) return;
    if (button === 0) this.#events.push({kind: 'click', column: column - 1, row: row - 1, text: ''});
    else if (button === wheelUp || button === wheelUp + 1)
      this.#events.push({kind: 'wheel', by: button === wheelUp ? -wheelLines : wheelLines, text: ''});
  }

  #singleShift(character: string): void {
    if (character === '\u001B') {
      this.#state = 'escape';
      return;
    }
    if (/[\d;]/.test(character)) {
      this.#parameters = (this.#parameters + character).slice(0, maximumParameters);
      return;
    }
    this.#state = 'text';
    this.#emitNamed(letteredKeys.get(character), this.#parameters.split(';').at(-1) ?? '');
  }

  #emitNamed(name: string | undefined, modifier: string): void {
    if (name === undefined) return;
    const bits = modifier === '' ? 0 : Number(modifier) - 1;
    const control = (bits & 4) === 0 ? '' : 'ctrl-';
    const alt = (bits & 2) === 0 ? '' : 'alt-';
    const shift = (bits & 1) === 0 ? '' : 'shift-';
    this.#key(control + alt + shift + name);
  }

  #string(character: string): void {
    if (character === '\u0007' || character === '\u009C') {
      this.#state = 'text';
      this.#endAnswer();
    } else if (character === '\u001B') this.#state = 'string escape';
    else if (this.#answer.length < longestAnswer) this.#answer += character;
  }

  #endAnswer(): void {
    if (this.#answer !== '' && this.#answer.length < longestAnswer) this.#options.onAnswer?.(this.#answer);
  }

  #pasteCharacter(character: string): void {
    this.#paste += character;
    // Test the character first, because `endsWith` makes V8 copy the growing string.
    if (character === '~' && this.#paste.endsWith(pasteEnd)) {
      this.#paste = this.#paste.slice(0, -pasteEnd.length);
      this.#endPaste();
      this.#state = 'text';
    } else if (this.#paste.length > 2 * maximumPaste) {
      // No input for pgaf is this long. Keep the beginning of the paste, and continue to look for its end.
      this.#paste = this.#paste.slice(0, maximumPaste) + this.#paste.slice(-pasteEnd.length);
    }
  }

  #endPaste(): void {
    this.#events.push({kind: 'paste', text: this.#paste.slice(0, maximumPaste)});
    this.#paste = '';
  }
}

type State =
  | 'text'
  | 'escape'
  | 'control'
  | 'linux function key'
  | 'single shift'
  | 'mouse'
  | 'string'
  | 'string escape'
  | 'paste';

const pasteEnd = '\u001B[201~';
const maximumPaste = 65_536;
const maximumParameters = 32;
const longestAnswer = 64;
/** Marks a string sequence that is not an answer. It has the maximum length, so it is discarded like an answer that is too long. */
const notAnAnswer = ' '.repeat(longestAnswer);
/** The button number of the wheel turning up. The next number is the wheel turning down. */
const wheelUp = 64;
/** The number of lines that one notch of the wheel scrolls. */
const wheelLines = 3;
/** The characters that start a sequence after ESC: CSI, SS3, OSC, DCS, APC, PM, SOS. */
const introducers: ReadonlySet<string> = new Set('[O]P_^X');
const lateSequence = /^(\[[\d;]*[A-Za-z~]|O[A-Z])/;
