import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {identifier, literal} from '../../text/quoting.ts';
import {keyOf} from './objects.ts';

/** The last value of each sequence by its name, with the sign of its increment. A sequence that has given no value is absent. */
export type SequenceValues = ReadonlyMap<string, {key: string; value: bigint; sign: bigint}>;

export async function readSequences(psql: SqlSession): Promise<SequenceValues> {
  const rows = await psql.json(
    z.array(z.tuple([z.string(), z.string(), z.string(), z.number()])),
    `select coalesce(json_agg(json_build_array(schemaname, sequencename, last_value::text, sign(increment_by))), '[]')
       from pg_sequences where last_value is not null`,
  );
  return new Map(
    rows.map(([schema, name, value, sign]) => [
      `${identifier(schema)}.${identifier(name)}`,
      {key: keyOf({kind: 'SEQUENCE', schema, name}), value: BigInt(value), sign: BigInt(sign)},
    ]),
  );
}

/** The sequences that an accident has removed or turned back. They would give the keys of the old rows again. */
export function rewoundSequences(before: SequenceValues, after: SequenceValues): SequenceValues {
  return new Map(
    [...before].filter(([name, {value, sign}]) => {
      const later = after.get(name)?.value;
      return later === undefined || later * sign < value * sign;
    }),
  );
}

/** A sequence only ever moves forward. The statement of one that does not exist fails. */
export function advancingStatements(sequences: SequenceValues): readonly string[] {
  return [...sequences].map(
    ([name, {value, sign}]) =>
      `select setval(${literal(name)}, ${value}) from ${name} where last_value::numeric * ${sign} <= ${value}::numeric * ${sign}`,
  );
}
