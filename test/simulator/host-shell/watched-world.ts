import type {World, WorldOptions} from '../../../source/simulator/model/world.ts';
import {settledWorld} from '../settled-world.ts';

/** A world that reports its number of listeners. */
type WatchedWorld = World & {listening(): number};

export function watchedWorld(seed = 1, more: Partial<WorldOptions> = {}): WatchedWorld {
  return watched(settledWorld(seed, more));
}

export function watched(world: World): WatchedWorld {
  let listeners = 0;
  return {
    ...world,
    listen(listener) {
      const unlisten = world.listen(listener);
      listeners += 1;
      return () => {
        listeners -= 1;
        unlisten();
      };
    },
    listening: () => listeners,
  };
}
