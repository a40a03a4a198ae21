import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {serverPrograms} from '../connect/postgres-pair.ts';
import {type PlainServer, plainServer} from './plain-server.ts';

const programs = serverPrograms();

describe.skipIf(programs === undefined)('an update of the application inside a row-by-row script', () => {
  let server: PlainServer;
  beforeAll(async () => {
    server = await plainServer(programs ?? '');
  }, 300_000);
  afterAll(() => server.close());

  test('stays, also in a row of the script, and goes back if the user says so', async () => {
    await server.copy('live');
    await server.sql(
      'live',
      'create table tickets as select n as id, 5 as price, false as is_sold, 0 as version from generate_series(1, 30) n; alter table tickets add primary key (id)',
    );
    const update = (set: string, id: number) => `update tickets set ${set}, version = version + 1 where id = ${id};`;
    const script = Array.from({length: 20}, (_, index) => update('price = 0', index + 1));
    const span = await server.accident(
      script.toSpliced(9, 0, update('is_sold = true', 25), update('is_sold = true', 3)).join(''),
    );
    const rows = () =>
      server.sql('live', 'select * from tickets where price <> 5 or is_sold or version > 0 order by id');

    const guessed = await server.compare({...span, isRun: true});
    expect(guessed.accident.differences).toMatchObject([{strangers: {rows: 2, columns: ['is_sold']}}]);
    // The kept changes may be the script's, so the result is not certain.
    expect(await guessed.undo()).toMatchObject({isComplete: false});
    expect(await rows()).toBe('3|5|t|0\n25|5|t|1');

    await server.sql('before', 'drop schema pgaf_undo_differences cascade', 'admin');
    await (await server.compare(span)).undo();
    expect(await rows()).toBe('');
  });
});
