import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {lsnAt} from '../../source/cluster/lsn.ts';
import {valueOrThrow} from '../../source/exec/psql-session.ts';
import {doubtsOf} from '../../source/undo/doubts.ts';
import {destroys, type LossList, type ObjectChange} from '../../source/undo/loss.ts';
import {partText, wholeLine} from '../../source/undo/parts.ts';
import {targetOfLine, targetOfTime, targetSince} from '../../source/undo/undo-target.ts';
import {linesOf} from '../../source/undo/wal/bursts.ts';
import {collectSeries} from '../../source/undo/wal/commit-series.ts';
import {diceOf} from '../dice.ts';

type Step = readonly [ms: number, ...changes: ObjectChange[]];

const oids = {users: 1, posts: 2, visits: 3};
const did = (kind: ObjectChange['kind'], name: keyof typeof oids, rows?: number): ObjectChange => ({
  kind,
  name,
  oid: oids[name],
  ...(rows && {rows, refersTo: name === 'posts' ? [1] : []}),
});
const lsnOf = (index: number) => lsnAt(BigInt(index + 1)) ?? expect.unreachable();
const every = (ms: number, length: number, from: number, change: ObjectChange) =>
  Array.from({length}, (_, index): Step => [from + index * ms, change]);

function listOf(steps: readonly Step[]): LossList {
  const runs = collectSeries(lsnOf(0));
  for (const [index, [at, ...all]] of steps.toSorted(([one], [other]) => one - other).entries())
    runs.add({
      ...{transactions: [index + 100], at, lsn: lsnOf(index), whole: lsnOf(index), database: 'shop'},
      ...{changes: all.filter(destroys), additions: all.filter(each => !destroys(each))},
      schema: {kind: all.some(({rows}) => rows === undefined) ? 'changes' : undefined, created: [], dropped: []},
    });
  const tables = Object.entries(oids).map(([ownName, oid]) => ({
    database: 'shop',
    schema: 'public',
    ownName,
    oids: [oid],
  }));
  return {
    since: 0,
    listedSince: 0,
    doubt: undefined,
    tables,
    history: {files: [], running: [], schemaCommits: []},
    ...linesOf(runs.sorted()),
  };
}
const inOrder = (...commits: readonly (ObjectChange | ObjectChange[])[]) =>
  commits.map((each, index): Step => [1 + index * 50, ...[each].flat()]);
const deleted = (name: keyof typeof oids, rows = 1) => did('DELETE', name, rows);

test.each<[string, Step[], string[]]>([
  ['unrelated tables', inOrder(deleted('users', 90), deleted('visits', 30)), ['DELETE 90 users', 'DELETE 30 visits']],
  [
    'a table after those that refer to it',
    inOrder(deleted('posts', 90), deleted('users', 30)),
    ['DELETE 120 posts, users (2 commits)'],
  ],
  [
    'a few rows between batches',
    inOrder(deleted('users', 900), deleted('users', 12), deleted('users', 900)),
    ['DELETE 1,800 users (2 commits)', 'DELETE 12 users'],
  ],
  [
    'a loop with cascades',
    inOrder(deleted('users'), [deleted('posts', 70), deleted('users')], deleted('users')),
    ['DELETE 73 posts, users (3 commits)'],
  ],
  [
    'rows that change in a migration',
    inOrder(did('DROP', 'posts'), did('UPDATE', 'users', 40), did('DROP', 'visits')),
    ['DROP posts, visits (2 commits)', 'UPDATE 40 users'],
  ],
  ['rows that are inserted afterwards', inOrder(deleted('users', 90), did('INSERT', 'users', 30)), ['DELETE 90 users']],
  [
    'a run that is much longer than usual',
    [...every(5000, 30, 0, deleted('users')), ...every(400, 40, 200_000, deleted('users'))],
    ['DELETE 40 users (40 commits)'],
  ],
])('undo lists the right lines for %s', (_, steps, lines) =>
  expect(listOf(steps).losses.map(partText).reverse()).toEqual(lines),
);

const batches = (...sizes: number[]) => inOrder(...sizes.map(rows => deleted('users', rows)));
const guessed = "counts as the script's last batch";
const usualDeletes = every(5000, 30, -200_000, deleted('users'));

