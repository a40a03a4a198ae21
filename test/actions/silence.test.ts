import {expect, test} from 'vitest';
import type {Situation} from '../../source/actions/action.ts';
import {openAction, refusalReason} from '../../source/actions/run/action-run.ts';
import {silence} from '../../source/actions/silence.ts';
import {readRequest} from '../../source/actions/usage.ts';
import {assess} from '../../source/cluster/assess.ts';
import type {WatcherStatus} from '../../source/cluster/readings/containers/watcher-reading.ts';
import {lastSilence, parseSilence, silenceLines} from '../../source/cluster/readings/notes/silence.ts';
import {latest} from '../../source/cluster/sample.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {parseWatcherStatus} from '../../source/docker/watcher/watcher-status.ts';
import {play} from '../cluster/play.ts';

const [healthy] = play([], 1);
if (healthy === undefined) throw new Error('there is a second');
const {now} = healthy;

function situationWith(change: (host: HostSnapshot) => Partial<HostSnapshot> = () => ({})): Situation {
  const before: Snapshot = healthy?.snapshot ?? expect.fail();
  const snapshot = {...before, hosts: before.hosts.map(host => ({...host, ...change(host)}))};
  return {snapshot, assessment: assess(snapshot, now), now, docker: new Map(), operator: "ann o'neil@laptop"};
}

const opened = (value: string, situation = situationWith()) => openAction(silence.of({value}), situation);
const lasting = {serial: 5, by: 'ada@laptop', until: now + 3_600_000};
const lead = {since: 0, wasAlone: false, hasVerdict: true, failingReceivers: []};

/** The watchers publish these statuses, as pgaf parses them. */
const watchers = (statuses: Record<string, WatcherStatus>) =>
  situationWith(({name}) => {
    const value = parseWatcherStatus(`1 1 - ${JSON.stringify(statuses[name] ?? {silence: null})}`)?.reading;
    return value === undefined ? {} : {watching: {value, at: now, source: 'test'}};
  });

test.each([
  ['30m', 30],
  ['90min', 90],
  ['1h30m', 90],
  ['24h', 1440],
  ['30 min', 30],
  ['45 Minutes', 45],
  ['2 hrs', 120],
  ['1.5 hours', 90],
  ['1h30', 90],
  ['1 hour and 15 minutes', 75],
  ['for an hour', 60],
  ['half an hour', 30],
  ['1 day', 1440],
])('`silence %s` stores its operator and an end after %i minutes on every node', (typed, minutes) => {
  const stored = opened(typed).steps.map(({argv}) => /pgaf\.silence = '(\{.*\})'/.exec(argv.join(' '))?.[1]);
  expect(stored.map(text => parseSilence(text?.replaceAll("''", "'")))).toEqual(
    Array(3).fill({serial: now, by: "ann o'neil@laptop", until: now + minutes * 60_000}),
  );
});

test('a duration may be typed as several words', () => {
  const read = (...words: string[]) => readRequest(['silence', ...words], new Map(), [silence]);
  expect(read('30', 'min')).toMatchObject({value: {request: {value: '30 min'}}});
  expect(read()).toMatchObject({problem: {message: 'usage: silence DURATION'}});
});

test.each([
  '30',
  '1 2h',
  '1,5h',
  '1.2.3h',
  '30 months',
  '0m',
  '25h',
  '2d',
  '-1h',
  'forever',
  '',
  `${'9'.repeat(400)}h`,
])('not even --force lets `silence %s` run', typed => {
  expect(refusalReason({...opened(typed), forced: true})).toContain('such as 30m or 2h');
});

test('a silence is refused if no node can store it', () => {
  const down = {error: {kind: 'postgres-down', message: 'down'}, at: now, source: 'psql'} as const;
  expect(
    refusalReason(
      opened(
        '1h',
        situationWith(() => ({postgres: down})),
      ),
    ),
  ).toContain('no PostgreSQL answers');
});

test('a silence does not reload a node whose pg_hba.conf was edited', () => {
  const edited = (...names: string[]) =>
    situationWith(({name, nodeSetup}) => {
      const setup = latest(nodeSetup)?.value;
      if (!names.includes(name) || setup?.server === undefined) return {};
      return {
        nodeSetup: {value: {...setup, server: {...setup.server, isAccessUnloaded: true}}, at: now, source: 'test'},
      };
    });
  expect(opened('1h', edited('vm1')).steps.map(({state}) => state)).toEqual(['skipped', 'waiting', 'waiting']);
  expect(refusalReason(opened('1h', edited('vm1')))).toBeUndefined();
  expect(refusalReason(opened('1h', edited('vm1', 'vm2', 'vm3')))).toContain('would reload edited files');
});

test('a silence is done only when the leading watcher has read it', () => {
  const verify = (known: WatcherStatus['silence']) =>
    silence
      .of({value: '1h'})
      .verify(watchers({}), watchers({vm1: {silence: lasting}, vm3: {lead, silence: known}}), []);
  expect([verify(null), verify(lasting)]).toMatchObject([
    {waitingFor: 'the watcher on vm3 to read it'},
    {state: 'done'},
  ]);
});

test('an early end outranks the silence of a node that was away, and a silence ends by itself', () => {
  const {snapshot} = watchers({vm1: {silence: {...lasting, serial: 6, until: 0}}, vm3: {silence: lasting}});
  expect([lastSilence(snapshot)?.serial, silenceLines(snapshot, now, ':')]).toEqual([6, []]);
  const silenced = watchers({vm3: {silence: lasting}}).snapshot;
  expect([now, lasting.until].map(at => silenceLines(silenced, at, ':').length)).toEqual([1, 0]);
});
