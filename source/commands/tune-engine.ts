import {setFlagsFromString} from 'node:v8';
import {boundHeap} from './bound-heap.ts';
import {preferMainThread} from './thread-priority.ts';

/** By then the console has loaded SSH, TLS and Ink. */
export const afterStartMs = 1500;

/**
 * Sets V8's flags and the priority of its threads for a console that runs for hours, after a delay. V8 does not use compiled code from before a change of its flags, not even that
 * of Node's own modules, so an earlier change would cost the first table 15 ms. Returns what ends it.
 */
export function tuneEngine(delayMs: number): () => void {
  let unbound = () => {};
  const tune = () => {
    optimizeOnlyHotCode();
    preferMainThread();
    unbound = boundHeap();
  };
  const timer = setTimeout(tune, delayMs);
  return () => {
    clearTimeout(timer);
    unbound();
  };
}

/**
 * V8 would optimize every function after 400 calls. At rest, that takes a fifth of the console's processor time and saves none. While logs flow, a
 * function reaches these numbers within a second. The quick compiler runs on the main thread, because a helper that wakes takes the core from it.
 */
function optimizeOnlyHotCode(): void {
  setFlagsFromString('--invocation-count-for-maglev=4000');
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  setFlagsFromString('--no-concurrent-sparkplug');
}
