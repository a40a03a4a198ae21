import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import type {AuditEntry} from '../../../source/audit/audit-entries.ts';
import {logErrorsIn} from '../../../source/cluster/readings/containers/log-errors.ts';
import {replicationStates} from '../../../source/cluster/replication-state.ts';
import {failed} from '../../../source/cluster/sample.ts';
import type {ClusterEvent} from '../../../source/cluster/servers/monitor-reading.ts';
import type {HostSnapshot} from '../../../source/cluster/snapshot.ts';
import {levelOfServerLog} from '../../../source/logs/severity.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {runCommand} from '../../../source/simulator/model/command.ts';
import {type EventTimeline, eventTimelineOf} from '../../../source/triage/timeline/event-timeline.ts';
import {secondsWithoutWrites} from '../../../source/triage/timeline/failovers.ts';
import {recordedTimeline} from '../../../source/triage/timeline/recorded-facts.ts';
import {WriteGaps} from '../../../source/triage/timeline/write-gaps.ts';
import {host, sample} from '../../cluster/example-cluster.ts';
import {play} from '../../cluster/play.ts';
import {readTrace} from '../../cluster/trace.ts';
import {anEntry} from '../../logs/an-entry.ts';
import {settledWorld, truth} from '../../simulator/settled-world.ts';
import {setupReading} from '../../snapshots/setup.ts';
import {watchWorld} from '../watch-world.ts';

function textsOf({lines}: EventTimeline): readonly string[] {
  return lines.map(({text, times}) => (times === 1 ? text : `${text} (${times} times)`));
}

describe('the events of a real monitor', () => {
  test('a switchover is a few sentences, and no data is lost', () => {
    const story = eventTimelineOf(
      {events: readTrace('events_monitor1.csv', 1, 47)},
      readTrace('events_monitor1.csv', 23)[0]?.at,
    );
    expect(textsOf(story)).toEqual([
      'switchover: pg_node1 stops accepting writes',
      'pg_node2 is chosen as the new primary',
      'pg_node2 accepts writes',
      'pg_node1 follows the primary',
      'pg_node3 follows the primary',
      'a standby acknowledges the commits on pg_node2',
    ]);
    expect(story.failovers).toMatchObject([
      {
        cause: 'switchover',
        oldPrimary: 'pg_node1',
        newPrimary: 'pg_node2',
        bound: 'about',
        dataLoss: {possible: false},
      },
    ]);
    expect(story.failovers.map(secondsWithoutWrites)).toEqual([1.93]);
  });

  test('a switchover loses the rows of an unlogged table, unless that was created later', () => {
    const lossWith = (createdAt: number) => {
      const setup = {...setupReading(0), unloggedTables: [{name: 'shop.queue', createdAt}]};
      const hosts = [host(1, {nodeSetup: sample(setup)})];
      return eventTimelineOf({events: readTrace('events_monitor1.csv', 1, 47), hosts}).failovers.at(-1)?.dataLoss;
    };
    expect(lossWith(0)).toEqual({
      possible: true,
      because: expect.stringContaining('unlogged table shop.queue were lost'),
    });
    expect(lossWith(Number.MAX_SAFE_INTEGER)?.possible).toBe(false);
  });

  test('a failover has its phases, and its downtime is a lower bound', () => {
    const {failovers} = eventTimelineOf({events: readTrace('events_monitor1.csv', 1, 75)});
    expect(failovers.at(-1)).toMatchObject({cause: 'failover', bound: 'least', dataLoss: {possible: false}});
    expect(failovers.at(-1)?.phases.map(({name, seconds}) => `${name}: ${Math.round(seconds)} s`)).toEqual([
      'until the monitor acted: 12 s',
      'election: 1 s',
      'promotion: 1 s',
      'wait until the old primary had certainly stopped: 30 s',
      'end of the promotion: 0 s',
    ]);
  });

  test('after a promotion without an election, data loss is not known until the other standby follows', () => {
    const lossUntil = (last: number) =>
      eventTimelineOf({events: readTrace('events_restarts.csv', 91, last)}).failovers.map(
        each => each.dataLoss.possible,
      );
    expect([lossUntil(136), lossUntil(137)]).toEqual([[null], [false]]);
  });
});

