import type {Problem} from '../../outcome/outcome.ts';
import type {SshConnection} from './connection.ts';

type Listener = (problem: Problem) => void;

const listenersOf = new WeakMap<Promise<Problem>, Set<Listener>>();

/**
 * Calls the listener when the connection is down, and returns a function that removes the listener. A plain `then` cannot be removed, so the promise
 * would keep every command and its output in memory until the connection ends.
 */
export function whenClosed({closed}: Pick<SshConnection, 'closed'>, listener: Listener): () => void {
  const listeners = listenersOf.get(closed) ?? listenTo(closed);
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function listenTo(closed: Promise<Problem>): Set<Listener> {
  const listeners = new Set<Listener>();
  listenersOf.set(closed, listeners);
  void closed.then(problem => {
    // Forget the set, so that a listener that is added later gets a new `then` and is still called.
    listenersOf.delete(closed);
    for (const listener of listeners) listener(problem);
  });
  return listeners;
}
