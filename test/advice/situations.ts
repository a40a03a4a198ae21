import type {FindingCode} from '../../source/cluster/codes/finding-code.ts';
import {parseLsn} from '../../source/cluster/lsn.ts';
import {current} from '../../source/cluster/sample.ts';
import type {MonitorNode, MonitorReading} from '../../source/cluster/servers/monitor-reading.ts';
import type {PostgresReading} from '../../source/cluster/servers/postgres-reading.ts';
import type {DiskReading, HostSnapshot, Snapshot} from '../../source/cluster/snapshot.ts';
import type {Problem} from '../../source/outcome/outcome.ts';
import type {World} from '../../source/simulator/model/world.ts';
import {loggedError} from '../cluster/example-clients.ts';
import {leftWork} from '../snapshots/left-work.ts';
import {withNote, withOutage} from '../snapshots/note.ts';
import {usualRouting, withPoolTraffic, withRouters} from '../snapshots/routers.ts';
import {withLostPackets, withTakenRoute} from '../snapshots/routes.ts';
import {accessRules, parameter, type SetupChanges, setupReading} from '../snapshots/setup.ts';
import {withWatchers} from '../snapshots/watchers.ts';
import {applicationSituations} from './application-situations.ts';
import type {StagedSituation} from './staged.ts';

/** What a standby writes into its log when the primary refuses it. */
const refused =
  'could not connect to the primary server: connection to server at "10.0.0.11", port 5432 failed: FATAL:  ';

const findsNothing = {writes: undefined, reads: [], nodes: [{name: 'pg_node1', state: 'silent'}]};

