import {createGrid, type Grid, paintLine, type Rectangle} from './cells.ts';

/** Lines in a rectangle: text with SGR sequences, or without. They are cut at its edge. */
type Pane = {readonly rectangle: Rectangle; readonly lines: readonly string[]};

/** Ink's frame with panes over it, as cells. Most rows of most frames stay as they were, so only the others are painted again. */
export class Layers {
  readonly #panes = new Map<string, Pane>();
  readonly #stale = new Set<number>();
  #frame: readonly string[] = [];
  #grid: Grid;

  constructor(columns: number, rows: number) {
    this.#grid = createGrid(columns, rows);
  }

  /** The cells as `paint` has left them. */
  get grid(): Grid {
    return this.#grid;
  }

  get rectangles(): readonly Rectangle[] {
    return Array.from(this.#panes.values(), ({rectangle}) => rectangle);
  }

  /** Starts again with empty cells and an empty table of clusters. */
  reset(columns: number, rows: number): void {
    this.#grid = createGrid(columns, rows);
    this.#markAll(this.#window());
  }

  setFrame(lines: readonly string[]): void {
    this.#markChanged(this.#window(), this.#frame, lines);
    this.#frame = lines;
  }

  /** The same id replaces what it showed before. Later ids lie above earlier ones. */
  setPane(id: string, rectangle: Rectangle, lines: readonly string[]): void {
    const before = this.#panes.get(id);
    this.#panes.set(id, {rectangle, lines});
    if (before !== undefined && isSamePlace(before.rectangle, rectangle)) {
      this.#markChanged(rectangle, before.lines, lines);
      return;
    }
    if (before !== undefined) this.#markAll(before.rectangle);
    this.#markAll(rectangle);
  }

  /** Returns whether there was such a pane. */
  removePane(id: string): boolean {
    const pane = this.#panes.get(id);
    if (pane !== undefined) this.#markAll(pane.rectangle);
    return this.#panes.delete(id);
  }

  /** Brings the cells up to date. Returns the rows that may have changed, from the top. */
  paint(): readonly number[] {
    const grid = this.#grid;
    const window = this.#window();
    const rows = [...this.#stale].filter(row => row >= 0 && row < grid.rows).sort((one, other) => one - other);
    this.#stale.clear();
    for (const row of rows) {
      paintLine(grid, this.#frame[row] ?? '', window, row);
      for (const {rectangle, lines} of this.#panes.values()) {
        if (row >= rectangle.top) paintLine(grid, lines[row - rectangle.top] ?? '', rectangle, row - rectangle.top);
      }
    }
    return rows;
  }

  #window(): Rectangle {
    return {left: 0, top: 0, columns: this.#grid.columns, rows: this.#grid.rows};
  }

  #markAll({top, rows}: Rectangle): void {
    for (let row = 0; row < rows; row++) this.#stale.add(top + row);
  }

  #markChanged({top, rows}: Rectangle, before: readonly string[], after: readonly string[]): void {
    for (let row = 0; row < rows; row++) if (before[row] !== after[row]) this.#stale.add(top + row);
  }
}

function isSamePlace(one: Rectangle, other: Rectangle): boolean {
  return one.left === other.left && one.top === other.top && one.columns === other.columns && one.rows === other.rows;
}
