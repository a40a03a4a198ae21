import xterm from '@xterm/headless';

/** A terminal to compare with: what it shows after some bytes. */
export class Emulator {
  readonly #terminal: InstanceType<typeof xterm.Terminal>;

  constructor(columns: number, rows: number) {
    this.#terminal = new xterm.Terminal({
      cols: columns,
      rows,
      allowProposedApi: true,
      scrollback: 100,
      convertEol: true,
    });
  }

  async write(data: string): Promise<void> {
    await new Promise<void>(resolve => this.#terminal.write(data, resolve));
  }

  resize(columns: number, rows: number): void {
    this.#terminal.resize(columns, rows);
  }

  get isAlternate(): boolean {
    return this.#terminal.buffer.active.type === 'alternate';
  }

  get modes() {
    return this.#terminal.modes;
  }

  get cursor(): {column: number; row: number} {
    const {cursorX, cursorY} = this.#terminal.buffer.active;
    return {column: cursorX, row: cursorY};
  }

  /** The rows as text, without the blanks at their ends. */
  text(): string[] {
    return Array.from({length: this.#terminal.rows}, (_, row) => this.#line(row).translateToString(true).trimEnd());
  }

  dispose(): void {
    this.#terminal.dispose();
  }

  #line(row: number) {
    const line = this.#terminal.buffer.active.getLine(this.#terminal.buffer.active.baseY + row);
    if (line === undefined) throw new Error(`the emulator has no row ${row}`);
    return line;
  }
}
