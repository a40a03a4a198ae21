import {describe, expect, test} from 'vitest';
import {measureWrites} from '../../../source/actions/run/state-changes.ts';
import {followWrites, type WriteWatch} from '../../../source/cluster/writes/track-outages.ts';
import {emptyMemory} from '../../../source/serve/alerts/memory.ts';
import {followGap} from '../../../source/serve/alerts/write-gap.ts';
import {eventTimelineOf} from '../../../source/triage/timeline/event-timeline.ts';
import {secondsWithoutWrites} from '../../../source/triage/timeline/failovers.ts';
import {recordedTimeline} from '../../../source/triage/timeline/recorded-facts.ts';
import {type Frame, playPolled} from '../polled.ts';

/** The seconds without writes as an action, the messages and the story have them after these frames. */
function figuresOf(frames: readonly Frame[]) {
  const [before, ...later] = frames.map(frame => ({...frame, docker: new Map()}));
  if (before === undefined) throw new Error('there are frames');
  const {gaps} = recordedTimeline(
    frames.map(({snapshot, now, assessment}) => ({snapshot, at: now, level: assessment.verdict.level})),
    at => at,
  );
  const {failovers} = eventTimelineOf({events: frames.at(-1)?.snapshot.events ?? [], gaps}, before.now);
  const waited = gaps.reduce((sum, {from, until}) => sum + ((until ?? Number.NaN) - from) / 1000, 0);
  return {
    action: later.map(measureWrites(before)).at(-1)?.withoutWritesSeconds ?? 0,
    messages: frames.reduce((gap, frame) => followGap(gap, frame, frame.now, false), emptyMemory.gap).seconds,
    story: failovers.map(secondsWithoutWrites)[0] ?? waited,
  };
}

const cases = [
  ['a switchover', ['3 failover'], 12, 3],
  ['a switchover of two nodes', ['3 failover'], 12, 2],
  ['a maintenance of the primary', ['3 maintenance on pg_node1'], 12, 3],
  ['a power cut', ['3 poweroff vm1'], 70, 3],
  ['a crash of the primary', ['3 kill pg_node1'], 70, 3],
  ['a partition of the primary', ['3 partition vm1 vm2', '3 partition vm1 vm3'], 70, 3],
  ['a lost synchronous standby of two nodes', ['3 poweroff vm2'], 45, 2],
  ['both standbys lost until one is started', ['3 poweroff vm2', '3 kill pg_node3', '15 start pg_node3'], 30, 3],
] as const;

describe.each(cases)('the downtime of %s', (_, steps, seconds, nodesPerGroup) => {
  test.each(seconds > 20 ? [1] : [1, 2, 3])('has one figure, within a second of what a writer sees (seed %i)', seed => {
    const frames = playPolled(steps, seconds, {seed, world: {nodesPerGroup}});
    const {action, messages, story} = figuresOf(frames);
    const lost = frames.at(-1)?.lostSeconds ?? Number.NaN;
    expect(frames.at(-1)?.writesPossible).toBe(true);
    expect(Math.abs(action - lost), `${action} s instead of ${lost} s`).toBeLessThanOrEqual(1);
    expect(messages).toBeCloseTo(action, 1);
    expect(story).toBeCloseTo(action, 1);
    for (const {assessment, lostSeconds, second, writesPossible} of frames) {
      const {noWritesSeconds: shown = lostSeconds} = assessment.verdict;
      if (!writesPossible)
        expect(Math.abs(shown - lostSeconds), `the verdict in second ${second}`).toBeLessThanOrEqual(1);
    }
  });
});

test.each([
  ['a switchover', '3 failover', 12],
  ['a power cut', '3 poweroff vm1', 70],
])('%s of a cluster without clients has the time in which a client could not have written', (_, step, seconds) => {
  const frames = playPolled([step], seconds, {seed: 1, world: {transactionsPerSecond: 0}});
  expect(Math.abs(figuresOf(frames).action - (frames.at(-1)?.lostSeconds ?? 0))).toBeLessThanOrEqual(1);
});

