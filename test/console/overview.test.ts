import {expect, test, vi} from 'vitest';
import {assess} from '../../source/cluster/assess.ts';
import {isProduction} from '../../source/cluster/environment.ts';
import type {MonitorNode, Snapshot} from '../../source/cluster/snapshot.ts';
import {defaultBootstrap} from '../../source/config/configuration.ts';
import type {ChosenKeys} from '../../source/console/keys/key-map.ts';
import {createOverview, type Overview, type OverviewState, shownClusters} from '../../source/console/overview.ts';
import {clusterAt, helpLimit, overviewLines} from '../../source/screens/draw-overview.ts';
import {clusterTable} from '../../source/screens/overview-screen.ts';
import {
  type ClusterSight,
  hiddenFindings,
  type ListedCluster,
  lacksWrites,
  summaryOf,
  troublesOf,
  worstFirst,
} from '../../source/watch/cluster-summary.ts';
import {at, monitorNode, snapshot, withNodes} from '../snapshots/snapshot.ts';

function cluster(name: string, environment: string, seen: Snapshot | undefined): ListedCluster {
  const configuration = {
    ...{name, environment, formation: 'default', image: '', readOnly: false, hosts: [], actions: []},
    bootstrap: defaultBootstrap,
  };
  return {configuration, sight: seen && {assessment: assess(seen, at), at}};
}

const silent = (...ids: number[]) =>
  withNodes([1, 2, 3].map((id): MonitorNode => monitorNode(id, ids.includes(id) ? {reportAgeSeconds: 60} : {})));
const withoutPrimary = withNodes([
  monitorNode(1, {postgresRunning: false, health: 'bad'}),
  monitorNode(2),
  monitorNode(3),
]);
const clusters = [
  cluster('new', 'staging', undefined),
  cluster('shop', 'staging', snapshot()),
  cluster('orders', 'production', snapshot()),
  cluster('people', 'staging', silent(3)),
  cluster('mail', 'staging', {...withoutPrimary, hosts: []}),
];
const sorted = worstFirst(clusters, at, isProduction);
const names = (list: readonly ListedCluster[]) => list.map(({configuration}) => configuration.name);

const low = {columns: 80, rows: 14};

function open(more: {running?: string; keys?: ChosenKeys} = {}) {
  const done: string[] = [];
  let now = at;
  const overview: Overview = createOverview(sorted, {
    now: () => now,
    keys: more.keys ?? {suspend: ['Z']},
    enter: name => done.push(`enter ${name}`),
    previous: () => done.push('previous'),
    quit: () => done.push('quit'),
    running: () => more.running,
    retryNow: () => done.push('retry'),
    redraw: () => undefined,
    suspend: () => done.push('suspend'),
    pageRows: () => 3,
    helpLimit: () => helpLimit(overview.store.getState(), low),
    clicked: row => done.push(`clicked ${row}`),
    commands: [],
  });
  const press = (...keys: string[]) => {
    for (const key of keys) {
      now += 100;
      overview.press({kind: 'key', key, text: key.length === 1 ? key : ''});
    }
  };
  return {overview, press, done, state: () => overview.store.getState()};
}

test('the worst cluster is on top; of equal ones production; one that has not answered is last', () => {
  expect(names(sorted)).toEqual(['mail', 'people', 'orders', 'shop', 'new']);
});

test('a line has the verdict, since when, the primary and the worst finding', () => {
  expect(summaryOf(clusters[1]?.sight, at + 60_000)).toEqual({
    ...{level: 'healthy', isCreated: true, sinceSeconds: expect.closeTo(3660, 0)},
    ...{primary: 'pg_node1', trouble: ''},
  });
  expect(summaryOf(clusters[3]?.sight, at)).toMatchObject({
    level: 'degraded',
    trouble: expect.stringContaining('pg_node3'),
  });
  expect(summaryOf(undefined, at)).toMatchObject({level: null, trouble: 'connecting'});
});

test('a cluster is degraded when its hosts have a problem that the monitor does not know', () => {
  const [first, ...others] = snapshot().hosts;
  if (first === undefined) throw new Error('no host');
  const error = {kind: 'refused', message: 'vm1 refuses the connection'} as const;
  const seen = {...snapshot(), hosts: [{...first, link: {error, at, source: 'ssh vm1'}}, ...others]};
  const hidden = hiddenFindings(seen, at);
  expect(hidden?.findings.length).toBeGreaterThan(0);
  const summary = summaryOf({assessment: assess({...seen, hosts: []}, at), at, hidden}, at);
  expect(summary).toMatchObject({level: 'degraded', sinceSeconds: null, trouble: hidden?.findings[0]?.title});
});

