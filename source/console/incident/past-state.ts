import type {KeeperState} from '../../docker/keeper-state.ts';
import type {Reach} from '../../triage/reach.ts';
import type {Missing} from '../../triage/sources/read-sources.ts';
import type {Story} from '../../triage/story/story.ts';

/** What the console knows by now of what has happened. Times are those of the hosts' clocks, corrected where they differ. */
export type PastState = {
  story: Story;
  /** State files of pg_autoctl, by the names of nodes. */
  keepers: ReadonlyMap<string, KeeperState>;
  reach: readonly Reach[];
  missing: readonly Missing[];
  /** Questions to the hosts, and how many were answered or given up; undefined: none was asked yet. */
  asked: {answered: number; of: number} | undefined;
};

export const nothingPast: PastState = {
  story: {lines: [], failovers: []},
  keepers: new Map(),
  reach: [],
  missing: [],
  asked: undefined,
};

/** Whether answers are still on their way. */
export function isReading({asked}: PastState): boolean {
  return asked !== undefined && asked.answered < asked.of;
}