test.each<[string, Step[], string, string[]]>([
  ['a last batch of five rows', batches(100, 100, 100, 5), 'DELETE 305 users (4 commits)', [`5 users ${guessed}`]],
  ['a last batch of one row', batches(100, 100, 1), 'DELETE 201 users (3 commits)', [`1 users ${guessed}`]],
  ['one batch and a rest', batches(100, 5), 'DELETE 105 users (2 commits)', [`5 users ${guessed}`]],
  ['a last batch of twelve rows', batches(100, 100, 12), 'DELETE 212 users (3 commits)', []],
  [
    'a row like one that the application deleted an hour before',
    [[-3_600_000, deleted('users')], ...batches(100, 100, 1)],
    'DELETE 200 users (2 commits)',
    ['DELETE 1 users may belong'],
  ],
  ['one statement and a row of the application', batches(97, 1), 'DELETE 97 users', []],
  ['a row after the last batch', batches(100, 100, 70, 1), 'DELETE 270 users (3 commits)', ['DELETE 1 users']],
  ['a small batch among large ones', batches(100, 3, 100), 'DELETE 200 users (2 commits)', ['DELETE 3 users']],
  [
    'a last batch that looks like the application',
    [...usualDeletes, ...batches(100, 100, 1)],
    'DELETE 200 users (2 commits)',
    ['DELETE 1 users'],
  ],
  [
    'one UPDATE and a rest',
    inOrder(did('UPDATE', 'users', 100), did('UPDATE', 'users', 5)),
    'UPDATE 100 users',
    ['UPDATE 5 users'],
  ],
  [
    'a script that sleeps for a minute',
    [...every(60_000, 2, 0, deleted('users', 100)), [120_000, deleted('users', 5)]],
    'DELETE 100 users',
    ['DELETE 100 users', 'DELETE 5 users'],
  ],
  [
    'the same mistake after its undo',
    [...every(60_000, 2, 0, deleted('users', 100)), [30_000, did('INSERT', 'users', 100)]],
    'DELETE 100 users',
    [],
  ],
  [
    'a run of 20,000 commits',
    every(10, 20_000, 0, deleted('users', 20)),
    'DELETE 20 users (and 19,999 earlier like it)',
    ['19999 earlier commits'],
  ],
])('undo takes in or names every commit that may be a batch: %s', (_, steps, entry, doubts) => {
  const listed = listOf(steps);
  const line = listed.losses.findLast(({changes}) => (changes[0]?.rows ?? 0) >= 10) ?? expect.unreachable();
  expect([partText(line), doubtsOf(valueOrThrow(targetOfLine(listed, wholeLine(line))))]).toEqual([
    entry,
    doubts.map(each => expect.stringContaining(each)),
  ]);
});

test.each([
  ['--with', {added: [102], leftOut: []}],
  ['--without', {added: [], leftOut: [102]}],
])('%s ends the doubt about a small last batch', (_, choice) => {
  const listed = listOf(batches(100, 100, 5));
  const line = listed.losses[0] ?? expect.unreachable();
  expect(doubtsOf(valueOrThrow(targetOfLine(listed, {line, ...choice})))).toEqual([]);
});

test('a script is found in a steady stream of the same commits, and the stream alone has no fast line', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({min: 40, max: 400}), (seed, meanMs) => {
      const dice = diceOf(seed);
      let at = 0;
      const stream = Array.from({length: 1990}, (): Step => {
        at -= meanMs * Math.log((1 + dice.below(1000)) / 1000);
        return [at, deleted('users')];
      });
      const [pause, start] = [meanMs / 10, at / 2];
      // A stream that pauses only a few times cannot be told from as many scripts.
      const isFast = ({commits}: LossList['losses'][number]) =>
        commits.length > 20 && (commits.at(-1)?.at ?? 0) - commits[0].at < (commits.length * meanMs) / 3;
      expect(listOf(stream).losses.filter(isFast)).toEqual([]);
      const script = every(pause, 300, start, deleted('users'));
      const [line, ...more] = listOf([...stream, ...script]).losses.filter(isFast);
      const times = new Set(line?.commits.map(each => each.at));
      expect([more, script.filter(([ms]) => !times.has(ms))]).toEqual([[], []]);
      expect(times.size).toBeLessThan(370);
      expect(doubtsOf({parts: line ? [{...line, isChosen: true}] : [], selection: line && wholeLine(line)})).toEqual([
        expect.stringContaining('the application did the same at that time'),
      ]);
    }),
    {numRuns: 8},
  );
});

test.each<[string, Step[], string]>([
  ['the one large line', inOrder(deleted('users', 50), did('UPDATE', 'users', 3)), 'DELETE 50 users'],
  ['no small line', inOrder(did('UPDATE', 'users', 3)), ''],
  ['no usual line', every(60_000, 20, 1, did('UPDATE', 'users', 30)), ''],
  ['none of two large lines', inOrder(did('UPDATE', 'users', 30), deleted('users', 50)), 'several lines'],
  ['no UPDATE beside a smaller line', inOrder(deleted('users', 3), did('UPDATE', 'users', 30)), 'several lines'],
])('undo --at selects %s', (_, steps, expected) => {
  const moment = targetSince(listOf(steps), targetOfTime(0, lsnOf(0), 'shop', 'users'), false);
  expect(
    moment.ok
      ? moment.value.parts
          .filter(({isChosen}) => isChosen)
          .map(partText)
          .join()
      : moment.problem.message.slice(0, 13),
  ).toBe(expected);
});

test.each([
  [{added: [7], leftOut: []}, 'no line 7 can be added to 100'],
  [{added: [], leftOut: [7]}, '7 is no part of the line 100'],
  [{added: [], leftOut: [100]}, 'every commit is left out'],
])('undo refuses the choice %j', (choice, message) => {
  const listed = listOf(inOrder(deleted('users', 50)));
  expect(targetOfLine(listed, {line: listed.losses[0] ?? expect.unreachable(), ...choice})).toMatchObject({
    problem: {message},
  });
});

test.each([
  ['an hour', 3_600_000, []],
  ['a minute', 60_000, [expect.stringContaining('11 earlier commits did the same')]],
])('the last of twelve like DELETEs is in doubt only if they may be one script: %s apart', (_, ms, doubts) => {
  const listed = listOf(every(ms, 12, 1, deleted('visits', 731)));
  const line = listed.losses[0] ?? expect.unreachable();
  expect([line.alike, doubtsOf(valueOrThrow(targetOfLine(listed, wholeLine(line))))]).toEqual([11, doubts]);
});
