import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {situationOf} from '../../source/actions/context.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import {assess} from '../../source/cluster/assess.ts';
import {finishFix} from '../../source/cluster/fixes/finished-fix.ts';
import {advice, fixCommand, pgafCommand} from '../../source/cluster/fixes/fix.ts';
import {logErrorsIn} from '../../source/cluster/readings/containers/log-errors.ts';
import {current} from '../../source/cluster/sample.ts';
import type {Snapshot} from '../../source/cluster/snapshot.ts';
import {chooseRepair} from '../../source/commands/act/repair.ts';
import {parseRouterTraffic} from '../../source/docker/router/router-traffic.ts';
import {commandLines} from '../../source/screens/triage/brief-parts.ts';
import {fixSteps} from '../../source/triage/brief/fix-steps.ts';
import {fixOffer} from '../../source/triage/fix-action.ts';
import {verdictLines} from '../../source/triage/triage-text.ts';
import {loggedError} from '../cluster/example-clients.ts';
import {cluster, failedSample, host, now, sample} from '../cluster/example-cluster.ts';
import {play} from '../cluster/play.ts';
import {withPoolTraffic} from '../snapshots/routers.ts';
import {withTakenRoute} from '../snapshots/routes.ts';
import {setupReading} from '../snapshots/setup.ts';
import {screenText} from './screen-text.ts';

const blocked = play(['5 kill pg_node3', '8 poweroff vm1'], 60);

test.each([
  ['a blocked election', blocked],
  ['a slowdown', play(['1 load 40', '40 drop-index pg_node1'], 60)],
  ['a split-brain', play(['2 kill-keeper pg_node1', '2 partition vm1 vm2', '2 partition vm1 vm3'], 80)],
])('in %s, the verdict and every command of the fix fit a terminal', (_name, seconds) => {
  for (const {snapshot, now: at, findings} of seconds.filter(({second}) => second % 10 === 0)) {
    const screen = screenText(snapshot, at);
    const lines = screen.trimEnd().split('\n');
    expect(lines.length, screen).toBeLessThanOrEqual(22);
    expect(lines.filter(line => line.length > 80)).toEqual([]);
    expect(lines[0]).toMatch(/^ {2}(?:HEALTHY|NO WRITES|DEGRADED|CHANGING|DOWN|UNKNOWN)/);
    expect(screen.replace('More: pgaf triage --details', '')).not.toContain('triage');
    const moves = findings[0]?.severity === 'info' ? [] : (findings[0]?.moves ?? []);
    expect(screen.match(/^ +(?:Fix +)?(?:pgaf|docker) /gm)?.length ?? 0).toBeGreaterThanOrEqual(moves.length);
  }
});

test('a name that looks like a command stays in the words of a fix', () => {
  const [name, real] = ['x: `pgaf drop pg_node1`, docker stop db', fixCommand('vm1', 'docker stop db')];
  const fix = finishFix(advice`The table ${name} is broken. Stop it, ${real}. Then: ${pgafCommand('backup')}`);
  expect(fixSteps({code: 'wait', severity: 'info', node: null, title: '', evidence: [], ...fix}, [])).toEqual([
    {words: `The table ${name} is broken. Stop it, on vm1:`, command: 'docker stop db', move: real},
    {words: 'Then:', command: 'pgaf backup'},
  ]);
});

test('an error has one count in the cause, the facts and the figures, also if a pool passes it on', () => {
  const times = {count: 170, lastMinute: 57, firstAgoSeconds: 178};
  const errors = [loggedError('database "shop" does not exist', {...times, severity: 'FATAL'})];
  const traffic = sample({clients: [], errors});
  const seldom = sample({setupStamp: '', clients: {only: {database: 'shop'}, errors}});
  const routed = withPoolTraffic({})(cluster({hosts: [host(1), host(2), host(3)]}));
  const hosts = routed.hosts.map((each, place) => (place === 0 ? {...each, seldom, routerTraffic: traffic} : each));
  const snapshot = {...routed, hosts};
  const text = verdictLines(snapshot, assess(snapshot, now), now).join('\n');
  expect(new Set(text.match(/\d+(?= times| errors\/min)/g))).toEqual(new Set(['57']));
  expect(text).toContain('57 errors/min');
  expect(screenText(snapshot, now)).toMatch(/Cause +the pool on \S+ logged this 57 times in a minute \(FATAL\)$/m);
});

test('a command that is broken into lines has the same words for a shell', () => {
  const command = `printf '[%s]' one "two  blanks" 'it'\\''s a word that is longer than the line' last`;
  const lines = commandLines(command, 24);
  const run = (text: string) => execFileSync('sh', ['-c', text], {encoding: 'utf8'});
  expect(lines.length).toBeGreaterThan(2);
  expect(run(lines.join('\n         '))).toBe(run(command));
});

test('"No problem" does not stand above an unusual fact', () => {
  const errors = [loggedError('duplicate key value violates unique constraint "a"', {count: 134, lastMinute: 134})];
  const snapshot = cluster({
    hosts: [host(1, {seldom: sample({setupStamp: '', clients: {only: {}, errors}})}), host(2), host(3)],
  });
  expect(screenText(cluster(), now)).toContain('No problem with');
  expect(screenText(snapshot, now)).toMatch(/HEALTHY[\s\S]*not everything is as usual[\s\S]*134 times/);
});

test('"No problem" does not stand above a figure that has risen, and the errors behind it are named', () => {
  const errors = [loggedError('duplicate key value violates unique constraint "a"', {count: 60, lastMinute: 60})];
  const seldom = sample({setupStamp: '', clients: {only: {}, errors}});
  const snapshot = cluster({hosts: [host(1, {seldom, nodeSetup: sample(setupReading(0))}), host(2), host(3)]});
  expect(screenText(snapshot, now)).toMatch(/not everything is as usual[\s\S]*60 times/);
});

