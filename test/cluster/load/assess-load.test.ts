import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {assessLoad} from '../../../source/cluster/load/assess-load.ts';
import {emptyMemory, withCounters, withMoment} from '../../../source/cluster/load/load-memory.ts';
import type {BusyGroup, CountedStatement} from '../../../source/cluster/load/load-readings.ts';
import {emptyBaseline} from '../../../source/cluster/load/usual-load.ts';
import {encodeLoads, parseLoads} from '../../../source/watch/saved-load.ts';
import {throwsOf} from '../../dice.ts';
import {primaryReading} from '../example-cluster.ts';

/** A statement that starts at random moments, in the seconds from `from` to `to`, and takes about `ms`. */
type Work = {id: string; perSecond: number; ms: number; from?: number; to?: number; application?: string};

/** The one statement that commits nothing. */
const read = '9';

/** Plays every single call, and samples them as a server would. Returns the load of each second. */
function watched(
  seed: number,
  work: readonly Work[],
  seconds: number,
  usual = emptyBaseline,
  hasStandby = (_second: number) => true,
  firstSample = 0,
) {
  const throws = throwsOf(seed, 40_000, 1, 1e6);
  const chance = () => (throws.pop() ?? 5e5) / 1e6;
  const calls = work.flatMap(({id, perSecond, ms, from = 0, to = seconds, application = 'api'}) => {
    const all = [];
    for (let began = from * 1000; began < to * 1000; began += (1000 * Math.log(1 / chance())) / perSecond)
      all.push({id, application, began, ended: began + ms * (0.5 + chance())});
    return all;
  });
  let memory = emptyMemory;
  const loads = Array.from({length: seconds - firstSample}, (_, index) => {
    const second = firstSample + index;
    const at = (second + 1) * 1000;
    const done = calls.filter(({ended}) => ended <= at);
    const busyGroups = calls
      .filter(({began, ended}) => began <= at && at < ended)
      .map(({id, application, began}): BusyGroup => {
        const age = (at - began) / 1000;
        return {
          ...{
            id,
            text: `update t${id}`,
            role: 'shop',
            application,
            address: '',
            database: 'shop',
            kind: 'client',
            pid: 1,
          },
          ...{
            wait: hasStandby(second) ? 'cpu' : 'standby',
            isCommitting: false,
            writes: true,
            count: 1,
            seconds: age,
            transactionSeconds: age,
          },
        };
      });
    const rates = {
      commits: done.filter(({id, ended}) => id !== read && ended > at - 1000).length,
      rollbacks: 0,
      walBytes: 0,
    };
    const last = {
      ended: 0,
      commits: 0,
      rollbacks: 0,
      time: at,
      lsn: primaryReading().currentLsn ?? expect.unreachable(),
    };
    const reading = primaryReading({
      ...(!hasStandby(second) && {replication: []}),
      activity: {oldestTransactionSeconds: 0, baseBackups: 0, busyGroups},
      work: {rates, last, compared: last, shares: [1, 1]},
    });
    memory = withMoment(memory, reading, {clients: 0, seconds: 0}, at);
    const timeOf = (some: typeof done) => some.reduce((sum, {began, ended}) => sum + ended - began, 0);
    const counted = (same: typeof done): CountedStatement => ({
      ...{role: 'shop', database: 'shop', isOfOwner: false},
      ...{calls: same.length, milliseconds: timeOf(same), blocks: same.length, walBytes: 0},
    });
    if (second % 5 === 0) {
      const statements = new Map([...Map.groupBy(done, ({id}) => id)].map(([id, same]) => [id, counted(same)]));
      const server = {
        activeMs: timeOf(done),
        transactions: done.length,
        segments: 0,
        resentSegments: 0,
        quotaPeriods: 0,
        throttledPeriods: 0,
      };
      memory = withCounters(
        memory,
        {
          time: second,
          server,
          statements,
          texts: new Map([[read, 'select ?']]),
          cores: 2,
          reloadedAt: 0,
          clients: ['shop (api)'],
        },
        usual,
        at,
      );
    }
    const judged = assessLoad(memory, usual, at);
    ({memory, usual} = judged);
    return judged.load;
  });
  return {loads, usual, slow: loads.flatMap(({slowdown}, second) => (slowdown === undefined ? [] : second))};
}

const steady: Work = {id: '1', perSecond: 10, ms: 5};
const seeds = [1, 2, 3, 4, 5];

