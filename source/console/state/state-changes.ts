import type {StoreApi} from 'zustand/vanilla';
import {isSameScreen} from '../screen.ts';
import type {WindowState} from '../window-state.ts';

/** When a change is drawn: at once after a key press (`key`), `soon` after an event, or `later` with the next regular frame. */
export type Urgency = 'key' | 'soon' | 'later';

/** Changes the state, and notifies the screens that draw it. */
export type StateUpdates<State> = {
  set(more: Partial<State>, urgent: boolean): void;
  /** Runs a key handler, and draws all its changes at once. */
  byKey(work: () => void): void;
  onDraw(listener: (urgency: Urgency) => void): () => void;
  /** Erases the window and draws it again. */
  redraw(): void;
  onRedraw(listener: () => void): () => void;
};

export function stateUpdatesOf<State extends WindowState>(store: StoreApi<State>): StateUpdates<State> {
  const listeners = new Set<(urgency: Urgency) => void>();
  const redrawListeners = new Set<() => void>();
  let isKey = false;
  return {
    set(more, urgent) {
      const isLeft = more.screens !== undefined && !isSameScreen(more.screens.at(-1), store.getState().screens.at(-1));
      store.setState(isLeft ? {notice: undefined, ...more} : more);
      const urgency = isKey ? 'key' : urgent ? 'soon' : 'later';
      for (const listener of listeners) listener(urgency);
    },
    byKey(work) {
      isKey = true;
      try {
        work();
      } finally {
        isKey = false;
      }
    },
    onDraw(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    redraw() {
      for (const listener of redrawListeners) listener();
    },
    onRedraw(listener) {
      redrawListeners.add(listener);
      return () => redrawListeners.delete(listener);
    },
  };
}
