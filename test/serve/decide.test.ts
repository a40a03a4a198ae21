import {expect, test} from 'vitest';
import {coldStart} from '../../source/actions/procedures/cold-start.ts';
import {coldStop} from '../../source/actions/procedures/cold-stop.ts';
import type {AuditEntry} from '../../source/audit/audit-entries.ts';
import {type AssessedSnapshot, assess} from '../../source/cluster/assess.ts';
import {effectOf} from '../../source/cluster/planned-work.ts';
import {emptyNote} from '../../source/cluster/readings/notes/cluster-note.ts';
import {failed, latest} from '../../source/cluster/sample.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import type {AlertDraft} from '../../source/serve/alerts/alert.ts';
import {decide, decideAlarm} from '../../source/serve/alerts/decide.ts';
import {type AlertMemory, afterPause, asWatched, emptyMemory, memorySchema} from '../../source/serve/alerts/memory.ts';
import {createRandom} from '../../source/simulator/engine/random.ts';
import {scenarios} from '../../source/simulator/scenarios/scenarios.ts';
import {utcText} from '../../source/text/utc-text.ts';
import {auditEntry} from '../audit/audit-entry.ts';
import {overSsh} from '../cluster/over-ssh.ts';
import {play, type Second} from '../cluster/play.ts';
import {withRestartOfVm1} from '../cluster/restarted-host.ts';
import {troubledLife} from '../simulator/troubled-life.ts';
import {usualRouting, withRouters} from '../snapshots/routers.ts';

type Sent = AlertDraft & {second: number; text: string};
type Options = {
  /** Changes the snapshot that pgaf sees. */
  seen?: (snapshot: Snapshot, second: number, now: number) => Snapshot;
  /** pgaf does not run from the first of these seconds until the second. */
  away?: readonly [number, number];
  /** Another watcher continues after that time. */
  isTakeover?: boolean;
  /** What pgaf remembers at the start. */
  known?: typeof emptyMemory;
  urgentAfter?: number;
  /** The host of the watcher. */
  own?: string;
  /** The audit log in each second. */
  audit?: (second: number) => readonly AuditEntry[];
};

function messagesIn(
  seconds: readonly Second[],
  {seen, away = [0, 0], isTakeover, known = emptyMemory, urgentAfter, own, audit}: Options = {},
): readonly Sent[] {
  let memory = known;
  return seconds.flatMap(each => {
    const {second, now} = each;
    if (second >= away[0] && second < away[1]) return [];
    if (second === away[1]) memory = afterPause(memorySchema.parse(JSON.parse(JSON.stringify(memory))));
    if (second === away[1] && isTakeover) memory = {...memory, since: {takeover: now}};
    const snapshot = seen?.(each.snapshot, second, now) ?? each.snapshot;
    const decision = decide(
      asWatched(memory, now, 10_000),
      {snapshot, assessment: snapshot === each.snapshot ? each : assess(snapshot, now), now},
      now,
      urgentAfter,
      own,
      audit?.(second),
    );
    memory = decision.memory;
    return decision.drafts.map(draft => ({...draft, second, text: draft.lines.join('\n')}));
  });
}

/** Continues until the second `end` with a cluster that stays as it is. */
function heldUntil(end: number, seconds: readonly Second[]): readonly Second[] {
  const last = seconds.at(-1);
  if (last === undefined) throw new Error('there are seconds');
  const later = (index: number) => ({...last, second: last.second + index + 1, now: last.now + (index + 1) * 1000});
  return [...seconds, ...Array.from({length: end - last.second}, (_, index) => later(index))];
}

const kinds = (sent: readonly AlertDraft[]) => sent.map(({kind}) => kind);
const lockedBetween =
  (from: number, to: number): NonNullable<Options['seen']> =>
  (snapshot, second) =>
    second >= from && second < to ? {...snapshot, lockedBy: 'ada@laptop'} : snapshot;

const powerCut = play(['5 poweroff vm1', '100 poweron vm1'], 200, overSsh);
const withoutWrites = powerCut.filter(({writesPossible}) => !writesPossible).length;

test('a power cut raises an alert at once with cause and fix, another when writes are back, and one at its end', () => {
  const sent = messagesIn(powerCut);
  expect(kinds(sent)).toEqual(['begin', 'better', 'end']);
  const [begin, better, end] = sent;
  expect(begin).toMatchObject({urgency: 'urgent', title: 'writes are down'});
  expect(begin?.second).toBeLessThanOrEqual(5 + 5);
  expect(begin?.text).toMatch(/^CHANGING: .*\nCause: .*vm1.*\nWhat to do: \S/);
  expect(better?.text).toMatch(/The primary has moved from pg_node1 to pg_node[23]\.\nStill wrong: .*vm1/);
  expect(end?.title).toMatch(/^the incident is over, after about 5\d s without writes$/);
  expect(Math.abs((end?.secondsWithoutWrites ?? 0) - withoutWrites)).toBeLessThanOrEqual(3);
  expect(new Set(sent.map(({thread}) => thread)).size).toBe(1);
});

test.each([
  ['a reboot', 5, /began with this: vm1 was rebooted at (.*)/, 5],
  ['a power cut', 100.5, /began with this: (?!.*reboot)[\s\S]*^vm1 booted at (.*)\./m, 98],
])('the closing alert after %s says what the VM shows, with its time', (_, finishedAt, words, stated) => {
  const time = (second: number) => (powerCut[0]?.now ?? 0) + (second - 1) * 1000;
  const times = {finishedAt: time(finishedAt), at: time(98), dockerAt: time(100)};
  const seen: Options['seen'] = (snapshot, second) => (second > 110 ? withRestartOfVm1(snapshot, times) : snapshot);
  expect(words.exec(messagesIn(powerCut, {seen}).at(-1)?.text ?? '')?.[1]).toBe(utcText(time(stated)));
});

test('a node that has recovered and then fails in another way gets an alert, although the incident is still open', () => {
  const sent = messagesIn(play(['5 stop pg_node2', '50 start pg_node2', '100 poweroff vm2'], 150, overSsh));
  expect(kinds(sent)).toEqual(['begin', 'worse']);
  expect(sent[1]).toMatchObject({title: expect.stringMatching(/vm2|pg_node2/)});
});

