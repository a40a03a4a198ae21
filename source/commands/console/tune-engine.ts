import {setFlagsFromString} from 'node:v8';
import {boundHeap} from './bound-heap.ts';
import {preferMainThread} from './thread-priority.ts';

/**
 * Sets V8's flags and the priority of its threads for a console that runs for hours. Returns what ends it. Call it before the first connection: a
 * function that has run a few times keeps the number of calls after which V8 optimizes it.
 */
export function tuneEngine(): () => void {
  optimizeOnlyHotCode();
  preferMainThread();
  return boundHeap();
}

/**
 * V8 would optimize every function after 400 calls. At rest, that takes a fifth of the console's processor time and saves none. While logs flow, a
 * function reaches these numbers within seconds.
 */
function optimizeOnlyHotCode(): void {
  setFlagsFromString('--invocation-count-for-maglev=10000');
  setFlagsFromString('--invocation-count-for-turbofan=30000');
}
