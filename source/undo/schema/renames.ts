import * as z from 'zod';
import type {SqlSession} from '../../exec/psql-session.ts';
import {literal, plainIdentifier} from '../../text/quoting.ts';

/*
 * Undo pairs tables and columns by their names. So while they are compared, what was renamed has the same name in both copies as on the primary. It gets its
 * old name back last.
 */

const named = z.object({oid: z.number(), column: z.number(), name: z.string(), relation: z.string()});

/** A table, an index, a sequence or a view. With a `column` above 0, it is that column of it. */
type NamedObject = z.infer<typeof named>;

export type ObjectNames = ReadonlyMap<string, NamedObject>;

/** `name` is the one from before the accident. */
export type ObjectRename = NamedObject & {key: string; later: string; present: string};

export async function readNames(psql: SqlSession): Promise<ObjectNames> {
  const all = await psql.json(
    z.array(named),
    `select coalesce(json_agg(named), '[]') from (select c.oid::bigint, number as column, name, c.oid::regclass as relation from pg_class c,
        lateral (select 0, relname union all select attnum, attname from pg_attribute
          where attrelid = c.oid and relkind in ('r', 'p') and attnum > 0 and not attisdropped and attinhcount = 0) as names (number, name)
      where c.oid >= 16384 and relkind in ('r', 'p', 'i', 'I', 'S', 'v', 'm') and relpersistence <> 't' and relnamespace <> 'pg_toast'::regnamespace) as named`,
  );
  return new Map(all.map(each => [`${each.oid} ${each.column}`, each]));
}

export function renamesIn(before: ObjectNames, after: ObjectNames, now: ObjectNames): readonly ObjectRename[] {
  return [...before].flatMap(([key, old]) => {
    const later = after.get(key)?.name ?? old.name;
    return later === old.name ? [] : {...old, key, later, present: now.get(key)?.name ?? later};
  });
}

/** A statement that works whatever name the object has. */
export function renaming({oid, column}: NamedObject, name: string): string {
  const old =
    column === 0
      ? `select relname from pg_class where oid = ${oid}`
      : `select attname from pg_attribute where attrelid = ${oid} and attnum = ${column}`;
  const statement = `alter table %1$s rename ${column === 0 ? '' : '%2$I '}to %3$I`;
  return `do ${literal(`begin if (${old}) <> ${literal(name)} then execute format('${statement}', ${oid}::regclass, (${old}), ${literal(name)}); end if; end`)};\n`;
}

/** Returns those that have the name now. One may need a name that another frees. */
export async function giveNames(
  psql: SqlSession,
  renames: readonly ObjectRename[],
  which: 'name' | 'present',
): Promise<readonly ObjectRename[]> {
  const statements = renames.map(each => renaming(each, each[which]));
  const answers = (await psql.attempt([...statements, ...statements])).slice(renames.length);
  return renames.filter((_, index) => answers[index]?.error === undefined);
}

export function renameLabel({column, relation, name}: NamedObject): string {
  const own = relation.replace(/^public\./, '');
  return `the name ${column === 0 ? own : `${own}.${plainIdentifier(name)}`}`;
}