test('a failover is reported at once, and becomes urgent only if it takes too long, also after a restart', () => {
  const urgent = (options: Options) => messagesIn(powerCut, options).filter(({urgency}) => urgency === 'urgent');
  expect(messagesIn(powerCut, {urgentAfter: 30})[0]).toMatchObject({urgency: 'normal', second: urgent({})[0]?.second});
  expect(urgent({urgentAfter: 90})).toEqual([]);
  for (const away of [
    [0, 0],
    [20, 26],
  ] as const)
    expect(urgent({urgentAfter: 30, away})).toMatchObject([{kind: 'worse', second: expect.closeTo(35, -1)}]);
});

test('an outage that no failover can end does not wait to be urgent', () => {
  const seconds = play(['5 kill pg_node2', '5 kill pg_node3'], 60);
  expect(messagesIn(seconds, {urgentAfter: 300}).map(({urgency}) => urgency)).toContain('urgent');
});

/** Continues with one assessment an hour, for three days. */
function threeDaysAfter(seconds: readonly Second[]): readonly Second[] {
  const later = (last: Second, hours: number) => ({
    ...last,
    second: last.second + hours * 3600,
    now: last.now + hours * 3_600_000,
  });
  return [
    ...seconds,
    ...seconds.slice(-1).flatMap(last => Array.from({length: 72}, (_, hour) => later(last, hour + 1))),
  ];
}

test('a VM that stays lost gets a reminder every day', () => {
  const reminders = messagesIn(threeDaysAfter(powerCut.slice(0, 95))).filter(({kind}) => kind === 'reminder');
  expect(reminders.map(({second}) => Math.round(second / 86_400))).toEqual([1, 2, 3]);
  expect(reminders[0]).toMatchObject({urgency: 'normal', title: expect.stringMatching(/^still degraded: .*vm1/)});
});

test('an old image is one quiet alert', () => {
  const old = {code: 'old-image', severity: 'info', node: null, title: 'old', evidence: [], remedy: 'update'} as const;
  const seconds = powerCut.slice(0, 3).map(each => ({...each, findings: [old]}));
  expect(messagesIn(threeDaysAfter(seconds))).toMatchObject([{urgency: 'quiet', title: 'old'}]);
});

test('a timer that stops is one quiet alert, and another one if it has worked in between', () => {
  const watched = (snapshot: Snapshot, now: number, hours: number) => {
    const backup = {at: now, stamp: '', local: {}, fetchedAt: now - hours * 3_600_000};
    const watching = {value: {ageSeconds: 0, backup}, at: now, source: 'the test'};
    return {...snapshot, newestBackup: now, hosts: snapshot.hosts.map(host => ({...host, watching}))};
  };
  const [healthy = expect.unreachable()] = powerCut;
  let memory = emptyMemory;
  const titles = [120, 120, 120, 1, 120, 120].flatMap((hours, index) => {
    const {now} = healthy;
    const snapshot = watched(healthy.snapshot, now, hours);
    const decision = decide(memory, {snapshot, assessment: assess(snapshot, now), now}, now + index * 7_200_000);
    memory = decision.memory;
    return decision.drafts.filter(({thread}) => thread === 'chore-no-outside-copy').map(({title}) => title);
  });
  expect(titles).toEqual(Array(2).fill('no timer has fetched a backup from the VMs for 5 d'));
});

test('the alert that writes work again names the routers that are gone', () => {
  const better = messagesIn(powerCut, {seen: withRouters()}).find(({kind}) => kind === 'better');
  expect(better?.text).toMatch(/^An application cannot write through a router that is gone: vm1:5000\.$/m);
});

test('a restart at any moment of an incident repeats and loses nothing', () => {
  for (let from = 2; from < 125; from += 4) {
    const sent = messagesIn(powerCut, {away: [from, from + 6]});
    expect(kinds(sent), `away from second ${from}`).toEqual(['begin', 'better', 'end']);
  }
});

test('a first start in the middle of an outage reports it, and counts from what the monitor knows', () => {
  const sent = messagesIn(powerCut, {away: [0, 40]});
  expect(kinds(sent)).toEqual(['begin', 'better', 'end']);
  expect(sent[0]?.second).toBeLessThan(44);
  expect(sent[1]?.secondsWithoutWrites).toBeGreaterThan(30);
});

test('the end of an outage that pgaf has missed comes from the events of the monitor', () => {
  const sent = messagesIn(powerCut, {away: [20, 150]});
  expect(kinds(sent)).toEqual(['begin', 'end']);
  expect(Math.abs((sent[1]?.secondsWithoutWrites ?? 0) - withoutWrites)).toBeLessThanOrEqual(3);
});

test('a whole failover that pgaf has missed is reported afterwards', () => {
  const sent = messagesIn(powerCut, {away: [3, 150]});
  expect(kinds(sent)).toEqual(['missed']);
  expect(sent[0]?.text).toMatch(/from pg_node1 to pg_node[23]\.\nWrites resumed 9\d s ago, after at most/);
  expect(sent[0]?.secondsWithoutWrites).toBeGreaterThanOrEqual(withoutWrites);
});

test('an outage that needs help escalates, with reminders after 5 minutes and then every 15', () => {
  const sent = messagesIn(heldUntil(1350, play(['1 maintenance on pg_node2', '60 poweroff vm1'], 140, overSsh)));
  const urgent = sent.filter(({urgency}) => urgency === 'urgent');
  const reminders = urgent.filter(({kind}) => kind === 'reminder');
  const last = urgent.findLast(({kind}) => kind === 'worse');
  expect(last?.text).toMatch(/^DOWN: /);
  expect(reminders.map(({second}) => second - (last?.second ?? 0))).toEqual([300, 1200]);
  expect(reminders[0]).toMatchObject({
    title: 'writes are still down',
    text: expect.stringContaining('So far about 5 min'),
  });
});

test('two primaries are reported at once, also during an outage that was already reported', () => {
  const split = {
    code: 'R29',
    severity: 'critical',
    node: null,
    title: 'two primaries',
    evidence: [],
    remedy: 'Stop one',
  } as const;
  const seconds = powerCut
    .slice(0, 40)
    .map(each => (each.second < 30 ? each : {...each, findings: [...each.findings, split]}));
  expect(messagesIn(seconds).slice(1)).toMatchObject([
    {kind: 'worse', second: 30, text: expect.stringContaining('Cause: two primaries')},
  ]);
});

