import {bulkRows, isOfLargeObjects, type LossList, lossOf, type ObjectChange} from '../loss.ts';
import {type CommitSeries, kindOf, pause, pauseAfter, shapeOf, sizeOf, statementsOf} from './commit-kinds.ts';
import type {SortedRuns} from './commit-series.ts';

/*
 * Which commits are one accident? The WAL does not say which session has made a commit, and undo takes back all that a line did. So closeness in time is
 * never enough for changed rows. In doubt, two commits are two lines, and the preview of each offers the other.
 */

/** Joins runs to lines. The newest comes first. */
export function linesOf({unusual, usual, doubtful}: SortedRuns): Pick<LossList, 'losses' | 'harmless'> {
  const bursts = [...Map.groupBy(unusual, ({first}) => first.database)].flatMap(([database, own]) =>
    withUnlinking(burstsOf(own)).flatMap(
      runs =>
        lossOf(
          database,
          runs.flatMap(({commits}) => commits),
        ) ?? [],
    ),
  );
  const lines = [...bursts, ...usual].sort((one, other) => Number(other.lsn - one.lsn));
  const listed = new Set(lines.flatMap(({commits}) => commits));
  const unlisted = doubtful.flatMap(commit => (listed.has(commit) ? [] : (lossOf(commit.database, [commit]) ?? [])));
  return {
    losses: lines.filter(({changes}) => changes.length > 0),
    harmless: [...lines.filter(({changes}) => changes.length === 0), ...unlisted],
  };
}

type Burst = {runs: CommitSeries[]; endedAt: number};

function isOfSchema({first: {schema, changes}}: CommitSeries): boolean {
  return schema.kind !== undefined || changes.some(({rows}) => rows === undefined);
}

/** Joins the runs of one database. */
function burstsOf(unsorted: readonly CommitSeries[]): readonly (readonly CommitSeries[])[] {
  const runs = unsorted.toSorted((one, other) => Number(one.first.lsn - other.first.lsn));
  const ofSchema = runs.filter(isOfSchema);
  const cores = migrationsIn(ofSchema).map(burst => burst.runs);
  const left = new Set(runs);
  for (const run of cores.flat()) left.delete(run);
  const take = (wanted: readonly CommitSeries[]) => wanted.filter(run => left.delete(run));
  const migrations = cores
    .map(core => [...take(newColumnsBefore(core, ofSchema)), ...core])
    .map(own => [...own, ...take(partsWithin(own, runs))]);
  const scripts = new Set<Burst>();
  let recent: readonly Burst[] = [];
  for (const run of [...left].filter(({first}) => first.changes.length > 0)) {
    recent = recent.filter(burst => scripts.has(burst) && run.first.at - burst.endedAt <= pause.batches);
    const earlier = recent
      .filter(burst => continues(burst, run) || follows(burst, run))
      .slice(sizeOf(run.first) < bulkRows ? -1 : 0);
    for (const burst of earlier) scripts.delete(burst);
    const joined = {
      runs: [...earlier.flatMap(burst => burst.runs), run],
      endedAt: Math.max(run.last.at, ...earlier.map(({endedAt}) => endedAt)),
    };
    scripts.add(joined);
    recent = [...recent, joined];
  }
  const harmless = [...left].filter(({first}) => first.changes.length === 0);
  return [...migrations, ...[...scripts].map(burst => burst.runs), ...harmless.map(run => [run])];
}

/**
 * Changes of the schema that follow each other. One begins with the first commit that removes something, because what was created just before an accident
 * is what it destroys. A dump creates its indexes again after it has loaded its rows.
 */
