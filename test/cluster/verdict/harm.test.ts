import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import type {Obstacle} from '../../../source/cluster/application/obstacle.ts';
import type {ClientExperience} from '../../../source/cluster/verdict/experience.ts';
import {type Harm, harmOf} from '../../../source/cluster/verdict/harm.ts';

/** What happens to an application that sends `perSecond` writes and as many reads. It begins `seconds` before the look. */
type Story = {
  perSecond: number;
  seconds: number;
  /** The parts of the writes and of the reads that fail from then on. */
  writesLost: number;
  readsLost: number;
  /** A write that fails has got a transaction ID. */
  isRolledBack: boolean;
  /** Somebody stopped the application this many seconds before the look. */
  stoppedAgo: number;
  /** A vacuum commits this many seconds after the last write. */
  vacuumAfter: number | undefined;
  seed: number;
};

type Request = {ago: number; isWrite: boolean; hasFailed: boolean};

/** The log of the application, newest first. */
function requestsOf({perSecond, seconds, writesLost, readsLost, stoppedAgo, seed}: Story): readonly Request[] {
  let state = seed;
  const chance = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const all: Request[] = [];
  for (
    let ago = stoppedAgo;
    ago < Math.max(stoppedAgo, seconds) + 30;
    ago += Math.log(1 / chance()) / (2 * perSecond)
  ) {
    const isWrite = chance() < 0.5;
    all.push({ago, isWrite, hasFailed: ago < seconds && chance() < (isWrite ? writesLost : readsLost)});
  }
  return all;
}

/** What the counters of a server show of that log. */
function countersOf(story: Story, requests: readonly Request[]): ClientExperience {
  const writes = requests.filter(({isWrite, hasFailed}) => isWrite && (story.isRolledBack || !hasFailed));
  const vacuumAgo = (writes[0]?.ago ?? 0) - (story.vacuumAfter ?? Number.POSITIVE_INFINITY);
  const ended = [...(vacuumAgo >= 0 ? [{ago: vacuumAgo, hasFailed: false}] : []), ...writes];
  const within = (seconds: number, some: readonly {ago: number}[]) => some.filter(({ago}) => ago < seconds).length;
  const rate = (some: readonly {ago: number}[]) => ({now: within(12, some) / 12, usual: story.perSecond, seconds: 12});
  const succeeded = requests.filter(({hasFailed}) => !hasFailed);
  return {
    quietSeconds: ended[0]?.ago,
    perSecond: within(1, ended),
    outcomes: ended.slice(0, 32).reduce((text, {hasFailed}) => text + (hasFailed ? 'a' : 'c'), ''),
    commits: rate(ended),
    writes: rate(succeeded.filter(({isWrite}) => isWrite)),
    reads: rate(succeeded.filter(({isWrite}) => !isWrite)),
  };
}

/** The oracle reads only the last 20 s of the application's log. */
function truthOf(requests: readonly Request[]): 'no writes' | 'some writes fail' | 'reads fail' | 'well' {
  const recent = requests.filter(({ago}) => ago < 20);
  const writes = recent.filter(({isWrite}) => isWrite);
  if (writes.some(({hasFailed}) => hasFailed))
    return writes.every(({hasFailed}) => hasFailed) ? 'no writes' : 'some writes fail';
  return recent.some(({hasFailed}) => hasFailed) ? 'reads fail' : 'well';
}

const meanings: Readonly<Record<Harm, ReturnType<typeof truthOf>>> = {
  outage: 'no writes',
  partial: 'some writes fail',
  hindered: 'reads fail',
  none: 'well',
  harmless: 'well',
};

const between = (min: number, max: number) => fc.noBias(fc.integer({min, max}));
const usual = {
  perSecond: between(3, 30),
  seconds: between(25, 200),
  writesLost: fc.constant(0),
  readsLost: fc.constant(0),
  isRolledBack: fc.constant(false),
  stoppedAgo: fc.constant(0),
  vacuumAfter: fc.option(between(1, 70), {nil: undefined}),
  seed: between(1000, 2_000_000_000),
};
const all = fc.constant(1);

type Kind = [string, Partial<{[Key in keyof Story]: fc.Arbitrary<Story[Key]>}>, (story: Story) => Obstacle];

const router = ({seconds}: Story): Obstacle => ({to: 'sessions', sign: 'unseen', seconds, assumed: 'some'});
const refused =
  (perMinute: number, older = 0) =>
  ({seconds}: Story): Obstacle => ({
    to: 'sessions',
    sign: 'foreign',
    seconds: seconds + older,
    perMinute,
    assumed: 'some',
  });
const lock = ({seconds}: Story): Obstacle => ({to: 'reads', sign: 'closed', seconds});
/** The log is read every five seconds. */
const error = ({stoppedAgo, seed}: Story): Obstacle => ({
  to: 'writes',
  sign: 'failing',
  lastMetSeconds: Math.max(stoppedAgo, seed % 6),
});
const queue =
  (older: number) =>
  ({seconds}: Story): Obstacle => ({to: 'writes', sign: 'failing', countsIf: 'missed', seconds: seconds + older});