test('a new cause sends a new alert, although the last one has already reported an outage', () => {
  const [well] = powerCut;
  if (well === undefined) throw new Error('there are seconds');
  const stopped = (code: 'lock-waits' | 'logins-refused') => ({
    verdict: {...well.verdict, level: 'down', writable: false} as const,
    findings: [
      {code, severity: 'critical', stops: 'all', node: 'pg_node1', title: code, evidence: [], remedy: 'Act'} as const,
    ],
  });
  const alerts = (resumes: number, next: Parameters<typeof stopped>[0]) =>
    messagesIn(
      heldUntil(120, [well]).map(each =>
        each.second < 10 || (each.second >= resumes && each.second < 60)
          ? each
          : {...each, ...stopped(each.second < 60 ? 'lock-waits' : next)},
      ),
    ).filter(({second}) => second >= 60);
  expect(alerts(55, 'logins-refused')).toMatchObject([{second: 65, text: expect.stringContaining('logins-refused')}]);
  expect(alerts(60, 'logins-refused')).toMatchObject([{second: 90, urgency: 'urgent'}]);
  expect(alerts(55, 'lock-waits')).toEqual([]);
});

test('a lock that is never released hides a warning for half an hour at most', () => {
  const locked = play(['1 disk vm2 86'], 5).map(each => ({
    ...each,
    snapshot: {...each.snapshot, lockedBy: 'ada@laptop'},
  }));
  expect(messagesIn(heldUntil(2000, locked))).toMatchObject([{kind: 'warning', second: 1801}]);
});

const switchover = play(['5 failover'], 100, overSsh);

test('a switchover is one quiet alert with its operator, also where pgaf did not run it', () => {
  const sent = messagesIn(switchover, {seen: lockedBetween(5, 9)});
  expect(sent).toMatchObject([{kind: 'planned', urgency: 'quiet', title: 'planned action by ada@laptop'}]);
  expect(sent[0]?.text).toMatch(
    /^HEALTHY: .*\nThe primary has moved from pg_node1 to .*\nAbout \d s without writes\.$/,
  );
  expect(messagesIn(switchover)).toMatchObject([{kind: 'planned', title: expect.stringContaining('not seen by whom')}]);
});

test('a node that follows a switchover late causes no second alert', () => {
  const change = switchover.findLast(({verdict}) => verdict.change?.kind === 'switchover')?.verdict.change;
  if (change === undefined) throw new Error('pgaf has not seen the switchover');
  const late = switchover.map(each => (each.second === 50 ? {...each, verdict: {...each.verdict, change}} : each));
  expect(kinds(messagesIn(late))).toEqual(['planned']);
});

test('a maintenance is one quiet alert, and its end is another', () => {
  const seconds = play(['5 maintenance on pg_node1', '400 maintenance off pg_node1'], 500, overSsh);
  const seen: Options['seen'] = (snapshot, second, now) =>
    (second < 100 ? lockedBetween(5, 10) : lockedBetween(400, 404))(snapshot, second, now);
  const sent = messagesIn(seconds, {seen});
  expect(kinds(sent)).toEqual(['planned', 'planned']);
  expect(sent[0]?.text).toMatch(/Note: .*maintenance/);
});

test('a planned action that gets stuck is an urgent incident that names its operator', () => {
  const seconds = play(['4 kill pg_node3', '6 failover', '90 start pg_node3'], 200, overSsh);
  const sent = messagesIn(seconds, {seen: lockedBetween(4, 60)});
  expect(sent[0]).toMatchObject({kind: 'begin', urgency: 'urgent'});
  expect(sent[0]?.second).toBeLessThan(30);
  expect(sent[0]?.text).toContain('This began during an action of ada@laptop.');
  expect(kinds(sent)).not.toContain('planned');
  expect(sent.at(-1)?.kind).toBe('end');
});

test('a lock does not hide a power cut, nor a node that has crashed during the action', () => {
  expect(messagesIn(powerCut, {seen: lockedBetween(2, 200)})[0]).toMatchObject({urgency: 'urgent', second: 15});
  const crash = messagesIn(play(['5 kill pg_node2'], 120, overSsh), {seen: lockedBetween(3, 10)});
  expect(crash).toMatchObject([{kind: 'begin', text: expect.stringContaining('ada@laptop')}]);
});

test('a node that comes and goes is one incident', () => {
  const steps = (period: number) =>
    [0, 1, 2, 3, 4].flatMap(turn => [`${5 + turn * period} stop pg_node2`, `${20 + turn * period} start pg_node2`]);
  expect(kinds(messagesIn(play(steps(40), 300, overSsh)))).toEqual(['begin', 'end']);
  // When the trouble returns after the first `end`, pgaf waits for a quarter of an hour without trouble before the next `end`.
  const slow = messagesIn(heldUntil(1500, play(steps(120), 540, overSsh)));
  expect(kinds(slow)).toEqual(['begin', 'end', 'worse', 'end']);
  expect(new Set(slow.map(({thread}) => thread)).size).toBe(1);
});

test.each([
  [
    'waits for steady writes if the primary stays',
    ['205 kill pg_node2', '205 kill pg_node3', '215 start pg_node2'],
    110,
    135,
  ],
  ['comes at once after a failover', ['205 poweroff vm1'], 0, 13],
])('the all-clear of a fifth outage in five minutes %s', (_, last, soonest, limit) => {
  const earlier = [5, 55, 105, 155].flatMap(at =>
    ['pg_node2', 'pg_node3'].flatMap(node => [`${at} kill ${node}`, `${at + 10} start ${node}`]),
  );
  const seconds = play([...earlier, ...last], 370, overSsh);
  const down = seconds.findLast(({writesPossible}) => !writesPossible)?.second ?? 0;
  const relief = messagesIn(seconds).find(({kind, second}) => kind === 'better' && second > down)?.second ?? 0;
  expect(relief - down).toBeGreaterThanOrEqual(soonest);
  expect(relief - down).toBeLessThanOrEqual(limit);
});

test('a node that fails again is reported at once, if a later alert has not named it', () => {
  const steps = ['5 poweroff vm2', '30 poweron vm2', '70 stop pg_node3', '100 start pg_node3', '130 poweroff vm2'];
  const sent = messagesIn(play(steps, 170, overSsh));
  expect(kinds(sent)).toEqual(['begin', 'worse', 'worse']);
  expect(sent[2]?.title).toContain('vm2');
  expect(sent[2]?.second).toBeLessThanOrEqual(130 + 10);
});