test('the remedy is that of the look at the hosts: a node whose machine is gone cannot be started', () => {
  const error = {kind: 'timeout', message: 'vm3 does not answer'} as const;
  const seen = silent(3);
  const hosts = seen.hosts.map(host =>
    host.name === 'vm3'
      ? {...host, link: {error, at, source: 'ssh vm3'}, containers: undefined, postgres: undefined}
      : host,
  );
  const alone = {assessment: assess({...seen, hosts: []}, at), at};
  const remedies = (sight: ClusterSight) => troublesOf(sight).map(({remedy}) => remedy);
  expect(remedies(alone).join()).toContain('Start pg_node3');
  const known = remedies({...alone, hidden: hiddenFindings({...seen, hosts}, at)});
  expect(known.join()).not.toContain('Start pg_node3');
  expect(known.join()).toContain('ring the machine vm3 back');
});

test('findings of the hosts do not count right after a change, as most of them disappear', () => {
  const moved = withNodes([1, 2, 3].map(id => monitorNode(id, {stateAgeSeconds: 5})));
  expect(hiddenFindings(moved, at)).toBeUndefined();
});

test('keys select a cluster and open it, also when the order changes meanwhile', () => {
  const {overview, press, done} = open();
  press('j', 'j');
  overview.see([...sorted].reverse());
  press('enter', 'ctrl-o');
  expect(done).toEqual(['enter orders', 'previous']);
});

test('the wheel selects the next cluster, and changes nothing in a command that is typed', () => {
  const {overview, press, done, state} = open();
  const turn = () => overview.press({kind: 'wheel', by: 3, text: ''});
  turn();
  press(':', 'down');
  const before = state().prompt;
  turn();
  expect(state().prompt).toBe(before);
  press('escape', 'enter');
  expect(done).toEqual(['enter people']);
});

test('/ shows only clusters that fit, by name, environment or verdict; escape shows all', () => {
  const {press, done, state} = open();
  press('/', ...'healthy', 'enter', 'j', 'enter');
  expect(names(shownClusters(state()))).toEqual(['orders', 'shop']);
  expect(done).toEqual(['enter shop']);
  press('escape');
  expect(shownClusters(state())).toHaveLength(5);
});

test(':cluster opens one by its name, and answers a mistyped one with the closest', async () => {
  const {overview, press, done, state} = open();
  const type = (line: string) => {
    press(':');
    overview.press({kind: 'paste', text: line});
    press('enter');
  };
  type('cluster shop');
  type('cluster shpo');
  await vi.waitFor(() => expect(state().notice?.text).toMatch(/no cluster shpo; did you mean :cluster shop\?/), {
    interval: 1,
  });
  expect(done).toEqual(['enter shop']);
});

test('q quits at once, but only the second time while an action runs in a cluster', () => {
  const calm = open();
  calm.press('q');
  expect(calm.done).toEqual(['quit']);
  const busy = open({running: 'an action still runs in shop'});
  busy.press('q');
  expect(busy.done).toEqual([]);
  expect(busy.state().notice?.text).toBe('an action still runs in shop');
  busy.press('q');
  expect(busy.done).toEqual(['quit']);
});

test('ctrl-c twice quits', () => {
  const {press, done} = open();
  press('ctrl-c', 'j', 'ctrl-c');
  expect(done).toEqual([]);
  press('ctrl-c');
  expect(done).toEqual(['quit']);
});

test('a key that was chosen for a command works here too, in place of the usual one', () => {
  const {press, done} = open();
  press('Z');
  expect(done).toEqual(['suspend']);
});

test('a person in another cluster hears of a failover, but not of a switchover', () => {
  const draining = {reportedState: 'draining', assignedState: 'draining', postgresRunning: false} as const;
  const electing = {reportedState: 'secondary', assignedState: 'report_lsn'} as const;
  const seen = withNodes([
    monitorNode(1, {...draining, reportAgeSeconds: 30}),
    monitorNode(2, electing),
    monitorNode(3, electing),
  ]);
  const assessment = assess({...seen, hosts: []}, at);
  expect(lacksWrites({assessment, at})).toBe(true);
  const change = {kind: 'switchover', from: 'pg_node1', to: null, sinceSeconds: 1, step: '', overdue: false} as const;
  expect(lacksWrites({assessment: {...assessment, verdict: {...assessment.verdict, change}}, at})).toBe(false);
});

