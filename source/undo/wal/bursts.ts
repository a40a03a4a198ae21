import type {Lsn} from '../../cluster/lsn.ts';
import {type Commit, type Loss, lossOf} from '../loss.ts';
import {mostCommits} from './scan-script.ts';

/*
 * Which commits are one accident? Undo takes back all that they did, so a commit of the application must not get among them. In doubt, two commits are
 * two lines.
 */

/** What a commit does to the schema: it only `removes` things, it `changes` or adds some, or it leaves it alone. `created` and `dropped` name its indexes. */
export type SchemaWork = {
  kind: 'removes' | 'changes' | undefined;
  created: readonly string[];
  dropped: readonly string[];
};

export type SeenCommit = Commit & {database: string; schema: SchemaWork};

/** Commits of one kind that follow each other closely. `total` also counts those that are no longer kept. */
type Run = {commits: SeenCommit[]; total: number; first: SeenCommit; last: SeenCommit};

type Kind = {runs: Run[]; count: number; earlier: number};

/** A kind with more runs than this is the usual work of an application. */
const usualRuns = 10;
/** The longest pauses, in milliseconds: between the batches of a script, between its single rows, between two statements, and while a dump loads its rows. */
const pause = {batches: 10_000, rows: 1000, statements: 2000, load: 600_000};
const longestRunMs = 6 * 3_600_000;
/** Single rows that have changed for this long, and still do, are the usual work of an application. */
const steadyMs = 60_000;
const mostSchemaCommits = 50_000;

function rowsOf({changes}: Commit): number {
  return Math.max(0, ...changes.map(({rows = 0}) => rows));
}

function isSingleRow({changes}: Commit): boolean {
  return changes.every(({rows}) => rows === 1);
}

function isOfSchema({schema, changes}: SeenCommit): boolean {
  return schema.kind !== undefined || changes.some(({rows}) => rows === undefined);
}

/** Two commits are of one kind if they do the same to the same tables, and their numbers of rows are between the same powers of four. */
function kindOf(commit: SeenCommit): string {
  const rows = rowsOf(commit);
  const what = commit.changes.map(({kind, name}) => `${kind} ${name}`).toSorted();
  return JSON.stringify([commit.database, what, rows < 2 ? rows : 2 + Math.floor(Math.log2(rows) / 2)]);
}

/** Collects commits in the order of the WAL. It keeps a few runs of each kind, so its memory does not grow with the WAL. */
export function collectBursts(from: Lsn): {add(commit: SeenCommit): void; losses(): readonly Loss[]} {
  const kinds = new Map<string, Kind>();
  let harmless: SeenCommit[] = [];
  let endedAt = 0;

  function add(commit: SeenCommit): void {
    endedAt = commit.at;
    if (commit.changes.length === 0) {
      if (harmless.push(commit) > mostSchemaCommits) harmless = harmless.slice(mostSchemaCommits / 2);
      return;
    }
    const key = kindOf(commit);
    const kind = kinds.get(key) ?? {runs: [], count: 0, earlier: 0};
    kinds.set(key, kind);
    const run = kind.runs.at(-1);
    if (run !== undefined && commit.at - run.last.at <= (isSingleRow(commit) ? pause.rows : pause.batches)) {
      Object.assign(run, {last: commit, total: run.total + 1});
      if (run.total < mostCommits) run.commits.push(commit);
      return;
    }
    kind.count += 1;
    if (kind.count > usualRuns) kind.earlier += kind.runs.splice(0).reduce((sum, {total}) => sum + total, 0);
    kind.runs.push({commits: [commit], total: 1, first: commit, last: commit});
  }

  /** Of the usual work, only the newest commit of several rows is listed, in case it was one too many. */
  function sorted({runs, count, earlier}: Kind): {unusual: readonly Run[]; usual: readonly Loss[]} {
    const isEndless = ({first, last, total}: Run) =>
      total > 1 &&
      (total >= mostCommits ||
        last.at - first.at > longestRunMs ||
        first.lsn < from ||
        (isSingleRow(first) && last.at - first.at > steadyMs && endedAt - last.at <= pause.rows));
    const newest = runs.at(-1);
    if (newest === undefined || (count <= usualRuns && !runs.some(isEndless))) return {unusual: runs, usual: []};
    const commits = isEndless(newest) ? [newest.last] : newest.commits;
    const alike = earlier + runs.reduce((sum, {total}) => sum + total, 0) - commits.length;
    const loss = isSingleRow(newest.last) ? undefined : lossOf(newest.last.database, commits, alike);
    return {unusual: [], usual: loss === undefined ? [] : [loss]};
  }

  return {
    add,
    losses() {
      const all = [...kinds.values()].map(sorted);
      const runs = [
        ...all.flatMap(({unusual}) => unusual),
        ...harmless.map(only => ({commits: [only], total: 1, first: only, last: only})),
      ];
      const byDatabase = Map.groupBy(
        runs.filter(({first}) => first.lsn >= from),
        ({first}) => first.database,
      );
      const bursts = [...byDatabase].flatMap(([database, own]) =>
        burstsOf(own).flatMap(commits => lossOf(database, commits) ?? []),
      );
      return [...bursts, ...all.flatMap(({usual}) => usual)]
        .filter(({lsn, changes}) => lsn >= from && changes.length > 0)
        .sort((one, other) => Number(other.lsn - one.lsn));
    },
  };
}

