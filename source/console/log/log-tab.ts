import {containerAt} from '../../cluster/analysis/evidence.ts';
import {createThrottle} from '../../scheduling/throttle.ts';
import {visibleTab} from '../pane/pane-state.ts';
import type {ConsoleStore} from '../store.ts';
import type {LogTarget} from './log-targets.ts';

/** A log opens at most this often, so that a key that is held down does not start commands on every host. */
const pauseMs = 300;

/** Calls `follow` whenever the pane's tab needs another log, and with undefined when it needs none. Returns a function that stops this. */
export function followInTab(
  store: ConsoleStore,
  selected: () => LogTarget | undefined,
  follow: (target: LogTarget | undefined) => void,
): () => void {
  let wanted: LogTarget | undefined;
  const keyOf = (target: LogTarget | undefined) => target && containerAt(target.container, target.host);
  const throttle = createThrottle(() => follow(wanted), {intervalMs: pauseMs});
  const unsubscribe = store.subscribe(state => {
    const before = wanted;
    wanted = visibleTab(state) === 'log' ? selected() : undefined;
    if (keyOf(wanted) !== keyOf(before)) throttle.request();
  });
  return () => {
    unsubscribe();
    throttle.stop();
  };
}