const linesOf = (state: OverviewState, columns = 80, rows = 24) =>
  overviewLines(state, {screen: {columns, rows}, capabilities: {unicode: true}});
const longNames = Array.from({length: 30}, (_, index) => `orders-europe-west-frankfurt-payments-${index + 10}`);
const longNamed = longNames.map(name => cluster(name, 'staging', silent(3)));

test('long names give way to the verdict and the worst finding, and keep their ends', () => {
  const state = {...open().state(), clusters: longNamed};
  expect(linesOf(state)[3]).toMatch(/orders.*-10 +DEGRADED .* pg_node1 +\S+ \S+ \S+/);
  expect(linesOf(state, 40)[3]).toMatch(/-10 +DEGRADED/);
  expect(JSON.stringify(clusterTable(state))).toContain(longNames[0]);
});

test('a click finds the cluster of its row, also with a shortened name in a scrolled list', () => {
  const state = {...open().state(), clusters: longNamed, selected: longNames[20]};
  const lines = linesOf(state);
  const clicked = (text: string) =>
    clusterAt(
      state,
      {columns: 80, rows: 24},
      lines.findIndex(line => line.includes(text)),
    );
  expect(clicked('-31 ')).toBe(longNames[21]);
  expect(['CLUSTER', 'more above', '-30: '].map(clicked)).toEqual([undefined, undefined, undefined]);
});

test('the columns stay in their places while a cluster has no primary', () => {
  const state = open().state();
  const drained = withNodes(
    [1, 2, 3].map(id => monitorNode(id, {reportedState: 'report_lsn', assignedState: 'report_lsn'})),
  );
  const heads = [snapshot(), drained].map(seen => linesOf({...state, clusters: [cluster('shop', 'staging', seen)]})[2]);
  expect(heads[1]).toBe(heads[0]);
});

test('d that was chosen for moving down does not open a cluster', () => {
  const {press, done} = open({keys: {node: ['i'], down: ['d']}});
  press('d', 'enter');
  expect(done).toEqual(['enter people']);
});

test('a long line of the help continues in its column', () => {
  const {press, state} = open();
  press('?');
  expect(linesOf(state()).join('\n')).toMatch(/^ {3}: {23}type a command.*tab completes\n {27}it$/m);
});

test('/ in the help shows the keys that fit, and leaves the clusters alone', () => {
  const {press, state, done} = open();
  press('?', '/', ...'page', 'enter', 'enter');
  expect(linesOf(state()).filter(line => line.startsWith('   '))).toEqual([
    expect.stringContaining('move a page down'),
    expect.stringContaining('move a page up'),
  ]);
  expect(linesOf(state()).at(-1)).toBe(' / filter  esc all lines');
  press('escape');
  expect(linesOf(state()).join('\n')).toContain('draw the screen again');
  press('escape');
  expect(state()).toMatchObject({help: undefined, filter: undefined});
  expect(done).toEqual([]);
});

test('the help scrolls to its last line in a low window, and selects no other cluster', () => {
  const {press, state} = open();
  const text = () => overviewLines(state(), {screen: low, capabilities: {unicode: true}}).join('\n');
  press('?');
  expect(text()).toMatch(/\d+ more below/);
  press('G', 'j');
  expect(text()).toContain('ctrl-c twice quits');
  press('k');
  expect(text()).toContain(' 1 more below');
  expect(state().selected).toBeUndefined();
});

test('a notice goes with its screen, and the help does not wait behind a cluster', () => {
  const {overview, press, state} = open();
  press('r', '?');
  expect(state().notice).toBeUndefined();
  press('r');
  overview.leave();
  expect(state()).toMatchObject({notice: undefined, help: undefined});
});

test('a cluster is degraded since its node fell silent, not since the last change of a state', () => {
  expect(summaryOf(clusters[3]?.sight, at)).toMatchObject({level: 'degraded', sinceSeconds: expect.closeTo(60, 0)});
});

test('how long a cluster is degraded is not known while no state and no silence shows it', () => {
  const assessment = assess(snapshot(), at);
  const verdict = {...assessment.verdict, level: 'degraded'} as const;
  expect(summaryOf({assessment: {...assessment, verdict}, at}, at).sinceSeconds).toBeNull();
});
