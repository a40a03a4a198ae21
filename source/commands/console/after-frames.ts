import type {ConsoleState, StateChanges} from '../../console/store.ts';

type Listener = Parameters<StateChanges['subscribe']>[0];

/**
 * Passes on every change of the store in order, but only after the screen has shown it: writing a file or starting a program would delay the
 * frame. `end` passes on what is still waiting.
 */
export function afterFrames(store: StateChanges): StateChanges & {end(): void} {
  const listeners = new Set<Listener>();
  const waiting: [state: ConsoleState, before: ConsoleState][] = [];
  const passOn = () => {
    for (const [state, before] of waiting.splice(0)) for (const listener of listeners) listener(state, before);
  };
  const unsubscribe = store.subscribe((state, before) => {
    if (waiting.length === 0) setImmediate(passOn);
    waiting.push([state, before]);
  });
  return {
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    end() {
      unsubscribe();
      passOn();
    },
  };
}