/** Plays commands, each with the simulated seconds that pass after it. */
function played(steps: readonly (readonly [command: string, seconds: number])[]) {
  const world = settledWorld(3);
  const poller = watchWorld(world);
  const since = world.now();
  const before = truth(world).secondsWithoutWrites;
  for (const [command, seconds] of steps) {
    expect(runCommand(world, command)).toMatchObject({ok: true});
    world.advance(seconds * 1000);
  }
  return {story: eventTimelineOf(poller.sources(), since), withoutWrites: truth(world).secondsWithoutWrites - before};
}

describe('a simulated incident', () => {
  test.each([
    ['kill pg_node1', 'the container of pg_node1 is killed'],
    ['stop pg_node1', 'the container of pg_node1 stops'],
  ])('%s: Docker knows when the primary ended, so the seconds without writes are right', (command, first) => {
    const {story, withoutWrites} = played([[command, 90]]);
    expect(textsOf(story)).toContain(first);
    const [failover, ...others] = story.failovers;
    expect(others).toEqual([]);
    expect(failover).toMatchObject({oldPrimary: 'pg_node1', bound: 'about'});
    expect(Math.abs(((failover && secondsWithoutWrites(failover)) ?? 0) - withoutWrites)).toBeLessThan(2);
  });

  test('after a power cut the timeline claims no more seconds than there were', () => {
    const {story, withoutWrites} = played([['poweroff vm1', 90]]);
    const [failover] = story.failovers;
    expect(failover?.bound).toBe('least');
    expect(textsOf(story).join('\n')).not.toContain('the election waits');
    expect(failover && secondsWithoutWrites(failover)).toBeGreaterThan(20);
    expect(failover && secondsWithoutWrites(failover)).toBeLessThanOrEqual(withoutWrites + 1);
  });

  test('a node that comes and goes is told once, with the number of times', () => {
    const again = [
      ['stop pg_node3', 15],
      ['start pg_node3', 25],
    ] as const;
    const {story} = played([...again, ...again, ...again]);
    const texts = textsOf(story);
    expect(texts).toContain('the container of pg_node3 stops (3 times)');
    expect(new Set(texts).size).toBe(texts.length);
    expect(story.failovers).toEqual([]);
  });

  test('an election that does not end says what it waits for', () => {
    const {story} = played([
      ['kill pg_node3', 5],
      ['failover', 40],
    ]);
    expect(textsOf(story).join('\n')).toContain('the election waits for nodes that do not report (');
    expect(story.failovers.at(-1)).toMatchObject({newPrimary: null, until: null, dataLoss: {possible: null}});
  });
});

test('a power cut is in the timeline, when a console was open', () => {
  const observations = play(['5 poweroff vm1', '60 poweron vm1'], 120).map(({snapshot, now}) => ({snapshot, at: now}));
  const texts = textsOf(eventTimelineOf({events: [], facts: recordedTimeline(observations, at => at).facts}));
  expect(texts).toEqual(['pgaf does not reach vm1', 'pgaf reaches vm1 again']);
});

test('a host that only one of two consoles cannot reach is in the timeline once, and so is its later power cut', () => {
  const observations = play(['30 poweroff vm1', '60 poweron vm1'], 120).map(({snapshot, now}) => ({snapshot, at: now}));
  const refused = bad('configuration', 'the login is refused').problem;
  let link: HostSnapshot['link'];
  const ofBoth = observations.flatMap(({snapshot, at}) => {
    link = failed(link, refused, at, 'ssh');
    const hosts = snapshot.hosts.map(each => ({...each, link}));
    return [
      {snapshot, at},
      {snapshot: {...snapshot, hosts}, at},
    ];
  });
  const texts = recordedTimeline(ofBoth, at => at).facts.map(({text}) => text);
  const lossOf = (name: string) => [`pgaf does not reach ${name}`, `pgaf reaches ${name} again`];
  expect(texts.filter(text => text.includes('vm2'))).toEqual(lossOf('vm2'));
  expect(texts.filter(text => text.includes('vm1'))).toEqual([...lossOf('vm1'), ...lossOf('vm1')]);
});