test('a VM that fails soon after a second outage is reported at once, also by a watcher that takes over', () => {
  const steps = ['5 poweroff vm1', '80 poweron vm1', '120 poweroff vm2', '190 poweron vm2', '240 poweroff vm3'];
  const seconds = play(steps, 270, overSsh);
  for (const options of [{}, {away: [240, 249], isTakeover: true}] as const) {
    const sent = messagesIn(seconds, options);
    expect(sent.map(({urgency}) => urgency)).toEqual(['urgent', 'normal', 'urgent', 'normal', 'normal']);
    const second = seconds.slice(119, 239).filter(({writesPossible}) => !writesPossible);
    expect(sent[3]?.title).toMatch(/^writes work again/);
    expect(sent[3]?.second).toBeLessThanOrEqual((second.at(-1)?.second ?? 0) + 13);
    expect(Math.abs((sent[3]?.secondsWithoutWrites ?? 0) - second.length)).toBeLessThanOrEqual(3);
    expect(sent[4]?.title).toContain('vm3');
    expect(sent[4]?.second).toBeLessThanOrEqual(240 + 15);
  }
});

test('a cluster that pgaf cannot see is an alert of its own, and is not called down', () => {
  const lost = {kind: 'timeout', message: 'no answer'} as const;
  const blind = (snapshot: Snapshot, second: number, now: number): Snapshot => {
    if (second < 5 || second >= 60) return snapshot;
    const gone = failed<never>(undefined, lost, now, 'test');
    const hosts = snapshot.hosts.map(host => ({...host, link: gone, containers: gone, postgres: gone}));
    return {...snapshot, hosts, monitor: gone};
  };
  const sent = messagesIn(play([], 100), {seen: blind});
  expect(sent).toMatchObject([
    {kind: 'begin', title: 'pgaf cannot see whether writes work', urgency: 'urgent'},
    {kind: 'end', title: 'the incident is over', secondsWithoutWrites: 0},
  ]);
});

test('hosts that answer late after the start are no incident, but one that stays away is', () => {
  const late = (until: number) => play(['0 freeze vm2 sshd', `${until} thaw`], 110);
  expect(messagesIn(late(30))).toEqual([]);
  expect(messagesIn(late(100))).toMatchObject([{kind: 'begin', second: 46}]);
});

test('a warning that flaps is reported once, and is cleared half an hour after it has gone', () => {
  const [full, empty] = [play(['1 disk vm2 86'], 5).at(-1), play([], 5).at(-1)];
  if (full === undefined || empty === undefined) throw new Error('there are seconds');
  let memory = emptyMemory;
  const sent = Array.from({length: 6000}, (_, second) => {
    const {snapshot, now, ...assessment} = second < 3600 && second % 600 < 100 ? full : empty;
    const decision = decide(memory, {snapshot, assessment, now}, second * 1000);
    memory = decision.memory;
    return decision.drafts.map(({kind, title}) => [second, kind, title]);
  });
  expect(sent.flat()).toEqual([
    [30, 'warning', expect.stringMatching(/disk/)],
    [3100 + 1800, 'cleared', 'the warnings are gone'],
  ]);
});

test.each(scenarios.filter(({answer}) => answer !== undefined))(
  '$name gives one to three alerts that are easy to read',
  scenario => {
    const steps = scenario.steps.map(step => `${step.at} ${step.do}`);
    const seconds = play([`0 load ${scenario.load ?? 25}`, ...steps], 150, overSsh);
    for (const urgentAfter of [0, 30]) {
      const sent = messagesIn(seconds, {urgentAfter});
      expect(sent.length).toBeGreaterThan(0);
      expect(sent.length).toBeLessThanOrEqual(3);
      expect(sent[0]?.text).toContain('What to do: ');
      expect(new Set(sent.map(({title}) => title)).size).toBe(sent.length);
      for (const {title, text, second, isOpen} of sent) {
        expect(title.length, title).toBeLessThanOrEqual(60);
        expect(text).toMatch(isOpen ? /^[A-Z]+: .*\nWhat to do: (?!.*\nCause: )/s : /^[A-Z]+: /);
        const counts =
          seconds[second - 1]?.findings.map(each => `${title}\n${text}`.split(each.title).length - 1) ?? [];
        if (isOpen) expect(Math.max(...counts), text).toBe(1);
      }
    }
  },
);

const vms = ['vm1', 'vm2', 'vm3'];
const blackout = (from: number, until: number) =>
  vms.flatMap(vm => [`${from} poweroff ${vm}`, `${until} poweron ${vm}`]);
const secondsDown = (seconds: readonly Second[]) => seconds.filter(({writesPossible}) => !writesPossible).length;

test('after all VMs have lost power, an alert says when nobody watched and how long writes were down', () => {
  const seconds = play(blackout(25, 70), 200);
  const time = (second: number) => utcText(seconds[second - 1]?.now ?? 0);
  const seen: Options['seen'] = (snapshot, _, at) => {
    const boot = {value: {id: 'new', at: seconds[69]?.now ?? 0, needsReboot: false}, at, source: 'test'};
    return {...snapshot, hosts: snapshot.hosts.map(host => ({...host, boot}))};
  };
  for (const back of [72, 90, 180]) {
    const [missed, ...more] = messagesIn(seconds, {away: [25, back], seen}).filter(({kind}) => kind !== 'begin');
    // A pgaf that is back before the nodes has said that writes are down, and ends that thread.
    expect(missed?.title).toMatch(back === 72 ? /^the incident is over/ : /^the whole cluster was down, and is back$/);
    expect([missed?.urgency, more]).toEqual([back === 72 ? 'quiet' : 'normal', []]);
    expect(missed?.text).toContain(`Nobody watched from ${time(21)} to ${time(back)}.`);
    expect(missed?.text).toContain('all VMs lost power');
    expect(missed?.secondsWithoutWrites).toBeGreaterThanOrEqual(secondsDown(seconds));
    expect(missed?.secondsWithoutWrites).toBeLessThanOrEqual(secondsDown(seconds) + 15);
  }
});

test('containers that restart after a handover, while pgaf watches, are not called a power failure', () => {
  const containers = ['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3'];
  const steps = containers.flatMap((name, index) => [`${index < 2 ? 25 : 60} kill ${name}`, `70 start ${name}`]);
  const kinds = messagesIn(play(steps, 200), {away: [25, 31]}).map(({kind}) => kind);
  expect(kinds).toContain('end');
  expect(kinds).not.toContain('missed');
});

