import type {Dice} from '../../dice.ts';
import {referring, type Table} from './schema.ts';

/** What people do by mistake. `some` is a condition for some rows. */
function mistakes(table: Table, some: string, count: number): readonly string[] {
  const {name, key, parent, ownName} = table;
  const columns = `tag, parent_tag, note, day${referring(table)
    .map(each => `, ${each}`)
    .join('')}`;
  const own = key.filter(each => each.name !== 'day');
  const moved = parent?.key.map(each => `parent_${each.name} = ${each.value('9')}`) ?? [];
  return [
    `delete from ${name}`,
    `delete from ${name} where ${some}`,
    `delete from ${name} where ctid = (select min(ctid) from ${name})`,
    `truncate ${name} cascade`,
    `truncate ${name} restart identity cascade`,
    `update ${name} set note = 'oops'`,
    `update ${name} set amount = amount * 100, mood = 'tired' where ${some}`,
    `update ${name} set data = null, marks = '{}', email = null where ${some}`,
    `update ${name} set day = 3 - day where ${some}`,
    `update ${name} set id = id + 100 where ${some}`,
    ...(parent
      ? [
          `update ${name} set ${moved} where ${some}`,
          `update ${name} set ${referring(table).map(each => `${each} = null`)}`,
        ]
      : []),
    `insert into ${name} (${[columns, ...own.map(each => each.name)]}) overriding system value
       select ${[columns.replace('tag', `'accident ${count} ' || tag`), ...own.map(each => each.value(`(${200 * count} + (row_number() over ())::int)`))]} from ${name} where ${some}`,
    `drop table ${name} cascade`,
    `drop table ${name} cascade; create table ${name} (id serial primary key, tag text, parent_tag text, note text)`,
    `alter table ${name} drop column note cascade`,
    `alter table ${name} drop column amount cascade`,
    `alter table ${name} drop column id cascade`,
    `alter table ${name} alter amount type int`,
    `alter table ${name} alter note type varchar(3) using left(note, 3)`,
    `alter table ${name} add column extra text default '${ownName}', drop column marks`,
    `alter table ${name} drop constraint to_parent; delete from ${parent?.name}`,
    `revoke all on ${name} from reader; alter table ${name} disable row level security; delete from ${name} where ${some}`,
    'drop table early_1',
    'drop schema sales cascade',
    'drop type mood cascade',
  ];
}

/** One to three mistakes. One that PostgreSQL refuses is followed by the next. */
export function inventAccident(dice: Dice, tables: readonly Table[]): string {
  const statements = Array.from({length: dice.pick([1, 1, 2, 3])}, (_, index) => {
    const tries = Array.from({length: 4}, () => {
      const some = dice.pick(['day = 1', 'day < 2', "tag like '% 1%'", "tag like '% 2'"]);
      return dice.pick(mistakes(dice.pick(tables), some, index + 1));
    });
    return firstAccepted(tries);
  });
  return statements.join('\n');
}

function firstAccepted(tries: readonly string[]): string {
  const body = tries.reduceRight(
    (rest, mistake) => `begin ${mistake}; set constraints all immediate; exception when others then ${rest} end;`,
    'null;',
  );
  return `do $$ ${body} $$;`;
}

/** The commits of a script that works on one table in batches or row by row, or those of a migration that is mostly about it. */
export function inventCommits(dice: Dice, tables: readonly Table[], table: Table): readonly string[] {
  if (dice.oneIn(2))
    return Array.from({length: 2 + dice.below(3)}, (_, index) =>
      firstAccepted(
        [table, table, dice.pick(tables), table]
          .slice(dice.below(3))
          .map(each => dice.pick(mistakes(each, 'day < 2', index + 1))),
      ),
    );
  const batches = dice.oneIn(3)
    ? [1, 2, 3, 4, 5, 6].map(n => `tag = '${table.ownName} ${n}'`)
    : [0, 1, 2, 3].map(day => `day = ${day}`);
  const picks = [dice.oneIn(3) ? 0 : dice.below(5), 1];
  return batches.map((some, index) => {
    const all = mistakes(table, some, index + 1).filter(each => /^(?:delete|update)/.test(each) && each.endsWith(some));
    return firstAccepted(picks.flatMap(pick => all[pick] ?? []));
  });
}
