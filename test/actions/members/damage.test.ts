import {describe, expect, test} from 'vitest';
import type {Step} from '../../../source/actions/action.ts';
import {locateServer} from '../../../source/actions/checks/cluster-facts.ts';
import {joinProgress} from '../../../source/actions/members/joining.ts';
import {reclone} from '../../../source/actions/members/reclone.ts';
import {promotion} from '../../../source/actions/primary/promotion.ts';
import {switchover} from '../../../source/actions/primary/switchover.ts';
import {chooseSource} from '../../../source/backup/choose-source.ts';
import {copyFailureIn} from '../../../source/cluster/readings/containers/copy-failure.ts';
import type {HostSnapshot, Snapshot} from '../../../source/cluster/snapshot.ts';
import {parseDisk} from '../../../source/docker/data/container-disk.ts';
import {bad} from '../../../source/outcome/outcome.ts';
import {baseBackupProbeScript, noteDamageScript} from '../../../source/postgres/damage-reading.ts';
import {loggedError} from '../../cluster/example-clients.ts';
import {at, container, postgresReading, replicationRow} from '../../snapshots/snapshot.ts';
import {type Changes, checksOf, cluster, dead, situationOf} from '../situation.ts';

const sample = <T>(value: T) => ({value, at, source: 'the test'});
const counted = {
  seldom: sample({setupStamp: '', damage: {checksumFailures: {count: 1, agoSeconds: 86_400, database: 'shop'}}}),
};
const logged = (block: number) => ({
  seldom: sample({
    setupStamp: '',
    clients: {only: {}, errors: [loggedError(`invalid page in block ${block} of relation base/5/16400`)]},
  }),
});
const making = {command: 'create', dataDirectory: '/var/lib/postgres/pgaf', network: 'host'} as const;
const node2 = (more = {}) => ({
  containers: sample([container('pg_node2', {making, startedAt: at - 600_000, ...more})]),
});
const down = {postgres: {error: bad('postgres-down', 'down').problem, at, source: 'psql'}};

/** The different actions that the findings offer now. */
function offered(of: Snapshot): readonly string[] {
  const moves = situationOf(of).assessment.findings.flatMap(({moves = []}) => moves);
  return [
    ...new Set(
      moves.flatMap(move =>
        move.kind === 'action' && move.use === 'now' ? [move.action, move.node ?? []].flat().join(' ') : [],
      ),
    ),
  ];
}

describe.each<[string, Partial<HostSnapshot>, Partial<HostSnapshot>]>([
  ['invalid page in block', logged(7), logged(9)],
  ['checksum_failures', counted, counted],
])('%s on the primary and on one standby', (_, first, second) => {
  const of = cluster({hosts: {1: first, 2: {...second, ...node2()}}, nodes: {3: {candidatePriority: 10}}});

  test('leads to a switchover to the third node, even if that has a lower priority', () => {
    expect(offered(of)).toEqual(['switchover']);
    expect(checksOf(switchover, {}, of).failed).toEqual([]);
    expect(switchover.of({}).plan(situationOf(of)).steps.at(-1)?.argv?.at(-1)).toContain(
      "perform_promotion('default', 'pg_node3')",
    );
  });

  test('refuses a reclone, and the promotion of the damaged standby', () => {
    expect(checksOf(reclone, {node: 'pg_node2'}, of).failed).toEqual(['source']);
    expect(checksOf(promotion, {node: 'pg_node2'}, of).failed).toEqual(['damage-pg_node2']);
  });

  test('has the backup taken from the third node', () => {
    expect(chooseSource(of, situationOf(of).assessment, 'vm2')).toMatchObject({value: {from: {node: 'pg_node3'}}});
  });
});

test.each<[string, Changes, readonly string[]]>([
  ['one standby', {hosts: {2: counted}}, ['reclone pg_node2']],
  ['every node', {hosts: {1: counted, 2: counted, 3: counted}}, []],
  [
    'all nodes that may be promoted',
    {hosts: {1: counted, 2: counted}, nodes: {3: {candidatePriority: 0}}},
    ['set-priority pg_node3'],
  ],
])('checksum failures on %s have the right fix', (_, changes, actions) => {
  expect(offered(cluster(changes))).toEqual(actions);
});

test('a standby that needs a copy of a damaged primary is recloned with a switchover in between', () => {
  const serverErrors = sample([
    'could not receive data from WAL stream: ERROR:  requested WAL segment 000000010000000000000003 has already been removed',
  ]);
  const changes = {nodes: {2: {reportedState: 'catchingup', assignedState: 'catchingup'}}, streaming: [3]} as const;
  expect(offered(cluster({...changes, hosts: {2: {serverErrors}}}))).toContain('reclone pg_node2');
  const of = cluster({...changes, hosts: {1: counted, 2: {serverErrors, ...node2()}}});
  expect(offered(of)).toEqual(['reclone pg_node2']);
  expect(checksOf(reclone, {node: 'pg_node2'}, of).failed).toEqual([]);
  const {meaning, steps} = reclone.of({node: 'pg_node2'}).plan(situationOf(of));
  expect(meaning[0]).toBe('pg_node1 is damaged, so pg_node3 becomes the primary before the copy');
  const isSwitchover = ({argv = []}: Step) => argv.some(word => word.includes('perform_promotion'));
  const between = steps.slice(
    steps.findIndex(({argv = []}) => argv.includes('stop')) + 1,
    steps.findIndex(isSwitchover),
  );
  expect(between.map(({host}) => host)).toContain('vm1');
  expect(between.map(({host}) => host)).not.toContain('vm2');
});