test.each([30, 105])('an open incident counts a power failure of all VMs in second %i', from => {
  const seconds = play(['5 kill pg_node1', ...blackout(from, 150), '165 start pg_node1'], 330);
  const end = messagesIn(seconds, {away: [from, 175]}).find(({kind}) => kind === 'end');
  expect(Math.abs((end?.secondsWithoutWrites ?? 0) - secondsDown(seconds))).toBeLessThanOrEqual(15);
});

test('an update of pgaf causes no alert, and a long time without monitoring a quiet one', () => {
  const seconds = heldUntil(700, powerCut.slice(0, 4));
  expect(messagesIn(seconds, {away: [3, 120]})).toEqual([]);
  expect(messagesIn(seconds, {away: [3, 601]})).toMatchObject([{urgency: 'quiet', title: 'not monitored for 10 min'}]);
  expect(messagesIn(seconds, {away: [0, 601], known: {...emptyMemory, primary: 'pg_node1'}})).toEqual([]);
});

const warning = {severity: 'warning', node: 'pg_node1', evidence: [], remedy: 'Wait'} as const;

test('a new cause of a slowdown raises an alert, and an earlier or unknown one never', () => {
  const seconds = heldUntil(299, powerCut.slice(0, 3)).map(each => {
    const cause = ['disk', undefined, 'processor', 'disk', 'quota'][Math.floor(each.second / 60)];
    return {...each, findings: [{...warning, code: 'slowdown', title: `${cause}`, ...(cause && {cause})} as const]};
  });
  expect(messagesIn(seconds).map(({title}) => title)).toEqual(['disk', 'processor', 'quota']);
});

test('a running `pgaf recover` is no incident until it seems to be interrupted', () => {
  const note = {...emptyNote, serial: 1, isRecovering: true};
  const recovering = powerCut.slice(0, 3).map(each => {
    const hosts = each.snapshot.hosts.map(({postgres, ...host}) => ({
      ...host,
      postgres: postgres && 'value' in postgres ? {...postgres, value: {...postgres.value, note}} : postgres,
    }));
    const snapshot = {...each.snapshot, hosts};
    return {...each, ...assess(snapshot, each.now), snapshot};
  });
  expect(messagesIn(heldUntil(500, recovering))).toEqual([]);
  expect(messagesIn(heldUntil(700, recovering))).toHaveLength(1);
});

test('hosts that all respond slowly raise one alert', () => {
  const findings = [1, 2, 3].map(
    number => ({...warning, code: 'answers-late', node: `pg_node${number}`, title: `vm${number} is slow`}) as const,
  );
  const [sent] = messagesIn(heldUntil(40, powerCut.slice(0, 3)).map(each => ({...each, findings})));
  expect(`${sent?.title}\n${sent?.text}`.match(/is slow|pg_node\d/g)).toEqual(['is slow', 'pg_node2', 'pg_node3']);
});

/** Adds routers, of which only the one on `used` has a client. */
function usingRouter(used: string, snapshot: Snapshot, others?: Parameters<typeof withRouters>[0]): Snapshot {
  const hosts = withRouters(others)(snapshot).hosts.map(host => {
    const clients = host.name === used ? [{port: 5002, address: '192.0.2.7', count: 9}] : [];
    return {...host, routerTraffic: {value: {clients, errors: []}, at: snapshot.monitor?.at ?? 0, source: 'test'}};
  });
  return {...snapshot, hosts};
}

test.each(['down', 'paused', 'full'] as const)('a pool that is %s is urgent only if no write gets through', pool => {
  const seen: Options['seen'] = (snapshot, second) =>
    usingRouter('vm1', snapshot, {vm1: {...usualRouting, pool: second < 10 ? 'running' : pool}});
  const sent = (...steps: string[]) => messagesIn(play(['0 load 25', ...steps], 60), {seen, urgentAfter: 30});
  expect(sent('10 load 0').at(-1)).toMatchObject({
    urgency: 'urgent',
    title: 'writes are down',
    text: expect.stringContaining('the pool on vm1'),
  });
  expect(sent().map(({urgency}) => urgency)).toEqual(['normal']);
});

test('no alert says that writes work again while the pool is stalled after a failover', () => {
  const routing = {...usualRouting, writes: 'pg_node2', pool: 'paused'} as const;
  const seen: Options['seen'] = (snapshot, second) =>
    usingRouter('vm2', snapshot, second < 50 ? {} : {vm2: routing, vm3: routing});
  const sent = messagesIn(play(['5 poweroff vm1', '5 load 0'], 110, overSsh), {seen});
  expect(sent.map(({title}) => title).join()).not.toContain('work again');
  expect(sent.at(-1)?.urgency).toBe('urgent');
});

test('alerts name only the routers that the application uses', () => {
  const seconds = play(['0 load 25'], 60);
  const stopped = (used: string) =>
    messagesIn(seconds, {seen: (snapshot, second) => usingRouter(used, snapshot, second < 10 ? {} : {vm2: 'exited'})});
  expect(stopped('vm1')).toEqual([]);
  expect(stopped('vm2')).toMatchObject([{title: expect.stringContaining('router on vm2')}]);
  const lost = (used: string) =>
    JSON.stringify(messagesIn(powerCut.slice(0, 90), {seen: snapshot => usingRouter(used, snapshot)}));
  expect(lost('vm1')).toContain('vm1:5000');
  expect(lost('vm2')).not.toMatch(/vm1:5000|router on vm1/);
});

/** What the watcher on a VM sees while the others do not answer. Their SSH connections return before those to PostgreSQL. */
function aloneOn(own: string, from: number, until: number, kind: 'timeout' | 'unreachable' = 'timeout'): Options {
  const seen: Options['seen'] = (snapshot, second, now) => {
    if (second < from || second >= until + 5) return snapshot;
    const gone = failed<never>(undefined, {kind, message: 'no answer'}, now, 'test');
    const lost = second < until ? {link: gone, containers: gone, postgres: gone} : {postgres: undefined};
    const hosts = snapshot.hosts.map(host => (host.name === own ? host : {...host, ...lost}));
    return {...snapshot, hosts, monitor: own === 'vm3' ? snapshot.monitor : gone};
  };
  return {seen, own, urgentAfter: 30};
}

const urgentAt = (sent: readonly Sent[]) => sent.find(({urgency}) => urgency === 'urgent')?.second;
const othersOf = (own: string) => vms.filter(vm => vm !== own);