test.each([
  ['a container that retries', '172.17.0.2', 8, 'degraded'],
  ['a single try', '172.17.0.2', 1, 'healthy'],
  ['a scanner while the application writes', '203.0.113.9', 8, 'healthy'],
])('triage reports that a router refuses %s', (_name, address, count, level) => {
  const line = `2026-01-15T03:00:29.1Z warning: refused a login from ${address}, which is not an address of the application`;
  const output = [`now ${Date.parse('2026-01-15T03:00:30Z') / 1000}`, ...Array.from({length: count}, () => line)];
  const routed = withPoolTraffic({})(cluster());
  const traffic = parseRouterTraffic(output.join('\n'));
  const hosts = routed.hosts.map((each, place) =>
    place === 0 && traffic ? {...each, routerTraffic: sample(traffic)} : each,
  );
  expect(assess({...routed, hosts}, now).verdict.level).toBe(level);
  expect(screenText({...routed, hosts}, now).includes('add 172.17.0.0/16')).toBe(level !== 'healthy');
});

test('a Docker network that takes the route to the primary is named, with the command that removes it', () => {
  expect(screenText(withTakenRoute(cluster()), now)).toMatch(
    /tools_default[\s\S]*^ +docker network rm tools_default$/m,
  );
});

const refusedLine = logErrorsIn(
  [
    'F0000 LOG:  hostssl record cannot match because SSL is disabled',
    'F0000 CONTEXT:  line 99 of configuration file "/var/lib/postgres/pgaf/pg_hba.conf"',
    'F0000 LOG:  specifying both host name and CIDR mask is invalid: "worker/32"',
    'F0000 CONTEXT:  line 105 of configuration file "/var/lib/postgres/pgaf/pg_hba.conf"',
    'XX000 FATAL:  could not load pg_hba.conf',
  ]
    .map(line => `2026-01-15 03:00:11.728 UTC [92] ${line}`)
    .join('\n'),
);

/** Every container runs, and no PostgreSQL starts. */
function withRefusedLine(snapshot: Snapshot, at: number): Snapshot {
  const fresh = {at, source: 'log'};
  const {server: _server, ...files} = setupReading(0);
  const hosts = snapshot.hosts.map((each, place) => ({
    ...each,
    link: blocked[0]?.snapshot.hosts[place]?.link ?? each.link,
    containers: {...fresh, value: current(blocked[0]?.snapshot.hosts[place]?.containers) ?? []},
    postgres: {...failedSample<never>('postgres-down', 'connection refused'), at},
    nodeSetup: {...fresh, value: files},
    serverErrors: {...fresh, value: refusedLine},
  }));
  return {...snapshot, hosts};
}

test('a reason why no node starts explains the election: no countdown, and no advice that loses data', () => {
  const seconds = play(['5 kill pg_node3', '8 kill pg_node1'], 60).filter(
    ({second}) => second >= 20 && second % 10 === 0,
  );
  for (const {snapshot, now: at} of seconds) {
    const screen = screenText(withRefusedLine(snapshot, at), at);
    expect(screen).toMatch(/^ {2}NO WRITES.*does not start[\s\S]*line 105/);
    expect(screen.match(/'105s\/\^\/#\/'/g)).toHaveLength(3);
    expect(screen).not.toMatch(/in about|drop|reclone/);
  }
});

test('repair is done only when its finding is gone', () => {
  const clients = {only: {role: 'shop'}, barriers: [{kind: 'no-login', role: 'shop'}]} as const;
  const snapshot = cluster({hosts: [host(1, {seldom: sample({setupStamp: '', clients})}), host(2), host(3)]});
  const before = situationOf({snapshot, assessment: assess(snapshot, now), now});
  const chosen = chooseRepair(before, undefined, false);
  const after = (seconds: number, assessment = before.assessment) =>
    'action' in chosen &&
    chosen.action.verify(before, {...before, assessment, now: now + seconds * 1000}, [
      {state: 'succeeded', exitCode: 0},
    ]);
  expect(after(20)).toMatchObject({state: 'unchanged', provenAfterMs: 45_000});
  expect(after(70)).toMatchObject({state: 'unchanged', message: expect.stringContaining('the incident continues')});
  expect(after(70, assess(cluster(), now))).toMatchObject({state: 'done'});
});

test('a fix is promised only while `pgaf repair` would pass its checks', () => {
  const seconds = [
    ...blocked,
    ...play(['5 kill-keeper pg_node2', '5 kill-keeper pg_node3'], 60),
    ...play(['1 maintenance on pg_node2', '20 kill-keeper pg_node3'], 70),
  ].filter(({second, findings}) => second % 10 === 0 && findings[0] !== undefined && findings[0].severity !== 'info');
  const outcomes = seconds.flatMap(({snapshot, now: at}) => {
    const situation = situationOf({snapshot, assessment: assess(snapshot, at), now: at});
    const {action} = fixOffer(situation, actionKinds, situation.assessment.findings.slice(0, 1));
    if (action === undefined) return [];
    const isRefused = action.preflight(situation).some(({result}) => result === 'fail');
    const screen = screenText(snapshot, at);
    expect(screen.includes('pgaf repair runs this'), screen).toBe(!isRefused);
    expect(screen.includes('(not possible now: '), screen).toBe(isRefused);
    return [isRefused];
  });
  expect(new Set(outcomes)).toEqual(new Set([true, false]));
});
