import pg from 'pg';
import type {Dice} from '../../dice.ts';
import {referring, rowsInTable, type Table} from './schema.ts';

/** A value as SQL takes it. */
const quoted = (value: unknown) => (value === null || value === undefined ? 'null' : pg.escapeLiteral(String(value)));

/** One commit of an application that sees the database as the accident has left it. */
async function nextStatement(dice: Dice, live: pg.Client, table: Table, step: number): Promise<string> {
  const {name, parent, key, hasSequence} = table;
  const rowsOf = async (of: string) =>
    (await live.query(`select to_jsonb(t) as row from ${of} t order by tag`)).rows.map(({row}) => row);
  const kind = dice.pick(['insert', 'insert', 'note', 'amount', 'delete']);
  if (kind !== 'insert') {
    const {tag} = dice.pick(await rowsOf(name));
    const one = `(tableoid, ctid) = (select tableoid, ctid from ${name} t where tag = ${quoted(tag)} order by to_jsonb(t) limit 1)`;
    if (kind === 'delete') return `delete from ${name} where ${one}`;
    return `update ${name} set ${kind === 'note' ? `note = 'L${step}'` : `amount = ${5000 + step}`} where ${one}`;
  }
  // A key that the application chooses may be one that the accident has freed.
  const n = dice.oneIn(2) ? 1 + dice.below(rowsInTable) : 50 + step;
  const values: Record<string, string> = {
    tag: `'later ${step}'`,
    email: `'${dice.oneIn(3) ? dice.below(rowsInTable) : 50 + step}@example.com'`,
  };
  for (const column of key) values[column.name] = column.value(`${n}`);
  if (hasSequence)
    values.id = (await live.query(`select nextval(pg_get_serial_sequence(${quoted(name)}, 'id')) as id`)).rows[0].id;
  const [above] = parent
    ? await rowsOf(parent.name)
        .then(rows => [dice.pick(rows)])
        .catch(() => [])
    : [];
  if (above !== undefined)
    for (const column of ['parent_tag', ...referring(table)])
      values[column] = quoted(above[column.slice('parent_'.length)]);
  return `insert into ${name} (${Object.keys(values)}) overriding system value values (${Object.values(values)})`;
}

/** Gives the oracle each commit that `live` has accepted. Returns them, and whether the oracle has accepted them too. */
export async function doLaterWork(
  dice: Dice,
  tables: readonly Table[],
  live: pg.Client,
  oracle: pg.Client,
  {count, done}: {count: number; done: number},
) {
  const commits: {statement: string; isInOracle: boolean}[] = [];
  const succeeds = (client: pg.Client, statement: string) =>
    client.query(statement).then(
      () => true,
      () => false,
    );
  for (let step = done + count; step > done; step--) {
    const statement = await nextStatement(dice, live, dice.pick(tables), step).catch(() => undefined);
    if (statement !== undefined && (await succeeds(live, statement)))
      commits.push({statement, isInOracle: await succeeds(oracle, statement)});
  }
  return commits;
}