/** A situation for every finding. A new code without a situation is a type error. */
export const situations: Readonly<Record<FindingCode, StagedSituation>> = {
  'router-down': {steps: [], seen: withRouters({vm2: 'exited'})},
  'router-disagrees': {
    steps: [],
    seen: withRouters({vm2: {writes: undefined, reads: [], nodes: [{name: 'pg_node1', state: 'silent'}]}}),
  },
  'no-router': {steps: [], seen: withRouters({vm1: findsNothing, vm2: findsNothing, vm3: findsNothing})},
  'pool-stopped': {steps: [], seen: withRouters({vm1: {...usualRouting, pool: 'full'}})},
  'pool-errors': {steps: [], seen: withPoolTraffic({errors: [loggedError('query_wait_timeout', {severity: 'FATAL'})]})},
  'docker-route': {steps: [], seen: withTakenRoute},
  'network-fault': {steps: [], seen: withLostPackets},
  'answers-late': {steps: ['5 kill-keeper pg_node1']},
  'router-without-password': {
    steps: [],
    seen: snapshot =>
      withRouters()(withSetup('vm1', {server: {access: accessRules('host all all 0.0.0.0/0 trust')}})(snapshot)),
  },
  R03: {steps: ['5 kill pg_node2', '5 kill pg_node3']},
  R04: {steps: ['5 kill pg_node2', '5 kill pg_node3', '7 priority pg_node2 60']},
  R05: {steps: ['5 kill pg_node3', '8 poweroff vm1']},
  R06: {steps: ['1 maintenance on pg_node2', '30 poweroff vm1']},
  R07: {steps: ['5 kill pg_node3', '10 failover']},
  R08: {steps: ['1 priority pg_node1 0', '4 priority pg_node2 0', '7 priority pg_node3 0', '12 failover']},
  R09: {
    steps: [],
    seen: withRow('pg_node2', {reportedState: 'report_lsn', assignedState: 'fast_forward', stateAgeSeconds: 70}),
  },
  R10: {steps: ['5 poweroff vm1', '32 kill-keeper pg_node2']},
  R11: {steps: ['5 kill-keeper pg_node1']},
  R12: {steps: ['5 drop pg_node3'], seen: withoutLastWords},
  R15: {steps: ['5 drop pg_node3']},
  R16: {steps: [], seen: withDisk('vm2', {keepsState: false})},
  R17: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', `${refused}no pg_hba.conf entry for replication connection from host "172.18.0.1"`),
  },
  R18: {steps: ['5 kill pg_monitor']},
  R19: {steps: ['5 kill pg_monitor', '8 kill pg_node2', '8 kill pg_node3'], later: 12},
  R54: {steps: ['1 maintenance on pg_node2'], seen: withOutage('pg_node2', 0)},
  R55: {
    steps: [],
    seen: withHost('vm2', host => ({
      ...host,
      boot: {value: {id: '', at: 0, needsReboot: true}, at: 0, source: 'test'},
    })),
  },
  'outdated-monitor': {steps: [], seen: withRow('pg_node1', {assignedState: 'secondary'})},
  R60: {steps: [], seen: withNote({isRecovering: true})},
  R20: {
    steps: ['5 kill-keeper pg_node1', '5 partition vm1 vm2', '5 partition vm1 vm3'],
    acts: [[90, world => world.monitor.call({call: 'remove_node', nodeId: 1, force: true})]],
  },
  R21: {steps: ['5 sync-standbys 0', '10 kill pg_node2', '10 kill pg_node3']},
  R22: {
    steps: [],
    acts: [[5, world => everyRow(world, nodeId => world.monitor.call({call: 'remove_node', nodeId, force: true}))]],
  },
  R23: {steps: ['5 kill pg_node3', '60 lag pg_node3 1', '60 load 4000', '90 start pg_node3']},
  R24: {steps: ['1 load 2000', '2 lag pg_node2 20kB']},
  R25: {steps: [], seen: withLostSlot},
  R26: {steps: [], seen: withRow('pg_node1', {health: 'bad', stateAgeSeconds: 60})},
  R27: {steps: ['1 maintenance on pg_node2', '30 poweroff vm1']},
  R28: {steps: ['5 partition vm1 vm2'], seen: withRow('pg_node2', {timeline: 2, stateAgeSeconds: 60})},
  R29: {
    steps: ['5 kill-keeper pg_node1', '5 partition vm1 vm2', '5 partition vm1 vm3'],
    acts: [[90, world => world.monitor.call({call: 'remove_node', nodeId: 1, force: true})]],
  },
  R30: {steps: ['5 partition vm1 vm2', '5 partition vm1 vm3']},
  R31: {steps: [], seen: withHost('vm2', host => ({...host, identity: anotherDatabase}))},
  R32: {steps: ['0 disk vm1 88', '5 disk-growth vm1 100MB']},
  R33: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', 'database files are incompatible with server'),
  },
  R34: {
    steps: ['5 poweroff vm1', '5 poweroff vm2', '5 poweroff vm3', '7 poweron vm1', '7 poweron vm2', '7 poweron vm3'],
  },
  R35: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', 'PostgreSQL is expected to run on port 5432, found to be running on port 5433'),
  },
  R36: {steps: ['1 no-tmpfs pg_node2', '5 poweroff vm2', '20 poweron vm2'], later: 30},
  R37: {steps: ['5 stop pg_node2']},
  R38: {steps: ['5 poweroff vm2', '20 drop pg_node2']},
  R39: {
    steps: [],
    seen: withRow('pg_node2', {reportedState: 'wait_standby', assignedState: 'wait_standby', stateAgeSeconds: 40}),
  },
  R40: {
    steps: ['5 drop pg_node3'],
    seen: withMonitor(reading => ({...reading, elsewhere: [{id: 3, formation: 'reports'}]})),
  },
  R41: {
    steps: [],
    seen: withRow('pg_node1', {reportedState: 'demote_timeout', assignedState: 'wait_primary', stateAgeSeconds: 20}),
  },
  R43: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', `${refused}password authentication failed for user "pgautofailover_replicator"`),
  },
  R44: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', 'server does not support SSL, but SSL was required'),
  },
  R45: {
    steps: ['5 stop pg_node2'],
    seen: withServerErrors('vm2', 'Failed to auto-detect the hostname of this machine'),
  },
  R46: {steps: [], seen: withOldAddress},
  R47: {steps: ['5 maintenance on pg_node2'], holds: /the work is done/},
  R49: {steps: ['5 sync-standbys 0']},
  R50: {steps: [], acts: [[5, world => Object.assign(world.monitor.nodes()[1] ?? {}, {candidatepriority: -51})]]},
  R51: {steps: ['5 clock vm2 60000']},
  R53: {steps: [], seen: withMonitor(reading => ({...reading, eventTable: {rows: 4e6, bytes: 2e9}}))},
  R59: {steps: ['5 kill pg_monitor', '8 stop pg_node2', '9 start pg_node2']},
  'host-unreachable': {steps: ['5 poweroff vm1']},
  'jump-host-unreachable': {steps: ['5 poweroff vm1'], observer: {jumpHost: 'vm1'}},
  'monitor-unseen': {steps: ['5 freeze vm3 sshd']},
  'docker-down': {steps: ['5 freeze vm2 dockerd']},
  lagging: {steps: ['1 load 2000', '2 lag pg_node2 20kB']},
  'primary-in-recovery': {
    steps: [],
    seen: withPostgres('pg_node1', reading => ({value: {...reading, inRecovery: true, replication: []}})),
  },
  unsteady: {steps: ['5 stop pg_node2', '20 start pg_node2', '45 stop pg_node2', '60 start pg_node2']},
  'was-cut-off': {steps: ['5 partition vm2 vm3', '60 heal']},
  'next-failover-blocks': {steps: ['5 kill pg_node3']},
  'monitor-startup': {steps: ['5 stop pg_monitor', '8 start pg_monitor']},
  'no-candidate': {steps: ['5 priority pg_node2 0', '8 priority pg_node3 0']},
  'no-reports': {steps: ['5 kill-keeper pg_node1', '5 kill-keeper pg_node2', '5 kill-keeper pg_node3']},
  'node-silent': {steps: ['5 partition vm2 vm3']},
  'slot-keeps-wal': {steps: ['1 load 50000', '2 slot pg_node1 barman', '2 disk vm1 85'], holds: /nothing needs it/},
  'lost-slot': {steps: ['2 slot pg_node1 barman'], seen: withLostReader},
  single: {steps: [], world: {nodesPerGroup: 1}},
  'no-alerts': {
    steps: [],
    seen: snapshot => ({...snapshot, cluster: {...snapshot.cluster, environment: 'production'}, hasNoReceiver: true}),
  },
  'watcher-down': {steps: [], seen: withWatchers({vm2: 'exited'})},
  'receiver-fails': {
    steps: [],
    seen: snapshot => ({...snapshot, failingReceivers: [{name: 'slack', why: 'slack answered with status 404'}]}),
  },
  'no-backup': {steps: [], seen: snapshot => ({...snapshot, newestBackup: null})},
  'archive-hole': {
    steps: [],
    seen: snapshot => {
      const wal = {hole: {first: '000000010000000000000007', files: 1}, waitingSeconds: 0};
      const value = {tool: 'pgbackrest', stanza: 'orders', newestAt: 0, status: 'ok', wal} as const;
      return {...snapshot, newestBackup: null, archiveBackups: {value, at: 0, source: 'pgbackrest'}};
    },
  },
  'no-base-backup': {
    steps: [],
    seen: snapshot => {
      const value = {tool: 'pgbackrest', stanza: 'orders', newestAt: null, status: 'no valid backups'} as const;
      return {...snapshot, newestBackup: null, archiveBackups: {value, at: 0, source: 'pgbackrest'}};
    },
  },
  'backup-failed-trial': {
    steps: [],
    seen: snapshot => ({
      ...snapshot,
      newestBackup: 0,
      localBackups: {failed: {name: '2026-01-15T031247Z', reason: 'base.tar has changed since the backup was taken'}},
    }),
  },
  'damaged-node': {
    steps: [],
    seen: snapshot => ({
      ...withSetup('vm2', {server: {dataSince: 1}})(snapshot),
      localBackups: {damaged: [{node: 'pg_node2', at: 2, reason: 'checksum verification failed'}]},
    }),
  },
  'no-checksums': {
    steps: [],
    // pg_checksums runs in the maintenance of the node.
    seen: snapshot =>
      withSetup('vm1', {
        hasChecksums: snapshot.events.some(
          each => each.nodeName === 'pg_node1' && each.reportedState === 'maintenance',
        ),
      })(snapshot),
  },
  'no-outside-copy': {
    steps: [],
    seen(snapshot) {
      const old = snapshot.hosts.reduce((each, {name}) => withSetup(name, {server: {dataSince: 1}})(each), snapshot);
      const value = {ageSeconds: 0, backup: {at: 0, stamp: '', local: {}}};
      const hosts = old.hosts.map(host => ({
        ...host,
        watching: {value, at: host.postgres?.at ?? 0, source: 'the test'},
      }));
      return {...old, hosts, newestBackup: 0};
    },
  },
  'undo-ends': {
    steps: [],
    seen: snapshot => {
      const {systemIdentifier = ''} = current(snapshot.hosts[0]?.postgres) ?? {};
      const localBackups = {starts: [{at: 0, position: 1, systemIdentifier}]};
      const hosts = snapshot.hosts.map(host => {
        const setup = current(host.nodeSetup);
        if (host.nodeSetup === undefined || setup?.server === undefined) return host;
        const server = {...setup.server, wal: {oldestPosition: 2, keptBytes: 2 ** 33}};
        return {...host, nodeSetup: {...host.nodeSetup, value: {...setup, server}}};
      });
      return {...snapshot, hosts, newestBackup: 0, localBackups};
    },
  },
  'versions-differ': {steps: [], seen: withSoftware(index => ({version: 150_018 + index}))},
  'no-election-guard': {steps: [], seen: withMonitor(reading => ({...reading, electionGuard: 'missing'}))},
  'old-start-script': {steps: [], seen: withDisk('vm1', {gateRevision: 0})},
  'unreplayed-wal': {
    steps: [],
    seen: withPostgres('pg_node2', reading => ({
      value: {...reading, receiveLsn: parseLsn('FF/0'), replayAgeSeconds: 14},
    })),
  },
  'kept-commits': {
    steps: [],
    seen: withDisk('vm2', {
      keptCommits: [
        {folder: '/data.kept/timeline-1-0-A', commits: 20, ageSeconds: 9, hasData: true, waitedForStandby: false},
      ],
    }),
  },
  'old-image': {steps: [], seen: withSoftware(() => ({version: 170_002, installedAt: Date.parse('2025-01-01')}))},
  'support-ends': {steps: [], seen: withSoftware(() => ({version: 130_010}))},
  'postgres-down': {steps: ['5 poweroff vm1']},
  'not-fenced': {steps: ['5 poweroff vm1']},
  configuration: {
    steps: [],
    seen: snapshot => ({
      ...snapshot,
      monitor: failing(snapshot.monitor?.at, {
        kind: 'formation-unknown',
        message: 'there is no formation x',
        remedy: 'Correct the name',
      }),
    }),
  },
  'container-missing': {steps: [], seen: withAnotherContainerName},
  'docker-failed': {steps: [], seen: withDockerProblem('command-failed')},
  'docker-missing': {steps: [], seen: withDockerProblem('docker-missing')},
  'docker-permission': {steps: [], seen: withDockerProblem('docker-permission')},
  'not-configured': {
    steps: [],
    seen: snapshot => ({...snapshot, hosts: snapshot.hosts.filter(({name}) => name !== 'vm2')}),
  },
  'not-identified': {
    steps: [],
    seen: snapshot => ({
      ...snapshot,
      hosts: snapshot.hosts.map(host =>
        host.name === 'vm1' && host.identity !== undefined && 'value' in host.identity
          ? {...host, identity: {...host.identity, value: {...host.identity.value, nodeId: undefined}}}
          : host,
      ),
    }),
  },
  'not-registered': {steps: ['5 drop pg_node3']},
  'not-streaming': {steps: ['5 partition vm1 vm2']},
  'psql-failed': {
    steps: [],
    seen: withPostgres('pg_node1', () => ({error: {kind: 'timeout', message: 'psql does not answer'}})),
  },
  'replay-paused': {
    steps: [],
    seen: withPostgres('pg_node2', reading => ({value: {...reading, replayPaused: true}})),
    holds: /pausing at the end/,
  },
  'stuck-transition': {
    steps: [],
    seen: withRow('pg_node2', {reportedState: 'draining', assignedState: 'report_lsn', stateAgeSeconds: 70}),
  },
  asynchronous: {steps: ['5 sync-standbys 0', '10 kill pg_node2', '10 kill pg_node3']},
  ...applicationSituations,
  wait: {steps: ['5 failover']},
  'no-cause': {steps: ['5 stop pg_monitor', '25 start pg_monitor']},
  'archiving-fails': {
    steps: [],
    seen: withActivity({archiveFailure: {wal: '00000003000000000000000A', agoSeconds: 9, sinceSuccessSeconds: 7200}}),
  },
  'certificate-expires': {
    steps: [],
    seen: withDisk('vm1', {certificate: {expiresAt: Date.UTC(2026, 0, 18), isSelfSigned: false}}),
  },
  connections: {steps: [], seen: withActivity({connections: {used: 97, allowed: 97}})},
  slowdown: {steps: ['1 load 40', '30 drop-index pg_node1']},
  'lock-waits': {steps: [], seen: withActivity({lockWaits: {count: 12, longestSeconds: 400}})},
  'long-transaction': {steps: [], seen: withActivity({oldestTransactionSeconds: 9000})},
  'would-not-start': {steps: [], seen: withSetup('vm2', {badFiles: [{need: 'data', path: '/data', fault: 'open'}]})},
  'would-lock-out': {
    steps: [],
    seen: withSetup('vm1', {server: {parameters: {default_transaction_read_only: parameter('off', 'on', 'reload')}}}),
    holds: /not intended/,
  },
  'differs-from-primary': {steps: [], seen: withSetup('vm2', {server: {access: accessRules('local all all trust')}})},
  'not-in-effect': {
    steps: [],
    seen: withSetup('vm2', {server: {parameters: {shared_buffers: parameter('16384', '32768', 'restart')}}}),
  },
  'loopback-trust': {
    steps: [],
    seen: withSetup('vm1', {server: {access: accessRules('host all all 127.0.0.1/32 trust')}}),
  },
  'unsafe-parameter': {steps: [], seen: withSetup('vm1', {server: {parameters: {fsync: parameter('off')}}})},
  'unsafe-timeouts': {steps: [], seen: withSetup('vm1', {server: {walSenderSeconds: 60}})},
  'upgrade-under-way': {
    steps: [],
    seen: withHost('vm1', host => ({...host, upgrade: {value: {phase: 'joining'}, at: 0, source: 'test'}})),
  },
  'unfinished-work': {
    steps: [],
    seen: withHost('vm1', host => ({
      ...host,
      work: {value: leftWork({verb: 'apply', phase: 'changing'}), at: 0, source: 'test'},
    })),
  },
  'stale-timeline': {
    steps: [],
    seen: withSetup('vm1', {
      keeper: {origin: 'started', hasTimelineChanged: true, recentRestarts: {postgres: 0, 'node-active': 0}},
    }),
  },
  'sql-ascii': {steps: [], seen: withSetup('vm1', {server: {databases: [{name: 'shop', encoding: 'SQL_ASCII'}]}})},
  'small-shared-memory': {steps: [], seen: withSetup('vm1', {sharedMemoryBytes: 64 * 1024 ** 2})},
  'out-of-memory': {
    steps: [],
    seen: withDisk('vm1', {memory: {totalBytes: 8e9, availableBytes: 1e8, killed: 1}}),
  },
};

