import type {LogView} from '../../logs/buffer/log-view.ts';

/** Work on a long log runs in slices of this many milliseconds. Key presses are handled between the slices. */
export const turnMs = 4;

/** How many entries one time slice examines: at first, at least, and at most. */
const width = {first: 1000, least: 250, most: 40_000};

/** Filters the entries far from the cursor in the background, between key presses. */
export class LogScan {
  #next: NodeJS.Immediate | undefined;

  /** Starts the background filtering. Calls `onSlice` after every time slice. */
  begin(view: LogView, onSlice: () => void, entries = width.first): void {
    this.stop();
    if (!view.hasOlder && !view.hasNewer) return;
    this.#next = setImmediate(() => {
      const startedAt = performance.now();
      if (view.hasNewer) view.scanForward(entries);
      else view.scanBack(entries);
      // Adapt the number of entries to the time taken, because some expressions are a hundred times slower than others.
      const share = Math.max(0.25, Math.min(2, turnMs / (performance.now() - startedAt)));
      this.begin(view, onSlice, Math.round(Math.max(width.least, Math.min(width.most, entries * share))));
      onSlice();
    });
  }

  stop(): void {
    clearImmediate(this.#next);
  }
}