test('a monitor that acts early and hears late, as on busy machines, does not lengthen a switchover', () => {
  const frames = playPolled(['8 failover'], 25, {seed: 1, newsMs: 900});
  const ended = frames.findLast(({writesPossible}) => !writesPossible)?.now ?? 0;
  const stretched = frames.map(frame => {
    const events = frame.snapshot.events
      .map(event => ({
        ...event,
        at: event.at + (event.assignedState === 'draining' ? -5000 : event.at > ended - 500 ? 5000 : 0),
      }))
      .filter(({at}) => at <= frame.now);
    return {...frame, snapshot: {...frame.snapshot, events}};
  });
  const {action, messages, story} = figuresOf(stretched);
  expect(Math.abs(action - (frames.at(-1)?.lostSeconds ?? 0))).toBeLessThanOrEqual(1);
  for (const figure of [messages, story]) expect(figure).toBeCloseTo(action, 1);
});

test('a switchover between two assessments is counted once, from the events of the monitor', () => {
  const frames = playPolled(['3 failover'], 14, {seed: 1});
  const {action, messages, story} = figuresOf(frames.filter(({second}) => second < 2 || second > 10));
  expect(action).toBeGreaterThan(1);
  for (const figure of [messages, story]) expect(figure).toBeCloseTo(action, 1);
});

test.each(['3 poweroff vm2', '3 stop pg_monitor', '3 freeze vm1 sshd'])(
  '%s stops no writes, and records no outage',
  step => {
    const frames = playPolled([step], 30, {seed: 1});
    expect(frames.at(-1)?.lostSeconds).toBe(0);
    expect(figuresOf(frames)).toEqual({action: 0, messages: 0, story: 0});
  },
);

test('a VM that responds slowly is not recorded as the cause of an outage', () => {
  const slow = {code: 'answers-late', severity: 'warning', node: null, title: 'vm3 responds slowly'} as const;
  const {open} = playPolled(['3 kill pg_node1'], 10, {seed: 1}).reduce<WriteWatch>((watch, frame) => {
    const findings = [{...slow, evidence: [], remedy: ''}, ...frame.assessment.findings];
    return followWrites(watch, {...frame, assessment: {...frame.assessment, findings}}, frame.now).watch;
  }, {});
  expect(open?.why).toContain('pg_node1');
});

test('an outage ends when the standbys replay new commits of a primary that pgaf cannot read', () => {
  const error = {kind: 'query', message: 'Permission denied'} as const;
  let watch: WriteWatch = {};
  const ended = playPolled([], 30, {seed: 1}).flatMap(({snapshot, assessment, now, second}) => {
    const hosts = snapshot.hosts.map((host, index) =>
      index === 0 && second >= 5 ? {...host, postgres: {error, at: now, source: 'psql'}} : host,
    );
    const harm =
      second < 7 ? ({level: 'down', writable: false} as const) : ({level: 'degraded', writable: null} as const);
    const verdict = {...assessment.verdict, ...(second >= 5 && {...harm, sinceSeconds: null})};
    const update = followWrites(
      watch,
      {snapshot: {...snapshot, hosts}, assessment: {...assessment, verdict}, now},
      now,
    );
    ({watch} = update);
    return update.ended;
  });
  expect(ended).toHaveLength(1);
  expect((ended[0]?.until ?? Number.NaN) - (ended[0]?.from ?? 0)).toBeLessThan(7000);
});

test('a cluster that is being created has no outage before its first write', () => {
  const frames = playPolled(['3 kill pg_node1'], 70, {seed: 1});
  const down = frames.filter(({assessment}) => assessment.verdict.writable === false);
  const [first] = down;
  if (first === undefined) throw new Error('writes stop');
  const empty = {...first, assessment: {...first.assessment, verdict: {...first.assessment.verdict, isCreated: false}}};
  const openAfter = (seen: readonly Frame[]) =>
    seen.reduce<WriteWatch>((watch, frame) => followWrites(watch, frame, frame.now).watch, {}).open;
  expect(openAfter([empty, ...down])).toBeUndefined();
  expect(openAfter([empty, ...frames.filter(({now}) => now <= first.now)])).toBeDefined();
});