/** Findings that have a different fix in other circumstances. */
export const circumstances: ReadonlyArray<readonly [what: string, code: FindingCode, staged: StagedSituation]> = [
  ['before the power cut that would need it', 'R36', {steps: ['1 no-tmpfs pg_node2']}],
  ['the monitor and a node share a machine', 'R19', {steps: []}],
  ['the primary reports, and no standby receives anything', 'R30', {steps: ['5 lag pg_node2 0', '5 lag pg_node3 0']}],
  ['the same, for a while', 'R30', {steps: ['5 lag pg_node2 0', '5 lag pg_node3 0'], later: 12}],
  ['the link between two nodes is cut', 'R30', {steps: ['5 partition vm1 vm2'], world: {nodesPerGroup: 2}}],
  ['the same, for a while', 'R30', {steps: ['5 partition vm1 vm2'], world: {nodesPerGroup: 2}, later: 12}],
  ['PostgreSQL of the primary hangs', 'psql-failed', {steps: ['5 hang pg_node1'], later: 40}],
  ['PostgreSQL of a standby hangs', 'psql-failed', {steps: ['5 hang pg_node2'], later: 40}],
  ['both standbys are lost, for a while', 'R03', {steps: ['5 kill pg_node2', '5 kill pg_node3'], later: 40}],
  [
    'the machine of a dropped node is gone',
    'R38',
    {steps: ['5 poweroff vm2', '20 drop pg_node2'], later: 60, holds: /gone for good/},
  ],
  [
    'the container of a dropped node is stopped',
    'R38',
    {steps: ['5 kill pg_node2', '20 drop pg_node2'], later: 60, holds: /join again/},
  ],
  [
    'an election waits for a standby whose machine is gone',
    'R07',
    {steps: ['5 poweroff vm2', '10 failover'], later: 30, holds: /lost for good/},
  ],
  ['the primary and a standby are silent', 'R27', {steps: ['5 kill pg_node3', '20 poweroff vm1']}],
  ['the container of the primary is stopped', 'R37', {steps: ['5 stop pg_node1']}],
  [
    'the last standby was dropped, and the primary has candidate priority 0',
    'R08',
    {steps: ['1 priority pg_node1 0', '5 drop pg_node2'], world: {nodesPerGroup: 2}},
  ],
  [
    'the primary is lost, and every standby has candidate priority 0',
    'R27',
    {steps: ['1 priority pg_node2 0', '4 priority pg_node3 0', '10 poweroff vm1'], later: 12},
  ],
  ['all nodes are stopped', 'R37', {steps: ['5 stop pg_node1', '5 stop pg_node2', '5 stop pg_node3']}],
  ['the monitor has an old pidfile', 'R36', {steps: ['1 no-tmpfs pg_monitor', '5 poweroff vm3', '20 poweron vm3']}],
  [
    'a standby is in maintenance, and its slot keeps WAL',
    'slot-keeps-wal',
    {steps: ['1 load 50000', '2 disk vm1 85', '3 stop pg_node2'], holds: /gone for good/},
  ],
  ['the disk of the primary is full soon', 'R32', {steps: ['0 disk vm1 88', '5 disk-growth vm1 100MB'], later: 35}],
  ['a node is down, and nobody sees the monitor', 'R37', {steps: ['5 freeze vm3 sshd', '8 stop pg_node2']}],
];