test.each(seeds)('a slowdown has its true start and end (seed %i)', seed => {
  const work = [
    {...steady, to: 40},
    {...steady, ms: 800, from: 40, to: 90},
    {...steady, from: 90},
  ];
  const {loads, slow} = watched(seed, work, 130);
  expect(slow[0]).toBeGreaterThanOrEqual(40);
  expect(slow[0]).toBeLessThan(55);
  expect(slow.at(-1)).toBeLessThan(115);
  expect(slow).toHaveLength((slow.at(-1) ?? 0) - (slow[0] ?? 0) + 1);
  expect(Math.abs((loads[80]?.slowdown?.ms ?? 0) / 800 - 1)).toBeLessThan(0.3);
  for (const second of [80, 129]) expect(Math.abs((loads[second]?.usualWriteMs ?? 0) - 5)).toBeLessThan(5);
});

test.each<[string, readonly Work[]]>([
  ['a batch job in chunks', [{id: '2', perSecond: 0.5, ms: 2000, from: 40, application: 'nightly'}]],
  ['a batch job of the application itself', [{id: '2', perSecond: 3, ms: 300, from: 40}]],
  [
    'a batch job that runs now and then',
    [20, 70].map(from => ({id: '2', perSecond: 0.5, ms: 2000, from, to: from + 20})),
  ],
  ['a forgotten transaction in a usual statement', [{...steady, perSecond: 1e-6, ms: 900_000, from: 40}]],
  ['a stall of two seconds', [{...steady, ms: 1000, from: 40, to: 42}]],
  ['three times the load', [{...steady, perSecond: 20, from: 40}]],
])('%s is no slowdown, and does not change the time of a write', (_what, more) => {
  for (const seed of seeds) {
    const {loads, slow} = watched(seed, [steady, ...more], 110);
    expect(slow, `seed ${seed}`).toEqual([]);
    expect(loads.at(-1)?.writeMs, `seed ${seed}`).toBeLessThan(30);
  }
});

test('the time of a write is unknown while it is too short to include a commit', () => {
  const {loads} = watched(
    1,
    [
      {...steady, to: 60},
      {...steady, ms: 0.1, from: 60},
    ],
    85,
  );
  expect(loads[55]?.writeMs).toBeGreaterThan(2);
  expect(loads.at(-1)).toMatchObject({writeMs: undefined, usualWriteMs: expect.any(Number)});
});

test('without a baseline only a very slow write counts, and the next pgaf reads the saved baseline', () => {
  const late = (ms: number, usual = emptyBaseline) => watched(1, [{...steady, ms}], 12, usual).loads.at(-1)?.slowdown;
  expect(late(300)).toBeUndefined();
  expect(late(1500)).toMatchObject({of: 'write', usualMs: undefined});
  const file = encodeLoads(new Map([['primary', watched(1, [steady], 60).usual]]), 0);
  expect(late(300, parseLoads(file, 1000).get('primary'))?.usualMs).toBeCloseTo(5, -1);
  expect(parseLoads(file, 30 * 86_400_000).size).toBe(0);
});

/** What a `pgaf status` makes of the one sample that an overloaded machine gives it, with the file of the pgaf that has watched. */
function fromOneSample(seed: number, work: readonly Work[], watchedSeconds: number, second: number) {
  const file = encodeLoads(new Map([['primary', watched(seed, work, watchedSeconds).usual]]), 0);
  return watched(seed, work, second + 1, parseLoads(file, 1000).get('primary'), undefined, second).loads[0]?.slowdown;
}

test.each(seeds)('one sample shows a slowdown if usual statements have worked for seconds (seed %i)', seed => {
  const work = [
    {...steady, to: 40},
    {...steady, perSecond: 1, ms: 12_000, from: 40},
  ];
  expect(fromOneSample(seed, work, 40, 71)?.ms).toBeGreaterThan(1000);
});

test.each(seeds)('one crowded sample confirms a slowdown only if another pgaf has just seen it (seed %i)', seed => {
  const dashboard = {id: read, perSecond: 2, ms: 6000, from: 40, application: 'metabase'};
  const work = [{...steady, to: 40}, {...steady, ms: 200, from: 40}, dashboard];
  expect(fromOneSample(seed, work, 70, 71)?.ms).toBeGreaterThan(100);
  expect(fromOneSample(seed, work, 40, 71)).toBeUndefined();
  const ended = work.map(each => ({to: 58, ...each}));
  expect(fromOneSample(seed, [...ended, {...steady, from: 58}], 58, 71)).toBeUndefined();
});

test('the next pgaf knows what has changed lately', () => {
  const changes = [{at: 500, words: 'shop ran TRUNCATE', command: 'TRUNCATE', text: 'truncate buyers'}];
  const file = encodeLoads(new Map([['primary', watched(1, [steady], 30, {...emptyBaseline, changes}).usual]]), 0);
  expect(watched(1, [steady], 2, parseLoads(file, 1000).get('primary')).loads.at(-1)?.changes).toEqual(changes);
});