test.each(['vm1', 'vm2'])('the watcher on %s reports a partition at once, and wakes nobody', own => {
  const seconds = play(['0 load 25', ...othersOf(own).map(vm => `5 partition ${own} ${vm}`), '120 heal'], 200);
  const sent = messagesIn(seconds, aloneOn(own, 5, 120));
  expect(sent[0]).toMatchObject({urgency: 'normal', text: expect.stringContaining('a network partition')});
  expect(sent[0]?.second).toBeLessThanOrEqual(12);
  expect(urgentAt(sent)).toBeUndefined();
  expect(messagesIn(seconds, {...aloneOn(own, 5, 120), urgentAfter: 0})[0]?.urgency).toBe('urgent');
});

test.each(vms)('the loss of all VMs but %s becomes urgent, and sooner if the network reports it', own => {
  const seconds = play(['0 load 25', ...othersOf(own).map(vm => `5 poweroff ${vm}`)], 200);
  expect(urgentAt(messagesIn(seconds, aloneOn(own, 5, 201)))).toBe(5 + 180);
  expect(urgentAt(messagesIn(seconds, aloneOn(own, 5, 201, 'unreachable')))).toBeLessThanOrEqual(41);
});

test('a failover or a partition soon after the loss of a standby is a first outage', () => {
  const standby = ['5 poweroff vm2', '40 poweron vm2'];
  const failover = messagesIn(play([...standby, '200 poweroff vm1'], 220, overSsh), {urgentAfter: 30});
  const partition = messagesIn(play(standby, 300, overSsh), aloneOn('vm2', 200, 301));
  for (const sent of [failover, partition]) {
    expect(kinds(sent).slice(-2)).toEqual(['end', 'begin']);
    expect(urgentAt(sent)).toBeUndefined();
  }
});

test('the later loss of a second VM is not taken for a partition', () => {
  const seconds = play(['0 load 25', '5 poweroff vm2', '220 poweroff vm1'], 270, overSsh);
  expect(urgentAt(messagesIn(seconds, aloneOn('vm3', 220, 271)))).toBeLessThanOrEqual(220 + 35);
});

test('an isolated watcher beside the monitor and the primary knows that writes are down', () => {
  const seconds = play(['0 load 25', '2 promote pg_node3', '80 partition vm3 vm1', '80 partition vm3 vm2'], 130);
  expect(seconds[78]?.verdict.primary).toBe('pg_node3');
  expect(urgentAt(messagesIn(seconds, aloneOn('vm3', 80, 131)))).toBeLessThanOrEqual(80 + 35);
});

test('under random faults, each long outage is reported, each incident ends, and alerts stay rare', () => {
  const hours = 1;
  let memory: AlertMemory = emptyMemory;
  const sent: AlertDraft[] = [];
  let [down, healthy] = [0, 0];
  for (const {at, snapshot, assessment, lately} of troubledLife(5, hours, overSsh)) {
    const look: AssessedSnapshot = {snapshot, assessment, now: at};
    const decision = decide(memory, look, at);
    memory = decision.memory;
    sent.push(...decision.drafts);
    down = assessment.verdict.writable === false ? down + 1 : 0;
    healthy = assessment.verdict.level === 'healthy' ? healthy + 1 : 0;
    const last = sent.findLast(({thread}) => thread.startsWith('incident'));
    if (down > 47) expect(last?.urgency, lately.join('\n')).toBe('urgent');
    if (healthy > 122) expect(last?.urgency, lately.join('\n')).not.toBe('urgent');
    if (healthy > 902) expect(last?.isOpen, lately.join('\n')).not.toBe(true);
    if (decision.drafts.some(({title}) => title === 'writes are down')) expect(assessment.verdict.writable).toBe(false);
  }
  expect(kinds(sent)).toEqual(expect.arrayContaining(['begin', 'worse', 'better']));
  expect(sent.length).toBeLessThan(25 * hours);
  expect(JSON.stringify(memory).length).toBeLessThan(10_000);
});

test('a failed backup is reported once a night, and so is its end', () => {
  const problem = {kind: 'command-failed', message: 'the backup has failed', remedy: 'make room'} as const;
  let memory = emptyMemory;
  const sent = (
    [
      [0, undefined],
      [1, problem],
      [2, problem],
      [25, problem],
      [49, undefined],
      [73, undefined],
    ] as const
  ).flatMap(([hour, each]) => {
    const decision = decideAlarm(memory, 'backup', each, hour * 3_600_000);
    memory = decision.memory;
    return decision.drafts.map(({kind}) => `${hour} ${kind}`);
  });
  expect(sent).toEqual(['1 warning', '25 warning', '49 cleared']);
});

const working =
  (...spans: readonly (readonly [from: number, to: number, work: string])[]): NonNullable<Options['seen']> =>
  (snapshot, second) => {
    const span = spans.find(([from, to]) => second >= from && second < to);
    return span === undefined ? snapshot : {...snapshot, lockedBy: 'ada@laptop', lockedFor: span[2]};
  };
const containers = ['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3'];
const stopAll = containers.map((name, index) => `${10 + 4 * index} stop ${name}`);
const startAll = (second: number) => containers.map(name => `${second} start ${name}`);

test('the alert about planned work names it, also if one piece follows another', () => {
  expect(messagesIn(switchover, {seen: working([5, 9, 'Switchover'], [10, 12, 'Reload of pg_node1'])})).toMatchObject([
    {title: 'planned action by ada@laptop: Switchover, then Reload of pg_node1'},
  ]);
});

test('the cold stop and the cold start are announced as work on the whole cluster', () => {
  expect([coldStop, coldStart].map(kind => effectOf(kind.of({}).lockName))).toEqual(['stops', 'starts']);
});

test('a cold stop and a cold start are one quiet alert each, without advice', () => {
  const seconds = play([...stopAll, ...startAll(400)], 520, overSsh);
  const sent = messagesIn(seconds, {seen: working([9, 10, 'Cold stop'], [404, 430, 'Cold start']), away: [100, 110]});
  expect(sent).toMatchObject([
    {kind: 'planned', urgency: 'quiet', title: 'planned action by ada@laptop: Cold stop'},
    {kind: 'planned', urgency: 'quiet', title: 'planned action by ada@laptop: Cold start'},
  ]);
  expect(sent.map(({text}) => text).join()).not.toMatch(/What to do|docker/);
  const down = seconds.filter(({writesPossible}) => !writesPossible).length;
  expect(Math.abs((sent[1]?.secondsWithoutWrites ?? 0) - down)).toBeLessThanOrEqual(10);
});