/** Changes the monitor's row of a node. */
function withRow(name: string, more: Partial<MonitorNode>): (snapshot: Snapshot) => Snapshot {
  return snapshot => {
    const {monitor} = snapshot;
    const reading = current(monitor);
    if (monitor === undefined || reading === undefined) return snapshot;
    const nodes = reading.nodes.map(node => (node.name === name ? {...node, ...more} : node));
    return {...snapshot, monitor: {...monitor, value: {...reading, nodes}}};
  };
}

function withHost(name: string, change: (host: HostSnapshot) => HostSnapshot): (snapshot: Snapshot) => Snapshot {
  return snapshot => ({...snapshot, hosts: snapshot.hosts.map(host => (host.name === name ? change(host) : host))});
}

function withMonitor(change: (reading: MonitorReading) => MonitorReading): (snapshot: Snapshot) => Snapshot {
  return snapshot => {
    const {monitor} = snapshot;
    const reading = current(monitor);
    if (monitor === undefined || reading === undefined) return snapshot;
    return {...snapshot, monitor: {...monitor, value: change(reading)}};
  };
}

/** Changes the last disk reading from a node's container. */
function withDisk(name: string, more: Partial<DiskReading>): (snapshot: Snapshot) => Snapshot {
  return withHost(name, host => {
    const reading = current(host.nodeDisk);
    if (host.nodeDisk === undefined || reading === undefined) return host;
    return {...host, nodeDisk: {...host.nodeDisk, value: {...reading, ...more}}};
  });
}