test('commits that waited for a standby are in the timeline, when a console was open', () => {
  const steps = ['5 poweroff vm2', '5 kill pg_node3', '35 start pg_node3'];
  const observations = play(steps, 60).map(({snapshot, now, verdict}) => ({snapshot, at: now, level: verdict.level}));
  expect(textsOf(eventTimelineOf({events: [], gaps: recordedTimeline(observations, at => at).gaps}))).toEqual([
    'commits wait: no standby acknowledges them',
    expect.stringMatching(/^commits get through again, after (?:2[5-9]|3\d) s$/),
  ]);
});

test('a primary that hangs does not make commits wait for a standby', () => {
  const [second] = play([], 1);
  if (second === undefined) throw new Error('there is a first second');
  const writes = new WriteGaps();
  for (const [index, level] of (['healthy', 'blocked', 'down', 'down'] as const).entries()) {
    const verdict = {...second.verdict, level, writable: level === 'healthy'};
    writes.see({...second, assessment: {...second, verdict}}, second.now + index * 500);
  }
  expect(writes.gaps).toHaveLength(1);
  expect(textsOf(eventTimelineOf({events: [], gaps: writes.gaps}))).toEqual(['writes stop']);
});

test("operators' actions are in the timeline at their start", () => {
  const line: AuditEntry['line'] = {
    ...{event: 'end', id: '1', at: '2026-01-15T03:12:10.000Z', cluster: 'orders', formation: 'default'},
    who: {user: 'root', sudoUser: 'anna', machine: 'desk', sshConnection: null},
    ...{action: 'switchover', title: 'Switchover', target: null, value: null, options: [], forced: false},
    ...{checks: [], steps: [], outcome: 'done', message: null, durationSeconds: 4, withoutWritesSeconds: 1.25},
  };
  const {lines} = eventTimelineOf({events: [], audit: [{line, ended: true}]});
  expect(lines).toMatchObject([{at: Date.parse('2026-01-15T03:12:06Z'), text: 'anna: Switchover: done after 4 s'}]);
  const restart = {...line, action: 'restart', title: 'Restart'};
  expect(textsOf(eventTimelineOf({events: [], audit: [{line: restart, ended: true}]}))).toEqual([
    'anna: Restart: done after 4 s, no writes for 1.3 s',
  ]);
});

test('only an action that has run and can move the primary is the reason for a switchover', () => {
  const events = play(['2 failover'], 10).at(-1)?.snapshot.events ?? [];
  const endedAt = eventTimelineOf({events}).failovers.at(-1)?.until ?? 0;
  const entry = (action: string, outcome: AuditEntry['line']['outcome'], at = endedAt): AuditEntry => ({
    ended: true,
    line: {
      ...{event: 'end', id: action, at: new Date(at).toISOString(), cluster: 'orders', formation: 'default'},
      who: {user: 'anna', sudoUser: null, machine: 'desk', sshConnection: null},
      ...{action, title: action, target: 'pg_node1', value: null, options: [], forced: false},
      ...{checks: [], steps: [], outcome, message: null, durationSeconds: 6, withoutWritesSeconds: null},
    },
  });
  const reason = (audit: readonly AuditEntry[]) => eventTimelineOf({events, audit}).failovers.at(-1)?.reason;
  const others = [
    entry('shell', null),
    entry('switchover', 'refused'),
    entry('reload', 'done'),
    entry('promote', 'done', endedAt - 10_000),
  ];
  expect(reason(others)).toBeNull();
  expect(reason([entry('switchover', 'done'), ...others])).toBe('anna: switchover: done after 6 s');
});

