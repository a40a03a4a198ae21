import type {Lsn} from '../../cluster/lsn.ts';
import {bulkRows, type LossEntry, lossOf} from '../loss.ts';
import {type CommitSeries, kindOf, pause, pauseAfter, type SeenCommit, shapeOf, sizeOf} from './commit-kinds.ts';
import {watchBatches, withLastBatches} from './last-batch.ts';
import {mostCommits} from './scan-script.ts';
import {findSurges} from './surges.ts';

/** `usual` has the newest line of each kind of usual work, in case that was one too many. `doubtful` may each be the last batch of an unusual run. */
export type SortedRuns = {
  unusual: readonly CommitSeries[];
  usual: readonly LossEntry[];
  doubtful: readonly SeenCommit[];
};

/** How many runs there were, and the longest of them. */
type Runs = {count: number; longest: CommitSeries[]};

type Kind = {
  newest: CommitSeries;
  total: number;
  runs: Runs;
  surges: Runs;
  pace: ReturnType<typeof findSurges<SeenCommit>>;
};

/** A kind with more runs than this is the usual work of an application. */
const usualRuns = 10;
const longestRunMs = 6 * 3_600_000;
/** Single rows that have changed for this long, and still do, are the usual work of an application. */
const steadyMs = 60_000;
const mostSchemaCommits = 50_000;
/** Runs that only insert are common and destroy nothing, so fewer of their commits are kept in memory. */
const mostInserts = 1000;

function runOf(commits: readonly SeenCommit[]): readonly CommitSeries[] {
  const [first, last] = [commits[0], commits.at(-1)];
  return first && last ? [{commits: [...commits], total: commits.length, first, last}] : [];
}

function keep(runs: Runs, ended: readonly CommitSeries[]): void {
  runs.count += ended.length;
  runs.longest = [...ended, ...runs.longest].sort((one, other) => other.total - one.total).slice(0, usualRuns);
}

/** The runs that are four times as long as the fifth longest. */
function muchLonger({longest}: Runs): readonly CommitSeries[] {
  const usual = (longest[4] ?? longest[0])?.total ?? 0;
  return longest.filter(({total}) => total >= Math.max(bulkRows, 4 * usual));
}

/** Collects commits in the order of the WAL, until `sorted`. It keeps a few runs of each kind, so its memory does not grow with the WAL. */
export function collectSeries(from: Lsn): {add(commit: SeenCommit): void; sorted(): SortedRuns} {
  const kinds = new Map<string, Kind>();
  const batches = watchBatches();
  let harmless: SeenCommit[] = [];
  let endedAt = 0;

  function add(commit: SeenCommit): void {
    endedAt = Math.max(endedAt, commit.at);
    if (commit.changes.length === 0 && commit.schema.kind !== undefined) {
      if (harmless.push(commit) > mostSchemaCommits) harmless = harmless.slice(mostSchemaCommits / 2);
      return;
    }
    const limits = {pauseMs: pauseAfter(commit), most: commit.changes.length > 0 ? mostCommits : mostInserts};
    const empty = (): CommitSeries => ({commits: [], total: 0, first: commit, last: commit});
    const key = kindOf(commit);
    const kind: Kind = kinds.get(key) ?? {
      newest: empty(),
      total: 0,
      runs: {count: 0, longest: []},
      surges: {count: 0, longest: []},
      pace: findSurges(limits, commits => keep(kind.surges, runOf(commits))),
    };
    kinds.set(key, kind);
    batches.add(commit, key);
    if (commit.at - kind.newest.last.at > pause.load) commit.isAfterLongPause = true;
    if (commit.at - kind.newest.last.at > limits.pauseMs) {
      keep(kind.runs, [kind.newest]);
      kind.newest = empty();
    }
    kind.total += 1;
    kind.newest.last = commit;
    if (++kind.newest.total < limits.most) kind.newest.commits.push(commit);
    else kind.newest.commits = [];
    if (sizeOf(commit) < bulkRows) kind.pace.add(commit);
  }

  const isEndless = ({first, last, total, commits}: CommitSeries) =>
    total > 1 &&
    (total > commits.length ||
      last.at - first.at > longestRunMs ||
      first.lsn < from ||
      (sizeOf(first) === 1 && last.at - first.at > steadyMs && endedAt - last.at <= pause.rows));

  function sortKind({newest, total, runs, surges, pace}: Kind): Omit<SortedRuns, 'doubtful'> & {usualShape?: string} {
    pace.end();
    keep(runs, [newest]);
    const fast = surges.count <= usualRuns ? surges.longest : muchLonger(surges);
    const isFast = new Set(fast.flatMap(({commits}) => commits));
    for (const commit of isFast) commit.isInSurge = true;
    if (runs.count <= usualRuns && !runs.longest.some(isEndless))
      return {
        unusual: [...fast, ...runs.longest.flatMap(({commits}) => runOf(commits.filter(each => !isFast.has(each))))],
        usual: [],
      };
    const unusual = [
      ...fast,
      ...muchLonger(runs).filter(run => !isEndless(run) && !run.commits.some(each => isFast.has(each))),
    ];
    const {last} = newest;
    const commits = (isEndless(newest) ? [last] : newest.commits).filter(each => !isFast.has(each));
    const isShown = last.changes.some(({rows}) => rows !== 1) && !unusual.includes(newest);
    const loss = isShown ? lossOf(last.database, commits, total - commits.length) : undefined;
    return {
      unusual,
      usual: loss === undefined ? [] : [loss],
      ...(sizeOf(last) === 1 && {usualShape: last.database + shapeOf(last.changes)}),
    };
  }

  return {
    add,
    sorted() {
      const all = [...kinds.values()].map(sortKind);
      // A single row that changes as usual is no accident, whatever its commit inserts besides.
      const shapes = new Set(all.map(({usualShape}) => usualShape));
      const isVariant = ({total, first: {database, changes}}: CommitSeries) =>
        total === 1 &&
        changes.length > 0 &&
        changes.every(({rows}) => rows === 1) &&
        shapes.has(database + shapeOf(changes));
      const unusual = [...all.flatMap(each => each.unusual), ...harmless.flatMap(only => runOf([only]))];
      const {runs, doubtful} = withLastBatches(
        unusual.filter(run => run.first.lsn >= from && !isVariant(run)),
        batches.after,
      );
      return {
        unusual: runs,
        doubtful,
        usual: all.flatMap(({usual}) => usual).filter(({lsn}) => lsn >= from),
      };
    },
  };
}
