import {containerAt} from '../../cluster/analysis/evidence.ts';
import type {LogPane} from './log-pane.ts';
import type {LogTarget} from './log-targets.ts';

const mostBytes = 32 * 1024 * 1024;
const mostPanes = 10;

/** Keeps the logs that the user has closed, newest last. When a host is lost, they are the only copy of its last lines. */
export class ClosedLogs {
  readonly #panes = new Map<string, LogPane>();

  keep(targets: readonly LogTarget[], pane: LogPane): void {
    const before = this.take(targets);
    if (before !== pane) before?.close();
    if (pane.newest > Number.NEGATIVE_INFINITY) this.#panes.set(keyOf(targets), pane);
    const bytes = () => [...this.#panes.values()].reduce((sum, each) => sum + each.bytes, 0);
    for (const [key, oldest] of this.#panes) {
      if (this.#panes.size <= mostPanes && bytes() <= mostBytes) return;
      this.#panes.delete(key);
      oldest.close();
    }
  }

  /** Removes and returns the kept pane for exactly these containers. */
  take(targets: readonly LogTarget[]): LogPane | undefined {
    const key = keyOf(targets);
    const pane = this.#panes.get(key);
    this.#panes.delete(key);
    return pane;
  }
}

function keyOf(targets: readonly LogTarget[]): string {
  return targets.map(({container, host}) => containerAt(container, host)).join(' ');
}
