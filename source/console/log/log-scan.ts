import type {LogView} from '../../logs/buffer/log-view.ts';

/** Work on a long log is done in turns, between which keys are answered. Milliseconds. */
export const turnMs = 4;

/** Entries that a turn looks at: the first one, the fewest and the most. */
const width = {first: 1000, least: 250, most: 40_000};

/** Filters what is further away from the person little by little, between keys. */
export class LogScan {
  #next: NodeJS.Immediate | undefined;

  /** `looked` is called after every turn. */
  begin(view: LogView, looked: () => void, entries = width.first): void {
    this.stop();
    if (!view.hasOlder && !view.hasNewer) return;
    this.#next = setImmediate(() => {
      const startedAt = performance.now();
      if (view.hasNewer) view.lookOn(entries);
      else view.lookBack(entries);
      // Some expressions take a hundred times as long as others.
      const share = Math.max(0.25, Math.min(2, turnMs / (performance.now() - startedAt)));
      this.begin(view, looked, Math.round(Math.max(width.least, Math.min(width.most, entries * share))));
      looked();
    });
  }

  stop(): void {
    clearImmediate(this.#next);
  }
}
