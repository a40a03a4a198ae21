import type {LeaderStatus} from '../../cluster/readings/containers/watcher-reading.ts';

/** A watcher that has answered in the last seconds. `rank` is the place of its host in `inOrderOfLead`. */
export type LeaderCandidate = {
  rank: number;
  lead?: Pick<LeaderStatus, 'since' | 'continuesFrom' | 'wasAlone' | 'flaw'> | undefined;
  /** When its alert state was saved. A watcher knows that only of itself. */
  savedAt?: number;
};

/** The states of watchers that have stopped together differ by less. */
const togetherMs = 30_000;

/** Whether a leader began without a part of the past that this watcher knows, as when a VM that was off boots first after a power failure. */
export function knowsMore({savedAt = 0}: LeaderCandidate, leader: LeaderCandidate | undefined): boolean {
  const {since = 0, continuesFrom = savedAt} = leader?.lead ?? {};
  return savedAt > continuesFrom + togetherMs && savedAt < since;
}

/**
 * Whether a watcher should lead now. Each watcher decides alone, from those that it hears. So watchers that are cut off from each other all lead, and a
 * message comes twice rather than not at all.
 */
export function shouldLead(self: LeaderCandidate, heard: readonly LeaderCandidate[]): boolean {
  if (self.lead !== undefined) return leaderAmong([self, ...heard]) === self;
  const leader = leaderAmong(heard);
  if (knowsMore(self, leader)) return true;
  if (leader !== undefined && leader.lead?.flaw === undefined) return false;
  return heard.every(({rank, lead}) => lead !== undefined || rank > self.rank);
}

/** The one that stays if several lead: one that works, then one that was not cut off, then the one that has taken over last. */
export function leaderAmong<Each extends LeaderCandidate>(watchers: readonly Each[]): Each | undefined {
  const leads = watchers.flatMap(watcher => (watcher.lead === undefined ? [] : [{watcher, ...watcher.lead}]));
  leads.sort(
    (a, b) =>
      Number(a.flaw !== undefined) - Number(b.flaw !== undefined) ||
      Number(a.wasAlone) - Number(b.wasAlone) ||
      b.since - a.since ||
      a.watcher.rank - b.watcher.rank,
  );
  return leads[0]?.watcher;
}
