import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {bulkRows} from '../loss.ts';

/** The rows of a run in which values stay as they are, and the columns that the run as a whole has not changed. */
export type UnrelatedRows = {rows: number; columns: readonly string[]};

/** The fields of a `Difference`. */
type Shape = {rows: string; columns: readonly string[]; common: readonly number[]};

const differs = (place: number) => `(was[${place}] is distinct from became[${place}])`;
const isPair = 'was is not null and became is not null and conflict is null';

/**
 * A script that updates row by row changes the same columns in each, and the WAL does not tell its commits from those of the application. So this takes the
 * values out of the difference that few rows share. A row that also lacks one of the script's changes was not the script's at all.
 */
export async function keepUnrelatedRows(
  psql: SqlSession,
  {rows, columns, common}: Shape,
): Promise<UnrelatedRows | undefined> {
  const count = (conditions: readonly string[]) =>
    psql.json(
      z.array(z.number()),
      `select to_json(array[${conditions.map(each => `count(*) filter (where ${each})`).join(', ')}]) from ${rows} where ${isPair}`,
    );
  const [total = 0, ...counts] = await count(['true', ...common.map(differs)]);
  const countOf = (place: number) => counts[common.indexOf(place)] ?? 0;
  const usual = common.filter(place => countOf(place) > total / 2);
  const rare = common.filter(place => countOf(place) > 0 && countOf(place) <= total / 3);
  if (total < bulkRows || usual.length === 0 || rare.length === 0) return undefined;
  const isLikeRun = `(${usual.map(differs).join(' and ')})`;
  const unlike = await count(rare.map(place => `${differs(place)} and not ${isLikeRun}`));
  const foreign = rare.filter((place, index) => unlike[index] !== 0 || countOf(place) <= total / 10);
  if (foreign.length === 0) return undefined;
  const hasForeign = `(${foreign.map(differs).join(' or ')})`;
  const [kept = 0] = await count([hasForeign]);
  await psql.run(
    `delete from ${rows} where ${isPair} and ${hasForeign} and not ${isLikeRun}`,
    `update ${rows} set ${foreign.map(place => `was[${place}] = became[${place}]`).join(', ')} where ${isPair} and ${hasForeign}`,
  );
  return {rows: kept, columns: foreign.map(place => columns[place - 1] ?? '')};
}