type Burst = {runs: Run[]; endedAt: number};

/** Joins the runs of one database. */
function burstsOf(unsorted: readonly Run[]): readonly (readonly SeenCommit[])[] {
  const runs = unsorted.toSorted((one, other) => Number(one.first.lsn - other.first.lsn));
  const migrations = migrationsIn(runs);
  const taken = new Set(migrations.flatMap(burst => burst.runs));
  const scripts: Burst[] = [];
  for (const run of runs.filter(each => !taken.has(each) && each.first.changes.length > 0)) {
    const around = migrations.find(({runs: own}) => isWithin(run, own));
    const burst = around ?? scripts.findLast(each => continues(each, run));
    if (burst === undefined) scripts.push({runs: [run], endedAt: run.last.at});
    else Object.assign(burst, {runs: [...burst.runs, run], endedAt: Math.max(burst.endedAt, run.last.at)});
  }
  return [...migrations, ...scripts].map(burst => burst.runs.flatMap(({commits}) => commits));
}

/**
 * Changes of the schema that follow each other. One begins with the first commit that removes something, because what was created just before an accident
 * is what it destroys. A dump creates its indexes again after it has loaded its rows.
 */
function migrationsIn(runs: readonly Run[]): readonly Burst[] {
  const bursts: (Burst & {dropped: Set<string>; destroys: boolean})[] = [];
  for (const run of runs.filter(({first}) => isOfSchema(first))) {
    const {at, schema, changes} = run.first;
    const burst = bursts.at(-1);
    const waited = at - (burst?.endedAt ?? Number.NEGATIVE_INFINITY);
    const rebuilds =
      burst?.destroys === true && changes.length === 0 && schema.created.some(name => burst.dropped.has(name));
    const isAlone = [run, ...(burst?.runs ?? [])].some(({first}) => first.changes[0]?.kind === 'DROP DATABASE');
    const fits = burst !== undefined && !isAlone && (burst.destroys || changes.length > 0 || schema.kind === 'removes');
    if (fits && (waited <= pause.statements || (rebuilds && waited <= pause.load))) {
      burst.runs.push(run);
      Object.assign(burst, {endedAt: run.last.at, destroys: burst.destroys || changes.length > 0});
      for (const name of schema.dropped) burst.dropped.add(name);
      continue;
    }
    if (burst?.destroys === false) bursts.pop();
    if (changes.length > 0 || schema.kind === 'removes')
      bursts.push({runs: [run], endedAt: run.last.at, dropped: new Set(schema.dropped), destroys: changes.length > 0});
  }
  return bursts.filter(({destroys}) => destroys);
}

/** Several rows that change between two commits of a migration are a part of it. */
function isWithin({first, last}: Run, runs: readonly Run[]): boolean {
  return (
    !isSingleRow(first) && runs.some(each => each.first.lsn < first.lsn) && runs.some(each => each.last.lsn > last.lsn)
  );
}

/** A script deletes from one table after the other, and its last batch is smaller. Only an UPDATE in batches continues with another. */
function continues({runs, endedAt}: Burst, {first, total}: Run): boolean {
  const [{kind, name} = {kind: '', name: ''}] = first.changes;
  return runs.some(run => {
    const [other] = run.first.changes;
    if (isSingleRow(run.first) || other?.kind !== kind) return false;
    const isBatch = run.total > 1 && other.name === name && first.at - endedAt <= pause.batches;
    if (isSingleRow(first))
      return isBatch && total === 1 && first.lsn > run.last.lsn && first.at - endedAt <= pause.rows;
    if (isBatch) return rowsOf(first) <= 4 * rowsOf(run.first);
    const isBeside = run.total > 1 && first.at - run.first.at > pause.statements && first.lsn < run.last.lsn;
    return kind === 'DELETE' && !isBeside && first.at - endedAt <= pause.statements;
  });
}