function migrationsIn(runs: readonly CommitSeries[]): readonly Burst[] {
  const bursts: (Burst & {dropped: Set<string>; destroys: boolean})[] = [];
  for (const run of runs) {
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

/** A tool that replaces a column adds the new one first. */
function newColumnsBefore(
  migration: readonly CommitSeries[],
  ofSchema: readonly CommitSeries[],
): readonly CommitSeries[] {
  const changes = migration.flatMap(({first}) => first.changes);
  const replaces = ({kind, oid, column: added = 0}: ObjectChange) => {
    const own = changes.filter(each => each.oid === oid);
    return kind === 'ADD COLUMN' && own.length > 0 && own.every(({column = added}) => column < added);
  };
  const end = ofSchema.findIndex(({first}) => first.lsn === migration[0]?.first.lsn);
  const last = ofSchema.slice(0, end).findLastIndex(({first: {at, additions}}, index) => {
    const isClose = (ofSchema[index + 1]?.first.at ?? at) - at <= pause.statements;
    return !isClose || additions.length === 0 || !additions.every(replaces);
  });
  return ofSchema.slice(last + 1, end);
}

/** Between its first and its last commit, a migration changes the schema, loads the tables that it has created, and fills the columns that it has added. */
function partsWithin(migration: readonly CommitSeries[], runs: readonly CommitSeries[]): readonly CommitSeries[] {
  const [start = 0n, end = 0n] = [migration[0]?.first.lsn, migration.at(-1)?.last.lsn];
  return runs.filter(run => {
    if (run.first.lsn < start || run.last.lsn > end) return false;
    const has = (kind: ObjectChange['kind'], oid: number) =>
      migration.some(
        ({first}) => first.lsn < run.first.lsn && first.additions.some(each => each.kind === kind && each.oid === oid),
      );
    const fills = ({kind, oid, rows = 0}: ObjectChange) =>
      (kind === 'COPY' || rows >= bulkRows) &&
      kind !== 'DELETE' &&
      has(kind === 'UPDATE' ? 'ADD COLUMN' : 'CREATE', oid);
    return isOfSchema(run) || run.commits.every(commit => statementsOf(commit).every(fills));
  });
}

/** A script unlinks large objects right before or after it removes the rows that refer to them: as many of them, or many of both. */
function withUnlinking(bursts: readonly (readonly CommitSeries[])[]): readonly (readonly CommitSeries[])[] {
  const all = bursts.map(runs => {
    const removals = runs
      .flatMap(({commits}) => commits.flatMap(statementsOf))
      .filter(({kind}) => /^(?:DELETE|TRUNCATE|DROP|DROP COLUMN)$/.test(kind));
    return {
      runs: [...runs],
      unlinks: removals.length > 0 && runs.every(({first}) => statementsOf(first).every(isOfLargeObjects)),
      rows: removals.reduce((sum, {rows = bulkRows}) => sum + rows, 0),
      start: runs.reduce((least, {first}) => Math.min(least, first.at), Number.POSITIVE_INFINITY),
      end: runs.reduce((most, {last}) => Math.max(most, last.at), 0),
    };
  });
  for (const objects of all.filter(({unlinks}) => unlinks)) {
    const table = all.find(({unlinks, rows, start, end}) => {
      const waited = Math.max(start - objects.end, objects.start - end);
      const areMany = Math.min(rows, objects.rows) >= bulkRows;
      return (
        !unlinks &&
        (areMany || rows === objects.rows) &&
        waited <= (areMany && rows === objects.rows ? pause.batches : pause.statements)
      );
    });
    table?.runs.push(...objects.runs.splice(0));
  }
  return all.map(({runs}) => runs);
}

/** The batches of a script do the same to about as many rows. Only the last one may be much smaller. */
function continues({runs, endedAt}: Burst, {first, total}: CommitSeries): boolean {
  const size = sizeOf(first);
  if (first.at - endedAt > pauseAfter(first)) return false;
  // Such runs are a surge, and the work around it.
  if (size < bulkRows && runs.some(run => kindOf(run.first) === kindOf(first))) return false;
  return runs.some(run => {
    if (shapeOf(statementsOf(run.first)) !== shapeOf(statementsOf(first))) return false;
    const [least, most] = [Math.min(size, sizeOf(run.first)), Math.max(size, sizeOf(run.first))];
    if (least < bulkRows) return most < 2 * least && shapeOf(run.first.additions) === shapeOf(first.additions);
    return most <= 4 * least || (run.total > 1 && total === 1 && size === least && first.lsn > run.last.lsn);
  });
}

/** A script empties a table right after those that refer to it. */
function follows({runs, endedAt}: Burst, run: CommitSeries): boolean {
  const deletions = ({first}: CommitSeries) =>
    statementsOf(first).filter(({kind, rows = 0}) => kind === 'DELETE' && rows >= bulkRows);
  const referred = runs.flatMap(deletions).flatMap(({refersTo = []}) => refersTo);
  return run.first.at - endedAt <= pause.statements && deletions(run).some(({oid}) => referred.includes(oid));
}
