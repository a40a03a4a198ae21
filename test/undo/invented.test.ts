import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {inventAccident} from './invented/accident.ts';
import {contentsOf, differences, laterValues, strays} from './invented/contents.ts';
import {diceOf} from './invented/dice.ts';
import {doLaterWork} from './invented/later-work.ts';
import {inventSchema, rowsInTable} from './invented/schema.ts';
import {type PlainServer, plainServer} from './plain-server.ts';

/** For longer runs, set PGAF_SEEDS=500. To start at another seed, set PGAF_FIRST_SEED=31. */
const first = Number(process.env.PGAF_FIRST_SEED ?? 1);
const seeds = Array.from({length: Number(process.env.PGAF_SEEDS ?? 30)}, (_, index) => first + index);
const programs = serverPrograms();

describe.skipIf(programs === undefined)(
  'invented accidents, against a database that got the later work without them',
  () => {
    let server: PlainServer;
    beforeAll(async () => {
      server = await plainServer(programs ?? '');
    }, 300_000);
    afterAll(() => server.close());

    /** The lines of pg_dump. A column that came back is the last of its table. */
    async function schemaOf(database: string, isReordered: boolean): Promise<string[]> {
      const dump = await server.run(database, ['pg_dump', '--schema-only', '--exclude-schema=pgaf_undo_*']);
      const lines = dump.split('\n').filter(line => !/^\\(?:un)?restrict/.test(line));
      return isReordered ? lines.map(line => line.replace(/,$/, '')).sort() : lines;
    }

    test.each(seeds)('seed %i', async seed => {
      const dice = diceOf(seed);
      const {tables, statements} = inventSchema(dice);
      const mistakes = inventAccident(dice, tables);
      const names = [...tables.map(({name}) => name), 'log'];
      await server.copy('live');
      await server.sql('live', statements);
      const span = await server.accident(mistakes);
      await server.copy('oracle', 'before');
      const [live, oracle] = await Promise.all([server.client('live'), server.client('oracle')]);
      onTestFinished(async () => void (await Promise.all([live.end(), oracle.end()])));
      const [before, after] = await Promise.all([contentsOf(oracle, names), contentsOf(live, names)]);
      const commits = await doLaterWork(dice, tables, live, oracle);
      const [wanted, present] = await Promise.all([contentsOf(oracle, names), contentsOf(live, names)]);

      const {isComplete, tallies, leftovers, reordered} = await (await server.compare(span)).undo();
      const result = await contentsOf(live, names);
      const story = [
        statements,
        mistakes,
        ...commits.map(each => JSON.stringify(each)),
        JSON.stringify({tallies, leftovers}),
      ].join('\n');
      const isIn = (list: readonly (readonly string[])[]) => (row: readonly string[]) =>
        list.some(each => each.join() === row.join());

      expect(laterValues(result), `a later commit is lost\n${story}`).toEqual(
        expect.arrayContaining(laterValues(present)),
      );
      const count = (contents: typeof result, [table, tag]: readonly [string, string]) =>
        contents.get(table)?.get(tag)?.length ?? 0;
      const changed = differences(present, result);
      const doubled = changed.filter(
        row =>
          count(result, row) >
          Math.max(count(present, row), count(wanted, row), count(after, row) === 0 ? count(before, row) : 0),
      );
      expect(doubled, `a row is doubled, or back after the application has deleted it\n${story}`).toEqual([]);
      expect(strays(present, tables), `a row has another parent\n${story}`).toEqual(
        expect.arrayContaining(strays(result, tables)),
      );

      const wrong = differences(result, wanted);
      const isReordered = reordered.length > 0;
      if (leftovers.length === 0)
        expect(await schemaOf('live', isReordered), story).toEqual(await schemaOf('oracle', isReordered));
      if (commits.length === 0) expect(isComplete, `nothing was in the way\n${story}`).toBe(true);
      if (isComplete) expect(wrong, `done with a difference\n${story}`).toEqual([]);

      // A row of the accident that is not as in the oracle is in a side table, or a part of its table is named.
      const named: string[][] = [];
      for (const {name, conflicts = [], conflictsIn} of tallies)
        if (conflicts.length > 0)
          named.push(...(await live.query(`select tag from ${conflictsIn}`)).rows.map(({tag}) => [name, tag]));
      const isLeftOver = (name: string) =>
        leftovers.some(({label}) => label.includes(tables.find(each => each.name === name)?.ownName ?? name));
      const unnamed = wrong
        .filter(isIn(differences(before, after)))
        .filter(row => !isIn(named)(row) && !isLeftOver(row[0]) && row[0] !== 'log');
      expect(unnamed, `a difference is not named\n${story}`).toEqual([]);

      for (const {name} of isComplete ? tables.filter(({hasSequence}) => hasSequence) : []) {
        const query = `select nextval(pg_get_serial_sequence($1, 'id')) > ${rowsInTable} as is_new`;
        expect((await live.query(query, [name])).rows, `the sequence gives an old key\n${story}`).toEqual([
          {is_new: true},
        ]);
      }
    });
  },
);
