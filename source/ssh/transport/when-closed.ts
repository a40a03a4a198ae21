import type {Problem} from '../../cluster/problem.ts';
import type {SshConnection} from './connection.ts';

type Listener = (problem: Problem) => void;

const listenersOf = new WeakMap<Promise<Problem>, Set<Listener>>();

/**
 * Calls the listener when the connection is down, unless the function that it returns was called before. A `then` cannot be taken back: the
 * promise would keep every command of the connection, with its output, until the connection ends.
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
    // A later listener needs a reaction of its own.
    listenersOf.delete(closed);
    for (const listener of listeners) listener(problem);
  });
  return listeners;
}