test('a teardown ends the alert about a failed backup, and a stopped cluster gets no new one', () => {
  const problem = {kind: 'internal', message: 'the backup failed'} as const;
  const {memory: known, drafts} = decideAlarm(emptyMemory, 'backup', problem, 0);
  const sent = messagesIn(play(stopAll, 60, overSsh), {seen: working([9, 10, 'Teardown of orders']), known});
  expect(sent).toMatchObject([{kind: 'planned'}, {kind: 'cleared', thread: drafts[0]?.thread}]);
  expect(decideAlarm({...emptyMemory, stopped: {}}, 'backup', problem, 0).drafts).toEqual([]);
});

test('a restore is quiet, and counts the time without writes until its end', () => {
  // The restored node accepts writes long before the application gets its password.
  const seconds = play([...stopAll, ...startAll(70)], 200, overSsh);
  const sent = messagesIn(seconds, {seen: working([9, 10, 'Teardown of orders'], [74, 155, 'Restore of a backup'])});
  expect(sent.map(({urgency, title}) => `${urgency} ${title}`)).toEqual([
    'quiet planned action by ada@laptop: Teardown of orders',
    'quiet planned action by ada@laptop: Restore of a backup',
  ]);
  const began = seconds.find(({writesPossible}) => !writesPossible)?.second ?? 0;
  expect(Math.abs((sent[1]?.secondsWithoutWrites ?? 0) - (155 - began))).toBeLessThanOrEqual(5);
});

test('a cold stop ends the incident that was open', () => {
  const seconds = play(['1 kill pg_node3', '60 stop pg_monitor', '62 stop pg_node1', '64 stop pg_node2'], 100, overSsh);
  const sent = messagesIn(seconds, {seen: working([59, 60, 'Cold stop'])});
  expect(kinds(sent)).toEqual(['begin', 'planned', 'end']);
  expect(sent[2]?.thread).toBe(sent[0]?.thread);
});

test('an unfinished cold stop, a start that brings no writes, and a stop without pgaf raise alerts', () => {
  const seen = working([9, 10, 'Cold stop']);
  const halfway = messagesIn(heldUntil(400, play(stopAll.slice(0, 2), 80, overSsh)), {seen});
  expect(halfway[0]).toMatchObject({kind: 'begin', urgency: 'urgent', text: expect.stringContaining('Cold stop')});
  const started = messagesIn(heldUntil(450, play([...stopAll, '50 start pg_node2'], 100, overSsh)), {seen});
  expect(started.slice(0, 2)).toMatchObject([{kind: 'planned'}, {kind: 'begin', urgency: 'urgent'}]);
  expect(messagesIn(play(stopAll, 60, overSsh)).map(({urgency}) => urgency)).toContain('urgent');
});

/** The hosts have the note of an upgrade between these seconds. */
const upgrading =
  (from: number, to: number): NonNullable<Options['seen']> =>
  (snapshot, second, at) => {
    const upgrade = {value: second >= from && second < to ? {phase: 'stopping' as const} : null, at, source: 'test'};
    return {...snapshot, hosts: snapshot.hosts.map(host => ({...host, upgrade}))};
  };

test('an upgrade that stops writes pages nobody, also while an earlier incident is open', () => {
  const stops = ['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3'].map((name, index) => `${60 + index} stop ${name}`);
  const seconds = play(['10 kill pg_node3', '30 start pg_node3', ...stops, ...startAll(85)], 260, overSsh);
  expect(messagesIn(seconds).map(({urgency}) => urgency)).toContain('urgent');
  const locked = working([58, 60, 'Upgrade'], [88, 130, 'Upgrade']);
  const sent = messagesIn(seconds, {seen: (...seen) => upgrading(59, 130)(locked(...seen), seen[1], seen[2])});
  expect(kinds(sent.filter(({kind}) => kind !== 'warning'))).toEqual(['begin', 'planned', 'end']);
  expect(sent.filter(({urgency, second}) => urgency === 'urgent' || (second >= 59 && second < 130))).toEqual([]);
});

test('an upgrade that leaves writes stopped pages after two minutes, and advises only to continue it', () => {
  const [first, ...others] = messagesIn(heldUntil(200, play(stopAll, 60, overSsh)), {seen: upgrading(9, 200)});
  expect([first?.title, first?.second, others]).toEqual(['writes are down', 129, []]);
  expect(first?.text.match(/What to do.*/g)).toEqual([expect.stringMatching(/wait.*type `pgaf upgrade`/)]);
  expect(first?.text).not.toMatch(/container start|cold start|compose/);
});

test('an automatic repair causes one quiet alert although it repeats, and its failure a normal one', () => {
  const repairs = [5, 8, 12].map(second => ({
    at: 1e12 + second * 1000,
    ageSeconds: 0,
    code: 'hung-keeper',
    hasFailed: second === 12,
  }));
  const seen: Options['seen'] = (snapshot, second) => ({
    ...snapshot,
    hosts: snapshot.hosts.map(host => {
      const disk = latest(host.nodeDisk);
      if (host.name !== 'vm2' || disk === undefined) return host;
      const value = {...disk.value, repairs: repairs.filter(({at}) => at <= 1e12 + second * 1000)};
      return {...host, nodeDisk: {...disk, source: 'df', value}};
    }),
  });
  expect(messagesIn(play([], 20, overSsh), {seen, away: [14, 16]})).toMatchObject([
    {kind: 'repair', urgency: 'quiet', title: 'automatic repair hung-keeper on pg_node2'},
    {kind: 'repair', urgency: 'normal', title: 'automatic repair hung-keeper failed on pg_node2'},
  ]);
});

test('the routine repairs cause no alert', () => {
  const seen: Options['seen'] = (snapshot, second) => ({
    ...snapshot,
    hosts: snapshot.hosts.map((host, index) => {
      const disk = latest(host.nodeDisk);
      const ageSeconds = (second - 2 * index) * 60;
      if (disk === undefined || ageSeconds < 0) return host;
      const repairs = [{at: 1e12 + index, ageSeconds, code: 'stale-timeline', hasFailed: false}];
      return {...host, nodeDisk: {...disk, source: 'df', value: {...disk.value, repairs}}};
    }),
  });
  expect(messagesIn(play([], 20, overSsh), {seen})).toEqual([]);
});

