/** Texts are written together once they have this many characters. */
const most = 64 * 1024;

/** Makes one write of many short texts, each of which would be a call of the system. What was added shows at the end of the turn. */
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