test('a reclone reads the primary before it drops a standby that streams or whose data it deletes, and checks again', () => {
  const stepsOf = (changes: Changes, options: readonly string[] = []) =>
    reclone.of({node: 'pg_node2', options}).plan(situationOf(cluster(changes))).steps;
  const place = (...given: Parameters<typeof stepsOf>) =>
    stepsOf(...given).findIndex(({argv = []}) => argv.includes(baseBackupProbeScript));
  const broken = {nodes: {2: dead(30)}, hosts: {2: {...node2(), ...down}}};
  expect([place({hosts: {2: node2()}}), place(broken), place(broken, ['delete-first'])]).toEqual([1, -1, 1]);
  const later = situationOf(cluster({hosts: {2: node2()}, nodes: {3: dead(12)}, streaming: [2]}));
  expect(stepsOf({hosts: {2: node2()}})[2]?.preflight?.(later)).toContainEqual(
    expect.objectContaining({id: 'last', result: 'fail'}),
  );
});

describe('a pg_basebackup that has failed and starts again', () => {
  const attempt = ' /usr/bin/pg_basebackup -w -d application_name=pgautofailover_standby_4 host=vm1';
  const failure = [
    `INFO ${attempt}`,
    'INFO  WARNING:  checksum verification failed in file "./base/5/16400", block 7: calculated 1A but expected 2B',
    'INFO  pg_basebackup: error: checksum error occurred',
    'ERROR Failed to run pg_basebackup: exit code 1',
    `INFO ${attempt}`,
  ];
  const read = (lines: readonly string[], agoSeconds = 10) =>
    copyFailureIn(
      lines.map(line => `${new Date(at - agoSeconds * 1000).toISOString()} 03:12:00 41 ${line}`).join('\n'),
    );
  const error = 'checksum verification failed in file "./base/5/16400", block 7';

  function copying(agoSeconds: number, primary = {}) {
    const copyFailure = read(failure, agoSeconds);
    const work = {
      phase: 'copy',
      processId: 9,
      isAwake: true,
      effort: 1,
      from: 0,
      position: 1e6,
      bytesPerSecond: 1e5,
      stillSeconds: 0,
    } as const;
    const keeperLook = sample({stall: 'work' as const, idleSeconds: 20, work, ...(copyFailure && {copyFailure})});
    const row = {
      reportedState: 'wait_standby',
      assignedState: 'catchingup',
      reportAgeSeconds: 20,
      postgresRunning: false,
    } as const;
    return cluster({nodes: {2: row}, streaming: [3], hosts: {1: primary, 2: {...node2(), ...down, keeperLook}}});
  }

  function progressIn(of: Snapshot) {
    const situation = situationOf(of);
    return joinProgress(situation, locateServer(situation, 'pg_node2') ?? expect.unreachable());
  }

  test('is read from the log, until one has completed', () => {
    expect(read(failure)).toEqual({error, at: at - 10_000});
    expect(
      read([
        ...failure,
        'INFO  pg_basebackup:',
        'INFO   ',
        'INFO  error: ',
        'INFO  could not write: No space left on device',
        ...failure.slice(3),
      ])?.error,
    ).toContain('No space');
    expect(read([...failure, 'INFO  pg_basebackup: base backup completed'])).toBeUndefined();
  });

  test('is no progress, and fails the action with its error', () => {
    const {nodes, findings} = situationOf(copying(10)).assessment;
    expect(nodes[1]?.progress).toBeUndefined();
    expect(findings.filter(({node, code}) => node === 'pg_node2' && code !== 'next-failover-blocks')).toMatchObject([
      {code: 'R23', title: expect.stringContaining(error)},
    ]);
    expect(progressIn(copying(10))).toMatchObject({state: 'unchanged', message: expect.stringContaining(error)});
  });

  test('does not count if it is from before the start of the container', () => {
    expect(progressIn(copying(3600)).state).toBe('pending');
  });

  test('from a damaged primary ends with a reclone that moves the primary', () => {
    expect(offered(copying(10, counted))).toEqual(['reclone pg_node2']);
    expect(checksOf(reclone, {node: 'pg_node2'}, copying(10, counted)).failed).toEqual([]);
  });
});

test('a switchover first notes the damage that only a log or pg_stat_database shows', () => {
  const {steps} = switchover.of({}).plan(situationOf(cluster({hosts: {1: logged(7), 2: counted}})));
  expect(steps.filter(({argv = []}) => argv.includes(noteDamageScript)).map(({host}) => host)).toEqual(['vm1', 'vm2']);
});

test("a sound primary on the monitor's VM stays there until a standby is recloned", () => {
  const [primary, standby] = [
    {reportedState: 'primary', assignedState: 'primary'},
    {reportedState: 'secondary', assignedState: 'secondary'},
  ] as const;
  const postgres = (id: number, more = {}) => ({postgres: sample(postgresReading(id, more))});
  const replication = [replicationRow(1), replicationRow(2)];
  const of = (damage: object) =>
    cluster({
      nodes: {1: standby, 3: primary},
      hosts: {1: {...postgres(2), ...damage}, 2: damage, 3: postgres(1, {replication})},
    });
  expect(offered(of({}))).toEqual(['switchover']);
  expect(offered(of(counted))).toEqual(['reclone pg_node1', 'reclone pg_node2']);
});

test('a read-only file system is named, and no finding offers a reclone on it', () => {
  const disk = parseDisk(
    '/dev/sdb 9000000 1000 8000000 1% /var/lib/postgres\nread-only /proc/sys\nread-only /var/lib/postgres\n',
  );
  const of = cluster({hosts: {2: {...counted, nodeDisk: disk && sample(disk)}}});
  expect(situationOf(of).assessment.findings[0]).toMatchObject({code: 'read-only-disk', node: 'pg_node2'});
  expect(offered(of)).toEqual([]);
});