test('no load.json makes its parser throw, or gives a figure that is not a number', async () => {
  const server = fc.record({
    key: fc.string(),
    server: fc.jsonValue(),
    statements: fc.array(fc.jsonValue()),
    slowdown: fc.jsonValue(),
  });
  const file = fc.oneof(
    fc.string(),
    fc.json(),
    fc.array(server).map(servers => JSON.stringify({format: 1, at: 0, servers})),
  );
  await fc.assert(
    fc.property(file, source => {
      const sums = [...parseLoads(source, 0).values()].flatMap(({tally}) => [
        tally.server,
        ...tally.statements.values(),
      ]);
      expect(sums.flatMap(Object.values).every(sum => sum >= 0)).toBe(true);
    }),
  );
});

test('seconds without a standby are no slowdown, also when they are over', () => {
  const work = [steady, {...steady, ms: 800, from: 40, to: 50}];
  expect(watched(1, work, 80).slow).not.toEqual([]);
  expect(watched(1, work, 80, emptyBaseline, second => second < 40 || second > 50).slow).toEqual([]);
});

test.each([
  ['the commits fall', 1, read],
  ['the commits continue', 10, undefined],
])('the finding when quick statements multiply, and %s', (_what, perSecond, key) => {
  const work = [
    {...steady, to: 40},
    {...steady, perSecond, from: 40},
    {id: read, perSecond: 300, ms: 0.1, from: 40},
  ];
  const {loads} = watched(1, work, 80);
  expect([loads[58]?.slowdown?.flood?.key, loads[79]?.slowdown?.flood?.key]).toEqual([key, key]);
  expect(loads[79]?.rates?.reads).toBeGreaterThan(250);
});

test.each([
  ['gets less done', 17, true],
  ['keeps its rate', 100, false],
])('statements below 100 ms that take ten times as long, while the application %s', (_what, perSecond, isSlow) => {
  for (const seed of seeds) {
    const before = {...steady, perSecond: Math.max(24, perSecond), to: 40};
    const {loads} = watched(seed, [before, {...steady, perSecond, ms: 70, from: 40}], 75);
    expect(loads.slice(55).filter(({slowdown}) => slowdown !== undefined).length > 10, `seed ${seed}`).toBe(isSlow);
  }
});

test('statements that a new crowd of sessions starves bit by bit do not become usual', () => {
  const cards = {id: read, perSecond: 2, ms: 6000, from: 40, application: 'reports'};
  const stages = [
    {...steady, perSecond: 24, ms: 6, to: 40},
    {...steady, perSecond: 22, ms: 22, from: 40, to: 90},
    {...steady, perSecond: 18, ms: 60, from: 90},
  ];
  for (const seed of seeds) {
    const {loads} = watched(seed, [...stages, cards], 130);
    const usualAt = (second: number) => loads[second]?.statements.find(({key}) => key === steady.id)?.usual?.ms ?? 0;
    expect(usualAt(88), `seed ${seed}`).toBeLessThan(1.25 * usualAt(52));
    expect(loads.slice(110).filter(({slowdown}) => slowdown !== undefined).length, `seed ${seed}`).toBeGreaterThan(10);
  }
});

test.each([
  ['slows them', 40, true],
  ['leaves them quick', 7, false],
])('usual statements keep their rate beside a new crowd that %s', (_what, ms, isSlow) => {
  const cards = {id: read, perSecond: 2, ms: 6000, from: 40, application: 'reports'};
  const usual = {...steady, perSecond: 24, ms: 6};
  for (const seed of seeds) {
    const {loads} = watched(seed, [{...usual, to: 40}, {...usual, ms, from: 40}, cards], 80);
    expect(loads.slice(60).filter(({slowdown}) => slowdown !== undefined).length > 10, `seed ${seed}`).toBe(isSlow);
  }
});

test('the stop of a steady application is noted, and not learned as usual', () => {
  const last = watched(1, [{...steady, to: 40}], 160).loads.at(-1);
  expect(last?.stoppedSince).toBeGreaterThan(35_000);
  expect(last?.stoppedSince).toBeLessThan(45_000);
  expect(last?.usualCommits).toBeGreaterThan(7);
});

test('the pauses of an application that works in bursts are no stop', () => {
  const bursts = [20, 60, 100].map(from => ({...steady, from, to: from + 5}));
  expect(watched(1, bursts, 140).loads.filter(({stoppedSince}) => stoppedSince !== undefined)).toEqual([]);
});