test('an unknown fatal message is quoted without its password, and routine shutdown messages are omitted', () => {
  const fatal = (message: string) => ({name: 'pg_node1', entry: anEntry(1, {level: 'fatal', message})});
  const logs = [
    fatal('cannot use postgres://me:hunter2@db/orders'),
    fatal('terminating connection due to administrator command'),
  ];
  expect(textsOf(eventTimelineOf({events: [], logs}))).toEqual([
    'PostgreSQL on pg_node1: cannot use postgres://me:***@db/orders',
  ]);
});

describe('the messages of a log in the timeline', () => {
  const told = (message: string, lines: readonly string[] = []) =>
    textsOf(eventTimelineOf({events: [], logs: [{name: 'db', entry: anEntry(1, {message, lines})}]}));

  test.each([
    ['could not extend file "base/5/16384": No space left on device', 'the disk of db is full'],
    ['could not write to file "pg_wal/xlogtemp.30": No space left on device', 'the disk of db is full'],
    ['could not resize shared memory segment "/PostgreSQL.7" to 8388608 bytes: No space left on device', '/dev/shm'],
    ['background worker "logical replication launcher" (PID 31) was terminated by signal 11: Segfault', 'signal 11'],
    ["requested timeline 3 is not a child of this server's history", 'their data differs'],
    ['requested timeline 3 does not contain minimum recovery point 0/90074D0 on timeline 1', 'their data differs'],
    ['database system was interrupted', 'recovers from a crash'],
  ])('%s is shown, but not if an application has written it', (message, words) => {
    expect(told(message)).toEqual([expect.stringContaining(words)]);
    for (const quoted of [`statement: select $$${message}`, `invalid input syntax for type date: "${message}"`]) {
      expect(told(quoted)).toEqual([]);
      expect(levelOfServerLog(quoted)).toBe('info');
    }
    expect(told(message, ['CONTEXT:  PL/pgSQL function f() line 3 at RAISE'])).toEqual([]);
    const statement = `2026-01-15 03:12:10 UTC [7] LOG:  statement: select 'FATAL:  ${message}\n\tPANIC:  ${message}'`;
    expect(logErrorsIn(statement)).toEqual([]);
  });

  test('semaphores that run out are no full disk', () => {
    expect(told('could not create semaphores: No space left on device')).toEqual([]);
  });
});

const state = fc.constantFrom(...replicationStates);
const anyEvents: fc.Arbitrary<ClusterEvent[]> = fc
  .array(
    fc.record({
      at: fc.integer({min: 0, max: 1_000_000}),
      group: fc.constantFrom(0, 1),
      nodeId: fc.integer({min: 1, max: 3}),
      reportedState: state,
      assignedState: state,
      description: fc.oneof(
        fc.constantFrom(
          'New state is reported by node',
          'Setting goal state of node',
          'is marked as unhealthy',
          'Removing node',
        ),
        fc.string(),
      ),
    }),
    {maxLength: 40},
  )
  .map(events =>
    events
      .toSorted((one, other) => one.at - other.at)
      .map((event, index) => ({
        ...{id: index + 1, nodeName: `pg_node${event.nodeId}`, timeline: 1, lsn: undefined},
        ...{candidatePriority: 50, replicationQuorum: true},
        ...event,
      })),
  );

test('any events give a timeline in order of time, without a negative length', async () => {
  await fc.assert(
    fc.property(anyEvents, events => {
      const {lines, failovers} = eventTimelineOf({events});
      expect(lines.map(({at}) => at)).toEqual(lines.map(({at}) => at).toSorted((one, other) => one - other));
      expect(lines.every(({at, until, times}) => until >= at && times >= 1)).toBe(true);
      const lengths = failovers.flatMap(failover => [
        secondsWithoutWrites(failover) ?? 0,
        ...failover.phases.map(({seconds}) => seconds),
      ]);
      expect(lengths.every(length => length >= 0)).toBe(true);
    }),
  );
});
