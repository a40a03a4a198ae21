import type {Snapshot} from '../../source/cluster/snapshot.ts';
import type {ObserverOptions} from '../../source/simulator/model/observer.ts';
import type {World, WorldOptions} from '../../source/simulator/model/world.ts';

/** How a finding comes about in the simulated cluster: `12 kill pg_node2` is the simulator's own command, 12 s after the begin. */
export type Staged = {
  steps: readonly string[];
  world?: Partial<WorldOptions>;
  observer?: ObserverOptions;
  /** What no command of the simulator does; at its second. */
  acts?: ReadonlyArray<readonly [at: number, act: (world: World) => void]>;
  /** What pgaf sees of it, where it is mistaken or where the simulator has no such state; the cluster itself is as it is. */
  seen?: (snapshot: Snapshot) => Snapshot;
  /** The advice is followed so many seconds after it is first shown: it is another one by then. */
  later?: number;
  /** Conditions of the remedy ("If …") that are true here. */
  holds?: RegExp;
};
