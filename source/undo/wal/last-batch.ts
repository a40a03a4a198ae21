import {bulkRows} from '../loss.ts';
import {
  type CommitSeries,
  isRoundBatch,
  kindOf,
  pause,
  type SeenCommit,
  sizeOf,
  statementsOf,
  stepOf,
} from './commit-kinds.ts';

/**
 * The last batch of a script has what is left, so it is of another kind than the rest, and may look like the work of the application. This keeps the first
 * smaller commit of each kind that has done the same as a batch, shortly after it.
 */
export function watchBatches(): {
  add(commit: SeenCommit, kind: string): void;
  after(batch: SeenCommit): readonly SeenCommit[];
} {
  const newest = new Map<string, Map<string, SeenCommit>>();
  const followers = new WeakMap<SeenCommit, Map<string, SeenCommit>>();
  return {
    add(commit, kind) {
      const step = commit.database + stepOf(commit);
      for (const [other, batch] of newest.get(step) ?? []) {
        const own = followers.get(batch) ?? new Map<string, SeenCommit>();
        if (other !== kind && sizeOf(commit) < sizeOf(batch) && commit.at - batch.at <= pause.batches && !own.has(kind))
          followers.set(batch, own.set(kind, commit));
      }
      if (sizeOf(commit) >= bulkRows && commit.changes.length > 0)
        newest.getOrInsert(step, new Map()).set(kind, commit);
    },
    after: batch => [...(followers.get(batch)?.values() ?? [])],
  };
}

/** Gives each run its last batch. `doubtful` are the commits that may be one, or the application's. */
export function withLastBatches(
  runs: readonly CommitSeries[],
  after: (batch: SeenCommit) => readonly SeenCommit[],
): {runs: readonly CommitSeries[]; doubtful: readonly SeenCommit[]} {
  const alone = new Set(runs.flatMap(({total, first}) => (total === 1 ? first : [])));
  const followers = new Set(runs.flatMap(({last}) => after(last)));
  const applicationKinds = new Set(
    runs.flatMap(({first}) => (sizeOf(first) < bulkRows && !followers.has(first) ? kindOf(first) : [])),
  );
  const [joined, doubtful] = [new Set<SeenCommit>(), new Set<SeenCommit>()];
  const longer = runs
    .toSorted((one, other) => other.total - one.total)
    .map(run => {
      const {commits, first, last, total} = run;
      if (joined.has(first) || (total === 1 && !isRoundBatch(first))) return run;
      const longestPause = commits.reduce(
        (most, {at}, index) => Math.max(most, at - (commits[index - 1]?.at ?? at)),
        0,
      );
      const onTime = after(last).filter(({at}) => at - last.at <= 2 * longestPause + pause.statements);
      const [tail, rival] = onTime;
      const earlier = commits.slice(0, -1);
      const isQuiet = rival === undefined && earlier.every(each => after(each).length === 0);
      const hasEnded = total > 1 && earlier.every(each => sizeOf(each) > sizeOf(last));
      // One round number is weak evidence, and a reverted UPDATE would overwrite what the application wrote.
      const isProven = total > 1 || statementsOf(first).every(({kind}) => kind === 'DELETE');
      if (
        tail === undefined ||
        !isQuiet ||
        hasEnded ||
        !isProven ||
        applicationKinds.has(kindOf(tail)) ||
        !alone.delete(tail)
      ) {
        for (const each of onTime) doubtful.add(each);
        return run;
      }
      joined.add(tail);
      return {...run, commits: [...commits, tail], total: total + 1, last: tail};
    });
  return {runs: longer.filter(({first}) => !joined.has(first)), doubtful: [...doubtful.difference(joined)]};
}
