import {describe, expect, it} from 'vitest';
import {outageBegin} from '../../../source/actions/maintenance/outage.ts';
import {outageEnd} from '../../../source/actions/maintenance/outage-end.ts';
import {coldStart} from '../../../source/actions/procedures/cold-start.ts';
import {coldStop} from '../../../source/actions/procedures/cold-stop.ts';
import {rollingRestart} from '../../../source/actions/procedures/rolling-restart.ts';
import {emptyNote} from '../../../source/cluster/readings/notes/cluster-note.ts';
import type {MonitorNode} from '../../../source/cluster/servers/monitor-reading.ts';
import type {Container, HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {events} from '../../screens/fixtures/events.ts';
import {at, container, host, monitorNode, monitorReading, postgresReading, snapshot} from '../../snapshots/snapshot.ts';
import {type Changes, checksOf, cluster, dead, sentenceOf, situationOf} from '../situation.ts';

const maintenance = {reportedState: 'maintenance', assignedState: 'maintenance'} as const;
const away: Partial<HostSnapshot> = {
  link: {error: {kind: 'timeout', message: 'timed out', remedy: ''}, at, source: 'ssh'},
  containers: undefined,
};
const silent: Snapshot['monitor'] = {
  error: {kind: 'timeout', message: 'timed out', remedy: ''},
  at,
  source: 'monitor vm3:6000',
};

type Case = [what: string, changes: Changes, failed: string[], warned?: string[]];

describe('`outage begin`', () => {
  it.each<Case>([
    ['of a standby beside a healthy one', {}, [], ['asynchronous']],
    ['beside one that is dead', {nodes: {2: dead(12)}, streaming: [3]}, ['successor']],
    ['beside one that may not be promoted', {nodes: {2: {candidatePriority: 0}}}, []],
    ['beside one that is out of the quorum', {nodes: {2: {replicationQuorum: false}}}, ['successor']],
    ['while another is in maintenance (R06)', {nodes: {2: maintenance}}, ['successor', 'maintenance']],
    ['while the primary is on its way (R13)', {nodes: {1: {assignedState: 'draining'}}}, ['primary', 'no-change']],
  ])('%s', (_, changes, failed, warned) => {
    const checks = checksOf(outageBegin, {node: 'pg_node3'}, cluster(changes));
    expect(new Set(checks.failed)).toEqual(new Set(failed));
    if (warned !== undefined) expect(checks.warned).toEqual(['machine', ...warned]);
  });

  it('has the checks of a switchover for the primary', () => {
    expect(checksOf(outageBegin, {node: 'pg_node1'}, cluster()).failed).toEqual([]);
    expect(checksOf(outageBegin, {node: 'pg_node1'}, cluster({nodes: {3: dead(12)}})).failed).toContain(
      'quorum-pg_node3',
    );
  });

  it('sets number-sync-standbys 0 before the node leaves the quorum, and leaves out what is done', () => {
    const steps = outageBegin.of({node: 'pg_node3'}).plan(situationOf(cluster())).steps.slice(-2);
    expect(steps.map(step => step.argv?.at(-1))).toEqual([
      "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.set_formation_number_sync_standbys('default', 0)",
      "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.set_node_replication_quorum('default', 'pg_node3', false)",
    ]);
    const begun = situationOf(cluster({numberSyncStandbys: 0, nodes: {3: {replicationQuorum: false}}}));
    expect(steps.map(step => step.holds?.(situationOf(cluster())))).toEqual([false, false]);
    expect(steps.map(step => step.holds?.(begun))).toEqual([true, true]);
    const half = situationOf(cluster({numberSyncStandbys: 0}));
    expect(steps.map(step => step.holds?.(half))).toEqual([true, false]);
  });
});

describe('`outage end`', () => {
  const out = {replicationQuorum: false} as const;

  it.each<Case>([
    ['of a node whose container can be started', {numberSyncStandbys: 0, nodes: {3: {...out, ...dead(30)}}}, []],
    ['of a node that is there already', {numberSyncStandbys: 0, nodes: {3: out}, hosts: {3: away}}, []],
    [
      'of a node on a machine that is away',
      {numberSyncStandbys: 0, nodes: {3: {...out, ...dead(30)}}, hosts: {3: away}},
      ['reachable'],
    ],
    ['of a dropped node (R15)', {nodes: {3: {...out, assignedState: 'dropped'}}}, ['registered']],
    ['without a primary (R39)', {nodes: {1: {assignedState: 'draining'}, 3: out}}, ['primary', 'no-change']],
  ])('%s', (_, changes, failed) => {
    const checks = checksOf(outageEnd, {node: 'pg_node3'}, cluster(changes));
    expect(new Set(checks.failed)).toEqual(new Set(failed));
  });

  it('starts the node, returns it to the quorum, and restores number-sync-standbys', () => {
    const of = cluster({numberSyncStandbys: 0, nodes: {3: {...out, ...dead(30)}}});
    const {steps} = outageEnd.of({node: 'pg_node3'}).plan(situationOf(of));
    expect(steps.map(step => step.argv?.at(-1))).toEqual([
      'pg_node3',
      "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.set_node_replication_quorum('default', 'pg_node3', true)",
      "SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.set_formation_number_sync_standbys('default', 1)",
    ]);
  });

  it.each([
    [[2, 0], 2],
    [[2, 1, 0], 1],
    [[3, 0], 2],
    [[0], 1],
  ])('with three standbys, after number-sync-standbys was set to %j, sets it to %d', (values, expected) => {
    const nodes = [monitorNode(1), monitorNode(2), monitorNode(3, out), monitorNode(4)];
    const formation = {name: 'default', kind: 'pgsql', databaseName: 'postgres', numberSyncStandbys: 0} as const;
    const set = values.flatMap(value =>
      events.slice(0, 1).map(event => ({...event, description: `after updating number_sync_standbys to ${value} for`})),
    );
    const of = snapshot({monitor: {value: monitorReading(nodes, {formation}), at, source: 'monitor'}, events: set});
    const {steps} = outageEnd.of({node: 'pg_node3'}).plan(situationOf(of));
    expect(steps.at(-1)?.argv?.at(-1)).toContain(`set_formation_number_sync_standbys('default', ${expected})`);
  });

  it('records its end even if no node answers during planning, as right after a switchover', () => {
    const outage = {server: 'pg_node3', by: 'oncall', from: at, until: undefined, wasInQuorum: true, syncStandbys: 1};
    const last = {value: postgresReading(1, {note: {...emptyNote, serial: 1, outages: [outage]}}), at};
    const postgres = {error: {kind: 'timeout', message: 'timed out'}, at, source: 'psql', last} as const;
    const of = cluster({nodes: {3: out}, hosts: {1: {postgres}, 2: {postgres}, 3: {postgres}}});
    const {steps} = outageEnd.of({node: 'pg_node3'}).plan(situationOf(of));
    expect(steps.filter(({title}) => title === 'note the end of the outage')).toHaveLength(3);
  });

  it('takes a node out of maintenance on the way', () => {
    const of = cluster({numberSyncStandbys: 0, nodes: {3: {...out, ...maintenance}}});
    const {steps} = outageEnd.of({node: 'pg_node3'}).plan(situationOf(of));
    expect(steps[1]?.argv?.slice(-2)).toEqual(['disable', 'maintenance']);
  });
});

describe('a rolling restart', () => {
  it.each<Case>([
    ['of a healthy cluster', {}, []],
    ['with a dead standby', {nodes: {2: dead(12)}, streaming: [3]}, ['quorum-pg_node2']],
    ['with a machine that is away', {hosts: {2: away}}, ['reachable']],
    ['while something moves (R55)', {nodes: {2: {assignedState: 'catchingup'}}}, ['quorum-pg_node2', 'no-change']],
    [
      'with nobody who could be promoted',
      {nodes: {2: {candidatePriority: 0}, 3: {candidatePriority: 0}}},
      ['candidate'],
    ],
    ['with a node that an earlier run left in maintenance', {nodes: {2: maintenance}}, []],
  ])('%s', (_, changes, failed) => {
    expect(new Set(checksOf(rollingRestart, {}, cluster(changes)).failed)).toEqual(new Set(failed));
  });

  it('checks a dead standby whose name ends with that of the node in maintenance', () => {
    const changes = {nodes: {2: dead(12), 3: {...maintenance, name: 'node2'}}, streaming: []};
    expect(checksOf(rollingRestart, {}, cluster(changes)).failed).toContain('quorum-pg_node2');
  });

  it('restarts the standbys, then switches over, then restarts the old primary', () => {
    const {steps} = rollingRestart.of({}).plan(situationOf(cluster()));
    expect(steps.map(step => (step.argv ?? []).slice(1).join(' '))).toEqual([
      ...restartOf('pg_node2'),
      ...restartOf('pg_node3'),
      ...[/checkpoint$/, /checkpoint$/, /checkpoint$/, /pgaf-pause/].map(each => expect.stringMatching(each)),
      `exec -e PGUSER= pg_monitor psql -XAtq -d pg_auto_failover -p 6000 -c SET lock_timeout = '2s'; LOCK TABLE pgautofailover.node; SELECT pgautofailover.perform_promotion('default', 'pg_node2')`,
      ...restartOf('pg_node1'),
    ]);
  });

  it("with --since skips the containers that started later, by their host's clock", () => {
    const of = cluster({hosts: {2: started('pg_node2', at - 60_000), 3: started('pg_node3', at - 600_000)}});
    const held = (since: string | undefined) =>
      rollingRestart
        .of(since === undefined ? {} : {since})
        .plan(situationOf(of))
        .steps.map(step => step.holds?.(situationOf(of)) === true);
    expect(held(undefined).every(each => !each)).toBe(true);
    expect(held('2m')).toEqual([true, true, true, ...Array.from({length: 11}, () => false)]);
    expect(held('20m').slice(0, 7)).toEqual([true, true, true, true, true, true, false]);
  });

  it('suggests --since if containers were restarted recently', () => {
    const of = cluster({hosts: {2: started('pg_node2', at - 600_000)}});
    expect(checksOf(rollingRestart, {}, of).warned).toContain('recent');
    expect(sentenceOf(rollingRestart, {}, of, 'recent')).toContain(':rolling-restart --since 10m');
    expect(checksOf(rollingRestart, {since: '10m'}, of).warned).not.toContain('recent');
  });

  it('restarts a node only while it is in maintenance', () => {
    const step = rollingRestart
      .of({})
      .plan(situationOf(cluster()))
      .steps.find(each => each.argv?.includes('restart'));
    const passes = (of: Snapshot) => step?.preflight?.(situationOf(of)).every(each => each.result === 'pass');
    expect(passes(cluster())).toBe(false);
    expect(passes(cluster({nodes: {2: maintenance}}))).toBe(true);
  });

  it('waits until a node is healthy and streams, not only until the monitor calls it secondary', () => {
    const before = situationOf(cluster());
    const step = rollingRestart
      .of({})
      .plan(before)
      .steps.find(each => each.argv?.includes('disable'));
    const seen = (changes: Parameters<typeof cluster>[0]) => step?.until?.(before, situationOf(cluster(changes))).state;
    expect(seen({})).toBe('done');
    expect(seen({streaming: [3]})).toBe('pending');
    expect(seen({nodes: {2: {health: 'unknown'}}})).toBe('pending');
  });

  function restartOf(name: string): string[] {
    return [
      `exec ${name} pg_autoctl enable maintenance`,
      `restart -t 60 ${name}`,
      `exec ${name} pg_autoctl disable maintenance`,
    ];
  }
});

describe('a cold stop', () => {
  const monitorStopped = {
    containers: {value: [container('pg_node3'), container('pg_monitor', {state: 'exited'})], at, source: 'docker'},
  } as const;

  it.each<[string, Snapshot, string[]]>([
    ['of a healthy cluster', cluster(), []],
    ['with a machine that is away', cluster({hosts: {2: away}}), ['reachable']],
    ['with a standby that is dead', cluster({nodes: {2: dead(12)}, streaming: [3]}), ['quorum-pg_node2']],
    [
      'while an election is under way',
      cluster({nodes: {1: {assignedState: 'draining'}}}),
      ['primary', 'quorum-pg_node1', 'no-change'],
    ],
    ['with a node in maintenance', cluster({nodes: {2: {...maintenance, replicationQuorum: false}}}), ['maintenance']],
    ['that goes on after the monitor', {...cluster({hosts: {3: monitorStopped}}), monitor: silent}, []],
    ['with a monitor that is silent by itself', {...cluster(), monitor: silent}, ['monitor']],
  ])('%s', (_, of, failed) => {
    expect(new Set(checksOf(coldStop, {}, of).failed)).toEqual(new Set(failed));
  });

  it('stops the monitor, the primary, then the standbys, even if only the nodes know their roles', () => {
    const switched = cluster({
      nodes: {
        1: {reportedState: 'secondary', assignedState: 'secondary'},
        2: {reportedState: 'primary', assignedState: 'primary'},
      },
    });
    expect(order(switched)).toEqual(['pg_monitor', 'pg_node2', 'pg_node1', 'pg_node3']);
    expect(order({...cluster(), monitor: silent})).toEqual(['pg_monitor', 'pg_node1', 'pg_node2', 'pg_node3']);
  });

  it('warns of containers that would start by themselves, all at once (R57)', () => {
    const of = cluster({hosts: {2: containers('pg_node2', {restartPolicy: 'always'})}});
    expect(checksOf(coldStop, {}, of).warned).toEqual(['restart-policy']);
    expect(sentenceOf(coldStop, {}, of, 'restart-policy')).toContain(
      'on vm2: docker update --restart=unless-stopped pg_node2',
    );
  });

  describe('a configured container that belongs to another cluster is not touched', () => {
    const systemIdentifier = '8000000000000000008';
    const stranger: Partial<HostSnapshot> = {
      identity: {value: {nodeId: 2, systemIdentifier, role: 'primary'}, at, source: 'f'},
      postgres: {value: postgresReading(1, {systemIdentifier, replication: []}), at: at - 400, source: 'p'},
    };
    const of = (more: Partial<HostSnapshot> = {}): Snapshot => ({
      ...cluster({hosts: {2: {...stranger, ...more}}}),
      monitor: {value: monitorReading([monitorNode(1), monitorNode(3)]), at: at - 200, source: 'monitor'},
    });

    it('by a cold stop or a cold start', () => {
      expect(order(of())).toEqual(['pg_monitor', 'pg_node1', 'pg_node3']);
      expect(coldStop.of({}).plan(situationOf(of())).meaning).toContain(
        'pg_node2 does not belong to this cluster and stays as it is',
      );
      const started = coldStart.of({}).plan(situationOf(of())).steps;
      expect(started.filter(({argv = []}) => argv.includes('pg_node2'))).toEqual([]);
    });

    it('even if its host is unreachable', () => {
      expect(checksOf(coldStop, {}, of(away)).failed).toEqual([]);
    });

    it("and nothing is stopped until the monitor has listed the cluster's nodes", () => {
      const stopped = {...cluster({hosts: {2: stranger, 3: monitorStopped}}), monitor: silent};
      expect(checksOf(coldStop, {}, stopped).failed).toEqual(['members']);
    });
  });

  function order(of: Snapshot) {
    return coldStop
      .of({})
      .plan(situationOf(of))
      .steps.map(step => step.argv?.at(-1));
  }
});

describe('with two groups, the checks also see a fault in the second group', () => {
  /** Node 4 is the primary of the second group, and node 5 its standby. */
  const twoGroups = (primary: Partial<HostSnapshot>, standby: Partial<MonitorNode>): Snapshot => {
    const group = {group: 1, systemIdentifier: '7277694203142172999'};
    const role = {reportedState: 'primary', assignedState: 'primary'} as const;
    const nodes = [monitorNode(4, {...group, ...role}), monitorNode(5, {...group, ...standby})];
    const identity = (nodeId: number) => ({
      identity: {value: {nodeId, systemIdentifier: group.systemIdentifier, role: 'primary' as const}, at, source: 'f'},
    });
    return snapshot({
      monitor: {value: monitorReading([...[1, 2, 3].map(id => monitorNode(id)), ...nodes]), at, source: 'monitor'},
      hosts: [...[1, 2, 3].map(id => host(id)), host(4, {...identity(4), ...primary}), host(5, identity(5))],
    });
  };

  it('before a cold stop: a standby that is silent', () => {
    expect(checksOf(coldStop, {}, twoGroups({}, {})).failed).toEqual([]);
    expect(checksOf(coldStop, {}, twoGroups({}, {reportAgeSeconds: 9})).failed).toEqual(['quorum-pg_node5']);
  });

  it('before a cold start: a last primary whose host is unreachable', () => {
    expect(checksOf(coldStart, {}, twoGroups(away, {})).failed).toEqual(['primary']);
  });
});

describe('a cold start', () => {
  const waiting = {reportedState: 'wait_primary', assignedState: 'wait_primary'} as const;
  const gone = {reportedState: 'secondary', assignedState: 'dropped', reportAgeSeconds: 90} as const;

  it.each<[string, Changes, string]>([
    ['every node is where it was', {}, 'done'],
    ['the primary does not wait for its standbys yet', {nodes: {1: waiting}}, 'pending'],
    ['it has none that it would wait for', {nodes: {1: waiting, 2: {replicationQuorum: false}, 3: gone}}, 'done'],
  ])('is done when %s', (_, changes, state) => {
    const now = situationOf(cluster(changes));
    expect(coldStart.of({}).verify(now, now, [])).toMatchObject({state});
  });

  const stopped = (name: string) => containers(name, {state: 'exited'});
  const down = {1: stopped('pg_node1'), 2: stopped('pg_node2')};
  const allDead = {1: {reportAgeSeconds: 90}, 2: {reportAgeSeconds: 90}, 3: {reportAgeSeconds: 90}};

  it('is unavailable for a running cluster', () => {
    expect(coldStart.of({}).available(situationOf(cluster())).available).toBe(false);
    expect(coldStart.of({}).available(situationOf({...cluster(), monitor: silent})).available).toBe(true);
  });

  it.each<[string, Snapshot, string[], string[]]>([
    ['of a cluster that is down', {...cluster({hosts: down}), monitor: silent}, [], []],
    [
      'without the machine of the monitor (R59)',
      {...cluster({hosts: {3: away}}), monitor: silent},
      ['monitor'],
      ['reachable'],
    ],
    ['without the machine of a standby', {...cluster({hosts: {2: away}}), monitor: silent}, [], ['reachable']],
    [
      'without the machine of the last primary (R57)',
      cluster({nodes: allDead, hosts: {1: away, 2: stopped('pg_node2')}}),
      ['primary'],
      ['reachable'],
    ],
  ])('%s', (_, of, failed, warned) => {
    expect(checksOf(coldStart, {}, of)).toEqual({failed, warned});
  });

  it('starts the monitor, then the node that was the primary, then the others', () => {
    const off = situationOf({...cluster({hosts: down}), monitor: silent});
    const {steps} = coldStart.of({}).plan(off);
    const back = situationOf(cluster({nodes: allDead, hosts: down}));
    const left = (now = off) =>
      steps.filter(step => step.holds?.(now) !== true).map(step => (step.argv ?? []).slice(1).join(' '));
    // The monitor starts first: only it knows the role of each node, and then no node has to wait for it.
    expect(left()[0]).toBe('start pg_monitor');
    expect(left(back)).toEqual(['start pg_node1', 'start pg_node1', 'start pg_node2', 'start pg_node3']);
  });

  it('does not stop a PostgreSQL that runs, also when the containers of all hosts have one name', () => {
    const alike = {node: {container: 'postgres', port: 5432}, ...containers('postgres', {})};
    const running = situationOf({...cluster({hosts: {1: alike, 2: alike, 3: alike}}), monitor: silent});
    const stops = coldStart
      .of({})
      .plan(running)
      .steps.filter(step => step.argv?.includes('stop'));
    expect(stops.map(step => step.holds?.(running))).toEqual([true, true, true]);
  });

  it("does not mistake the primary's report from before the stop for its return", () => {
    const {steps} = coldStart.of({}).plan(situationOf({...cluster({hosts: down}), monitor: silent}));
    const first = steps.find(step => (step.argv ?? []).join(' ') === 'docker start pg_node1');
    const before = situationOf(cluster({hosts: down}));
    const later = (reportAgeSeconds: number) => situationOf(cluster({nodes: {1: {reportAgeSeconds}}}), at + 1000);
    expect(first?.until?.(before, later(1))).toMatchObject({state: 'pending'});
    expect(first?.until?.(before, later(0))).toMatchObject({state: 'pending'});
    const read = cluster({nodes: {1: {reportAgeSeconds: 0.2}}});
    const anew = {...read, monitor: read.monitor === undefined ? undefined : {...read.monitor, at: at + 900}};
    expect(first?.until?.(before, situationOf(anew, at + 1000))).toMatchObject({state: 'done'});
  });

  it('does not start a standby before the primary is up, nor a node that was dropped (R15)', () => {
    const {steps} = coldStart.of({}).plan(situationOf({...cluster({hosts: down}), monitor: silent}));
    const last = steps.findLast(step => step.argv?.at(-1) === 'pg_node2');
    const passes = (of: Snapshot) => last?.preflight?.(situationOf(of)).every(each => each.result === 'pass');
    expect(passes(cluster({nodes: allDead, hosts: down}))).toBe(false);
    expect(passes(cluster({nodes: {2: {reportAgeSeconds: 90}}, hosts: down}))).toBe(true);
    expect(last?.holds?.(situationOf(cluster({nodes: {2: {assignedState: 'dropped'}}, hosts: down})))).toBe(true);
  });
});

function containers(name: string, more: Partial<Container>): Partial<HostSnapshot> {
  return {containers: {value: [container(name, more)], at: at - 800, source: 'docker'}};
}

function started(name: string, startedAt: number): Partial<HostSnapshot> {
  const others = name === 'pg_node3' ? [container('pg_monitor')] : [];
  return {containers: {value: [container(name, {startedAt}), ...others], at: at - 800, source: 'docker'}};
}

it.each([
  ['catchingup', {state: 'pending'}],
  ['secondary', {state: 'done'}],
  ['wait_primary', {state: 'unchanged', message: expect.stringContaining('a failover has promoted pg_node2')}],
  ['maintenance', {state: 'unchanged', message: expect.stringContaining('pg_node2 is still in maintenance')}],
] as const)('a rolling restart waits for a restarted node only while it can still follow: %s', (state, progress) => {
  const before = situationOf(cluster());
  const step = rollingRestart
    .of({})
    .plan(before)
    .steps.find(({title}) => title === 'End of maintenance of pg_node2');
  const now = situationOf(cluster({nodes: {2: {reportedState: state, assignedState: state}}}));
  expect(step?.until?.(before, now)).toMatchObject(progress);
});

it.each([
  [70, {state: 'pending'}],
  [130, {state: 'unchanged', message: expect.stringContaining('the container of pg_node2 was not restarted')}],
])('a rolling restart gives its command time before it counts as lost: %d s', (seconds, progress) => {
  const start = situationOf(cluster());
  const step = rollingRestart
    .of({})
    .plan(start)
    .steps.find(({argv = []}) => argv.includes('restart'));
  const before = {...start, now: start.now - seconds * 1000};
  expect(step?.until?.(before, start)).toMatchObject(progress);
});
