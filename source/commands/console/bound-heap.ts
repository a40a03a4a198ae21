import {PerformanceObserver} from 'node:perf_hooks';
import {getHeapSpaceStatistics, setFlagsFromString} from 'node:v8';

/** Room for new objects that is enough: V8 would go on to four times as much and never give it back. Bytes. */
const enough = 32 * 1024 * 1024;

/**
 * Keeps the program small while logs are read, and quick to answer a key.
 * - Old objects: V8 would wait until there are four times as many as it kept the last time. Now it collects them when there are 60% more.
 * - New objects, of which most live for a moment only, stay in their own room. When two collections follow each other closely, V8 finds all
 *   entries of a log alive, and may put all later ones where only a full collection frees them: that would cost forty megabytes.
 * - That room stops growing when there is enough of it. Its size can only be given to Node's own command line, which is not ours.
 * - One thread collects it. V8 would share the work with helpers, and a key would wait until a busy machine has run each of them.
 *
 * Returns what ends the watch on that room.
 */
export function boundHeap(): () => void {
  setFlagsFromString('--heap-growing-percent=60');
  setFlagsFromString('--no-allocation-site-pretenuring');
  setFlagsFromString('--no-parallel-scavenge');
  const observer = new PerformanceObserver(() => {
    const young = getHeapSpaceStatistics().find(space => space.space_name === 'new_space');
    if (young === undefined || young.space_size < enough) return;
    setFlagsFromString('--semi-space-growth-factor=1');
    observer.disconnect();
  });
  observer.observe({entryTypes: ['gc']});
  return () => observer.disconnect();
}