/** Changes a server's setup in the snapshot, because simulated servers have no files. */
function withSetup(name: string, changes: SetupChanges): (snapshot: Snapshot) => Snapshot {
  return withHost(name, host => {
    const {postgres} = host;
    const value = setupReading(current(postgres)?.startedAt ?? 0, changes);
    return {...host, nodeSetup: {value, at: postgres?.at ?? 0, source: 'the test'}};
  });
}

/** Sets the activity of the primary's PostgreSQL. */
function withActivity(more: Partial<NonNullable<PostgresReading['activity']>>): (snapshot: Snapshot) => Snapshot {
  return withPostgres('pg_node1', reading => ({
    value: {...reading, activity: {oldestTransactionSeconds: undefined, baseBackups: 0, ...more}},
  }));
}

/** Adds a server error to the snapshot, because the simulated PostgreSQL has no log. */
function withServerErrors(name: string, line: string): (snapshot: Snapshot) => Snapshot {
  return withHost(name, host => {
    const at = host.link?.at ?? 0;
    return {...host, serverErrors: {value: [line], at, source: 'the log'}};
  });
}

/** Returns the snapshot as it is before the containers' last log lines have been read. */
function withoutLastWords(snapshot: Snapshot): Snapshot {
  const hosts = snapshot.hosts.map(host => {
    const containers = current(host.containers);
    if (host.containers === undefined || containers === undefined) return host;
    return {...host, containers: {...host.containers, value: containers.map(({lastWords: _words, ...rest}) => rest)}};
  });
  return {...snapshot, hosts};
}

