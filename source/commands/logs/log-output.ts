/** The output buffer is flushed when it has this many characters. */
const most = 64 * 1024;

/** Buffers short texts to save system calls. The buffer is flushed at the end of the current turn of the event loop. */
export class LogOutput {
  readonly #write: (text: string) => void;
  #text = '';
  #isAwaited: boolean = false;

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  add(text: string): void {
    this.#text += text;
    if (this.#text.length >= most) this.flush();
    else if (!this.#isAwaited) {
      this.#isAwaited = true;
      setImmediate(() => {
        this.#isAwaited = false;
        this.flush();
      });
    }
  }

  flush(): void {
    const text = this.#text;
    this.#text = '';
    if (text !== '') this.#write(text);
  }
}