test('backups that are deleted early cause one quiet alert for all VMs, and another only when fewer are left', () => {
  const seen: Options['seen'] = (snapshot, second, at) => {
    const space = {
      kind: second < 15 ? 'deleted' : 'emergency',
      at: 1e12 + second,
      backups: second < 10 ? 4 : 3,
    } as const;
    return {
      ...snapshot,
      hosts: snapshot.hosts.map(host => ({
        ...host,
        watching: {value: {ageSeconds: 0, room: space}, at, source: 'test'},
      })),
    };
  };
  expect(messagesIn(play([], 20, overSsh), {seen})).toMatchObject([
    {urgency: 'quiet', title: 'a backup was deleted early on vm1', text: expect.stringContaining('4 backups')},
    {urgency: 'quiet', text: expect.stringContaining('3 backups')},
    {urgency: 'normal', title: 'a nearly full disk has cost backups on vm1'},
  ]);
});

test.each([
  ['a healthy cluster', [], false],
  ['a planned action', [], true],
  ['an incident', ['5 stop pg_node3'], false],
])('checksum failures during %s get their alert at once, and only once', (_, steps, isLocked) => {
  const value = {setupStamp: '', damage: {checksumFailures: {count: 1, agoSeconds: 0}}};
  const seen: Options['seen'] = (snapshot, second, at) => ({
    ...snapshot,
    ...(isLocked && {lockedBy: 'ada@laptop'}),
    hosts: snapshot.hosts.map(host =>
      second >= 50 && host.name === 'vm2' ? {...host, seldom: {value, at, source: 'the test'}} : host,
    ),
  });
  const sent = messagesIn(play(steps, 100, overSsh), {seen}).filter(({second}) => second >= 50);
  expect(sent).toMatchObject([{second: 50, urgency: 'normal', title: expect.stringContaining('pg_node2 are damaged')}]);
});

const comesAndGoes = (sent: readonly Sent[]) => sent.filter(({text}) => text.includes('comes and goes'));

test('"comes and goes" is said of the same cause only, and another cause begins another incident', () => {
  const after = (...second: string[]) =>
    messagesIn(play(['5 stop pg_node2', '20 start pg_node2', ...second], 190, overSsh));
  expect(comesAndGoes(after('150 stop pg_node2'))).toMatchObject([{kind: 'worse'}]);
  for (const other of ['stop pg_node3', 'kill pg_node2', 'poweroff vm2', 'poweroff vm1', 'stop pg_monitor']) {
    const sent = after(`150 ${other}`);
    expect([kinds(sent).slice(0, 3), comesAndGoes(sent)], other).toEqual([['begin', 'end', 'begin'], []]);
    expect(sent[2]?.thread).not.toBe(sent[0]?.thread);
  }
});

test.each(Array.from({length: 30}, (_, seed) => seed))(
  'a steady fault whose symptoms take turns sends at most five alerts in five minutes, seed %i',
  seed => {
    const random = createRandom(seed + 1);
    const below = (limit: number) => Math.floor(random.next() * limit);
    const [well] = powerCut;
    if (well === undefined) throw new Error('there are seconds');
    const verdicts = [
      {level: 'down', writable: false},
      {level: 'blocked', writable: false},
      {level: 'unknown', writable: null},
      {level: 'degraded', writable: true},
    ] as const;
    const codes = ['lock-waits', 'logins-refused', 'slowdown'] as const;
    const symptoms = Array.from({length: 2 + below(3)}, () => {
      const [code = 'slowdown', cause] = [codes[below(3)], `cause ${below(6)}`];
      const finding = {...warning, severity: 'critical', code, cause, title: cause} as const;
      return {verdict: {...well.verdict, ...verdicts[below(4)]}, findings: [finding]};
    });
    const turns = Array.from({length: 60}, () => Array(5 + below(40)).fill(symptoms[below(symptoms.length)])).flat();
    const sent = messagesIn(
      heldUntil(305, [well]).map((each, index) => (index < 5 ? each : {...each, ...turns[index]})),
    );
    expect(sent.length).toBeGreaterThan(0);
    expect(
      sent.length,
      sent.map(({second, kind, title}) => `${second} ${kind} ${title}`).join('\n'),
    ).toBeLessThanOrEqual(5);
  },
);

/** A reclone stops its node and then releases the lock. It records its end some seconds later. */
function recloning(end: Parameters<typeof auditEntry>[1] | undefined, ...later: string[]) {
  const title = 'Re-clone pg_node3';
  const begun = auditEntry(0, {title, event: 'begin', outcome: null});
  const audit = (second: number) => [
    auditEntry(0, {title, outcome: 'done', id: 'earlier'}),
    second < 55 || end === undefined ? begun : auditEntry(0, {title, ...end}),
    auditEntry(0, {title, outcome: 'refused', id: 'of a colleague'}),
  ];
  return messagesIn(play(['6 stop pg_node3', ...later], 220, overSsh), {seen: working([5, 20, title]), audit});
}

test('a failed reclone is one alert with its reason, and the stopped node an incident until it is back', () => {
  const sent = recloning({outcome: 'failed', message: 'pg_basebackup: no space left'}, '120 start pg_node3');
  expect(sent).toMatchObject([
    {kind: 'begin', urgency: 'normal', title: 'Re-clone pg_node3 has failed', second: 55},
    {kind: 'end', thread: sent[0]?.thread},
  ]);
  expect(sent[0]?.text).toMatch(/ada@laptop: pg_basebackup: no space left\nStill wrong: .*pg_node3.*\nWhat to do: /);
});

test('an action is quiet only if it is done: not if it fails without a trace, or never records its end', () => {
  expect(recloning({outcome: 'done'}, '12 start pg_node3')).toMatchObject([{kind: 'planned', urgency: 'quiet'}]);
  expect(recloning({outcome: 'failed', message: 'no'}, '12 start pg_node3')).toMatchObject([
    {urgency: 'normal', isOpen: false, title: 'Re-clone pg_node3 has failed'},
  ]);
  expect(recloning(undefined)).toMatchObject([{urgency: 'normal', title: 'Re-clone pg_node3 has no known outcome'}]);
});

test('a failure that the next action makes up for is named in one quiet alert', () => {
  const audit = () => [
    auditEntry(0, {title: 'Upgrade', outcome: 'failed', id: 'first'}),
    auditEntry(0, {title: 'Aftercare', outcome: 'done'}),
  ];
  const sent = messagesIn(play([], 40, overSsh), {seen: working([5, 10, 'Upgrade'], [11, 20, 'Aftercare']), audit});
  expect(sent).toMatchObject([{urgency: 'quiet', text: expect.stringContaining('Before that, Upgrade has failed.')}]);
});