/** The primary has removed the WAL that pg_node2 needs. */
function withLostSlot(snapshot: Snapshot): Snapshot {
  return withPostgres('pg_node1', reading => ({
    value: {
      ...reading,
      slots: reading.slots.map(slot => (slot.nodeId === 2 ? {...slot, active: false, walStatus: 'lost'} : slot)),
    },
  }))(snapshot);
}

/** The primary has removed the WAL of a slot that belongs to no node. */
function withLostReader(snapshot: Snapshot): Snapshot {
  return withPostgres('pg_node1', reading => ({
    value: {
      ...reading,
      slots: reading.slots.map(slot => (slot.nodeId === undefined ? {...slot, walStatus: 'lost'} : slot)),
    },
  }))(snapshot);
}

const anotherDatabase: NonNullable<HostSnapshot['identity']> = {
  value: {nodeId: 2, systemIdentifier: '1', role: 'standby'},
  at: 0,
  source: 'the test',
};

/** The monitor has an address for pg_node2 at which nothing answers. */
function withOldAddress(snapshot: Snapshot): Snapshot {
  const seen = withRow('pg_node2', {host: '10.9.9.9', health: 'bad', stateAgeSeconds: 60})(snapshot);
  const text = 'connection to server at "10.9.9.9", port 5432 failed: timeout expired';
  return {...seen, refusals: [{nodeId: 2, at: snapshot.monitor?.at ?? 0, text}]};
}

