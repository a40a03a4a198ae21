import {describe, expect, test} from 'vitest';
import {reclone} from '../../source/actions/members/reclone.ts';
import {switchover} from '../../source/actions/primary/switchover.ts';
import {actionKinds} from '../../source/actions/registry.ts';
import type {PasswordChangeContext} from '../../source/bootstrap/changes/requested-changes.ts';
import {absenceChecks} from '../../source/bootstrap/checks/absence-checks.ts';
import {noChoices} from '../../source/bootstrap/files/choices.ts';
import {proposeMonitorRenewal} from '../../source/bootstrap/recovery/renew-monitor.ts';
import {startScriptPath} from '../../source/cluster/readings/containers/start-script-revision.ts';
import type {MonitorNode} from '../../source/cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../source/cluster/servers/postgres-reading.ts';
import type {HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import {localDocker} from '../../source/docker/local-docker.ts';
import {fixOffer} from '../../source/triage/fix-action.ts';
import {forcedRefusal} from '../actions/run/stepwise.ts';
import {cluster, situationOf} from '../actions/situation.ts';
import {type Answer, mockHost} from '../backup/mock-host.ts';
import {clusterOf, orders} from '../bootstrap/fixtures.ts';
import {at, container, postgresReading, replicationRow} from '../snapshots/snapshot.ts';

const sample = <Value>(value: Value) => ({value, at, source: 'test'});
const silent = {error: {kind: 'timeout', message: 'no answer'}, at, source: 'ssh'} as const;

const standby = postgresReading(2, {timeline: 6});
const primary = postgresReading(1, {timeline: 6, replication: [replicationRow(1), replicationRow(3)]});
const oldPrimary = postgresReading(1, {timeline: 5, replication: []});

function own(id: number, postgres: PostgresReading, more: Partial<HostSnapshot> = {}): Partial<HostSnapshot> {
  const names = id === 3 ? ['pg_node3', 'pg_monitor'] : [`pg_node${id}`];
  return {
    postgres: sample(postgres),
    containers: sample(names.map(name => container(name, {mounts: [startScriptPath]}))),
    ...more,
  };
}

const states = (
  reportedState: MonitorNode['reportedState'],
  assignedState: MonitorNode['assignedState'],
  timeline = 6,
) => ({reportedState, assignedState, timeline}) satisfies Partial<MonitorNode>;

/** pg_node2 is the primary, and the monitor's data is from when pg_node1 was. */
function outdatedMonitor(hosts: {[id: number]: Partial<HostSnapshot>} = {}): Snapshot {
  return cluster({
    nodes: {1: states('secondary', 'primary'), 2: states('primary', 'secondary'), 3: {timeline: 6}},
    hosts: {1: own(1, standby), 2: own(2, primary), 3: own(3, standby), ...hosts},
  });
}

const besideOldPrimary = cluster({
  nodes: {1: states('secondary', 'secondary'), 2: states('primary', 'secondary'), 3: states('primary', 'primary', 5)},
  hosts: {1: own(1, standby), 2: own(2, primary), 3: own(3, oldPrimary)},
});

const identity = sample({nodeId: 4, systemIdentifier: primary.systemIdentifier, role: 'primary' as const});

describe("a snapshot of the monitor's VM is restored after a change of primary", () => {
  test.each([
    ['its node is a standby', outdatedMonitor()],
    ['its node was the primary', besideOldPrimary],
    ['the primary has registered again since', outdatedMonitor({2: own(2, primary, {identity})})],
  ])('%s: pgaf believes the nodes, and ! rebuilds the monitor', (_, seen) => {
    const situation = situationOf(seen);
    const {findings, monitor} = situation.assessment;
    expect(findings.map(({code}) => code)).toEqual(['outdated-monitor']);
    expect(findings[0]?.remedy).toMatch(/^Do not stop pg_node2\S*\. Replace the monitor: :rebuild-monitor/);
    expect(monitor?.condition).toEqual({level: 'bad', words: 'outdated'});
    expect(fixOffer(situation, actionKinds).command).toEqual(['rebuild-monitor']);
  });

  test('writes work, and nothing is promised', () => {
    expect(situationOf(outdatedMonitor()).assessment.verdict).toMatchObject({
      level: 'degraded',
      writable: true,
      primary: 'pg_node2',
      toleratesFailures: 0,
    });
  });

  test('no action and no bootstrap trusts that monitor', () => {
    const seen = outdatedMonitor();
    for (const action of [switchover.of({}), reclone.of({node: 'pg_node2'})])
      expect(action.available(situationOf(seen))).toMatchObject({reason: expect.stringContaining('is outdated')});
    expect(absenceChecks(orders, seen, noChoices, at)).toMatchObject([{id: 'outdated-monitor', result: 'fail'}]);
  });

  test('the only primary is not to be stopped, whatever state the monitor assigns', () => {
    const seen = cluster({
      nodes: {1: states('secondary', 'primary'), 2: states('primary', 'report_lsn')},
      hosts: {1: own(1, standby), 2: own(2, primary), 3: own(3, standby)},
    });
    const {findings} = situationOf(seen).assessment;
    expect(findings.find(({code}) => code === 'not-fenced')?.remedy).toMatch(/^Do not stop it/);
  });
});

describe('rebuild-monitor', () => {
  function answerOf(name: string, command: string): Answer {
    if (command.includes('--volumes-from'))
      return {stdout: `system 7\nrole ${name === 'vm2' ? 'primary' : 'secondary'}\n`};
    if (command.includes('volume inspect')) return {stdout: '[{}]'};
    if (command.includes('inspect')) return {stdout: '', exitCode: 1, stderr: 'Error: No such object'};
    return {stdout: command.includes('docker version') ? '26.1.5' : ''};
  }

  function propose(seen: Snapshot, unconnected?: string) {
    const work: PasswordChangeContext = {
      cluster: orders,
      configuration: clusterOf({}),
      fresh: {monitorPassword: '', replicationPassword: '', applicationPassword: ''},
      choices: {verb: 'rebuild-monitor'},
      adapters: {
        host: name =>
          name === unconnected ? undefined : mockHost(name, command => answerOf(name, command)).connection,
        snapshot: () => seen,
        refresh: () => undefined,
        ownDocker: localDocker({PATH: ''}),
        now: () => at,
        random: Buffer.alloc,
      },
    };
    return proposeMonitorRenewal(work, {note: () => undefined, signal: new AbortController().signal});
  }

  test('leaves a monitor alone that knows the primary', async () => {
    expect(await propose(cluster())).toBeUndefined();
  });

  test.each([
    ['follows', outdatedMonitor(), ['pg_monitor']],
    ['is an old primary', besideOldPrimary, ['pg_node3', 'pg_monitor']],
  ])(
    'stops and promotes no other node, and keeps the old data, if the node beside the monitor %s',
    async (_, seen, kept) => {
      const action = await propose(seen);
      expect(action && forcedRefusal(action, seen)).toBeUndefined();
      const steps = action?.plan(situationOf(seen)).steps ?? [];
      expect(steps.flatMap(({title = ''}) => /keep the old data of (\w+)/.exec(title)?.[1] ?? [])).toEqual(kept);
      expect(steps.filter(({argv = []}) => argv[1] === 'stop' || argv.join(' ').includes('fsm assign'))).toEqual([]);
    },
  );

  test('refuses without one of the other nodes', async () => {
    const seen = outdatedMonitor({1: {link: silent, containers: silent, postgres: silent}});
    const action = await propose(seen);
    expect(action && forcedRefusal(action, seen)).toContain('vm1: no answer');
  });

  test('refuses without the VM of the monitor', async () => {
    const action = await propose(besideOldPrimary, 'vm3');
    expect(action && forcedRefusal(action, besideOldPrimary)).toContain('vm3 is not connected');
  });

  test('refuses if a newer timeline has appeared while the plan was shown', async () => {
    const action = await propose(outdatedMonitor());
    const later = outdatedMonitor({1: own(1, {...oldPrimary, timeline: 7})});
    expect(action && forcedRefusal(action, later)).toContain('no longer certain that pg_node2 is the primary');
  });
});

test.each([
  ['was the primary then', states('primary', 'catchingup', 5), oldPrimary],
  ['was the primary until the restore', states('secondary', 'demoted', 5), postgresReading(2)],
])('a restored node that %s is the outdated one, and ! reclones it', (_, row, postgres) => {
  const situation = situationOf(
    cluster({
      nodes: {1: row, 2: states('primary', 'primary'), 3: {timeline: 6}},
      hosts: {1: own(1, postgres), 2: own(2, {...primary, replication: [replicationRow(3)]}), 3: own(3, standby)},
    }),
  );
  expect(situation.assessment.findings.map(({code}) => code)).not.toContain('outdated-monitor');
  expect(fixOffer(situation, actionKinds).action).toMatchObject({kind: reclone, request: {node: 'pg_node1'}});
});