test.each<Kind>([
  ['its only router is gone', {writesLost: all, readsLost: all}, router],
  ['a router that it does not use is gone', {}, router],
  ['the router of most of its instances is gone', {writesLost: fc.constant(0.8), perSecond: between(10, 30)}, router],
  ['the router of its reports is gone', {readsLost: all}, router],
  ['it was stopped, and then a router', {seconds: between(25, 60), stoppedAgo: between(150, 600)}, router],
  [
    'a router is gone, and much later it is stopped',
    {seconds: between(200, 400), stoppedAgo: between(20, 100)},
    router,
  ],
  ['every login is refused before it names its role', {writesLost: all, readsLost: all}, refused(50)],
  ['health checks are refused', {}, refused(36)],
  [
    'health checks were always refused, and it is stopped',
    {seconds: between(100, 200), stoppedAgo: between(20, 100)},
    refused(36, 3600),
  ],
  ['health checks are refused in a night with hardly a write', {perSecond: fc.constant(0.01)}, refused(36, 3600)],
  ['only reads wait for a lock', {readsLost: all}, lock],
  ['each request waits for a lock before it writes', {readsLost: all, writesLost: all}, lock],
  ['every write fails', {writesLost: all, isRolledBack: fc.boolean()}, error],
  [
    'orders fail while a worker writes',
    {writesLost: fc.constantFrom(0.3, 0.5, 0.7), isRolledBack: fc.boolean()},
    error,
  ],
  [
    'orders have failed beside a worker, and then it is stopped',
    {writesLost: fc.constant(0.5), stoppedAgo: between(4, 15), vacuumAfter: fc.constant(undefined)},
    error,
  ],
  ['its new instances wait for an advisory lock', {writesLost: all, readsLost: all}, queue(0)],
  [
    'spare schedulers have long waited for an advisory lock, and it is stopped',
    {stoppedAgo: between(20, 100)},
    queue(600),
  ],
  [
    'new sessions are refused while the open ones write',
    {writesLost: fc.constant(0.3)},
    () => ({to: 'sessions', sign: 'closed'}),
  ],
])("the harm agrees with the application's log when %s", async (_when, differences, obstacleOf) => {
  const stories = await fc.sample(fc.record<Story>({...usual, ...differences}), {seed: 101, numRuns: 200});
  const wrong = stories.flatMap(story => {
    const requests = requestsOf(story);
    const harm = harmOf(obstacleOf(story), countersOf(story, requests));
    return meanings[harm] === truthOf(requests) ? [] : [{story, harm}];
  });
  // Requests come at random, so a few seconds can look like another story.
  expect(wrong.slice(2)).toEqual([]);
});

test.each<[Obstacle, ClientExperience, Harm]>([
  [{to: 'sessions', sign: 'closed'}, {}, 'outage'],
  [{to: 'sessions', sign: 'closed'}, {quietSeconds: 1, perSecond: 1}, 'outage'],
  [{to: 'sessions', sign: 'closed'}, {quietSeconds: 0, perSecond: 40}, 'partial'],
  [{to: 'reads', sign: 'closed'}, {quietSeconds: 1}, 'hindered'],
  [{to: 'sessions', sign: 'foreign', perMinute: 150}, {quietSeconds: 0}, 'partial'],
  [{to: 'writes', sign: 'failing'}, {}, 'partial'],
  [{to: 'writes', sign: 'failing'}, {quietSeconds: 30}, 'outage'],
  [{to: 'writes', sign: 'partial'}, {quietSeconds: 30}, 'partial'],
  [{to: 'sessions', sign: 'unseen', assumed: 'some'}, {quietSeconds: 1}, 'partial'],
  [{to: 'sessions', sign: 'unseen', seconds: 30}, {quietSeconds: 30}, 'none'],
  [{to: 'sessions', sign: 'foreign', assumed: 'some', perMinute: 150}, {quietSeconds: 30}, 'partial'],
  [{to: 'sessions', sign: 'foreign', assumed: 'some', perMinute: 12}, {quietSeconds: 1}, 'harmless'],
])('without a baseline, %j and %j give %s', (obstacle, seen, harm) => {
  expect(harmOf(obstacle, seen)).toBe(harm);
});

test('a short count of commits with one of a vacuum in it shows an outage only beside a lasting obstacle', () => {
  const seen = {quietSeconds: 3, commits: {now: 0.14, usual: 6.4, seconds: 7}};
  expect(harmOf({to: 'sessions', sign: 'unseen', seconds: 40}, seen)).toBe('outage');
  expect(harmOf({to: 'sessions', sign: 'unseen', seconds: 2}, seen)).not.toBe('outage');
});

test('rollbacks are no outage when the application has stopped, and a vacuum has just committed', () => {
  const rollbacks: Obstacle = {to: 'writes', sign: 'partial', countsIf: 'rollbacks'};
  const seen = {quietSeconds: 1, commits: {now: 0.08, usual: 6, seconds: 12}};
  expect(harmOf(rollbacks, {...seen, outcomes: 'caaacaaa'})).toBe('none');
  expect(harmOf(rollbacks, {...seen, outcomes: 'aaaaaaaa'})).toBe('outage');
});