/** The configuration and Docker have different names for the primary's container. */
function withAnotherContainerName(snapshot: Snapshot): Snapshot {
  const hosts = snapshot.hosts.map(host =>
    host.name === 'vm1' ? {...host, node: {container: 'postgres', port: 5432}} : host,
  );
  return {...snapshot, hosts};
}

function withDockerProblem(kind: Problem['kind']): (snapshot: Snapshot) => Snapshot {
  return snapshot => {
    const hosts = snapshot.hosts.map(host =>
      host.name === 'vm1'
        ? {...host, containers: failing(snapshot.monitor?.at, {kind, message: 'docker cannot be used'})}
        : host,
    );
    return {...snapshot, hosts};
  };
}

function withPostgres(
  container: string,
  change: (reading: PostgresReading) => {value: PostgresReading} | {error: Problem},
): (snapshot: Snapshot) => Snapshot {
  return snapshot => {
    const hosts = snapshot.hosts.map(host => {
      const reading = current(host.postgres);
      if (host.node?.container !== container || reading === undefined || host.postgres === undefined) return host;
      const {at, source} = host.postgres;
      return {...host, postgres: {...change(reading), at, source}};
    });
    return {...snapshot, hosts};
  };
}

function failing(at = 0, error: Problem): {error: Problem; at: number; source: string} {
  return {error, at, source: 'the test'};
}

function everyRow(world: World, act: (nodeId: number) => void): void {
  for (const {nodeid} of [...world.monitor.nodes()]) act(nodeid);
}

function withSoftware(
  of: (index: number) => {version: number; installedAt?: number},
): NonNullable<StagedSituation['seen']> {
  return snapshot => ({
    ...snapshot,
    hosts: snapshot.hosts.map((host, index) => {
      const setup = current(host.nodeSetup);
      if (host.nodeSetup === undefined || setup?.server === undefined) return host;
      return {
        ...host,
        nodeSetup: {...host.nodeSetup, value: {...setup, server: {...setup.server, software: of(index)}}},
      };
    }),
  });
}
