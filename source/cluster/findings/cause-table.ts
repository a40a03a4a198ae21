import type {FindingCode} from '../codes/finding-code.ts';
import type {FindingKind} from '../codes/finding-kind.ts';

/** The row of a finding is that of its kind, or else that of its code. */
export type CauseRowName = FindingCode | FindingKind;

export const scopes = ['node', 'host', 'group'] as const;
export type CauseScope = (typeof scopes)[number];

/** The findings that explain another one: on the same node, on the same host, or anywhere in its group. */
export type CausesByScope = Partial<Record<CauseScope, readonly CauseRowName[]>>;

export type CauseRow = {
  /** These causes take the place of the finding. */
  givesWayTo?: CausesByScope;
  /** The finding has advice of its own, so it stays, and comes after these causes. */
  follows?: CausesByScope;
  /** It takes the place of every other finding there. */
  replacesAll?: CauseScope;
  /** As a note, it is left out while any finding is more than a note. */
  canWait?: true;
};

/** The containers and machines that do not run. */
const stopped = ['gone-machine', 'R12', 'R36', 'R37', 'R59'] as const;
const ofLog = ['read-only-disk', 'failed-copy', 'start-failure', 'logged-reason', 'wrong-owner'] as const;
/** The known reasons why PostgreSQL cannot start. */
export const cannotStart = ['read-only-disk', 'start-failure', 'acute-flaw', 'wrong-owner'] as const;
/** While the monitor refuses every report, no node is to blame for its silence. */
const deafMonitor = ['no-reports', 'full-monitor'] as const;
const dockerFailures = ['docker-down', 'docker-failed', 'docker-missing', 'docker-permission'] as const;
const serverErrors = [
  'server-error',
  'lacks-space',
  'lacks-memory',
  'lacks-file',
  'meets-limit',
  'unknown-fault',
] as const;
/** What keeps a write from committing. */
const writeObstacles = ['commits-wait', 'wraparound', 'lock-waits', 'read-only', 'full-disk', ...serverErrors] as const;
const loginObstacles = ['connections', 'logins-refused', 'certificate-expires'] as const;

const onNode = (...node: readonly CauseRowName[]): CauseRow => ({givesWayTo: {node}});
const onGoneMachine: CauseRow = {givesWayTo: {host: ['gone-machine']}};
const unfinished = ['unfinished-work'] as const;
const onMissingContainer: CauseRow = {givesWayTo: {host: ['gone-machine', ...unfinished]}};
/** A silence that may be only a delay. */
const late = ['answers-late'] as const;
const network = ['large-packets', 'network-fault'] as const;
/** A probe that has failed between two hosts explains the finding too. */
const orNetwork = ({givesWayTo, ...row}: CauseRow): CauseRow => ({
  ...row,
  givesWayTo: {...givesWayTo, host: [...(givesWayTo?.host ?? []), ...network]},
});
const chore: CauseRow = {canWait: true};

/** Says for each finding which others explain it. At equal severity, findings appear in the order of these rows, unless a cause has to come first. */
export const causeTable: Readonly<Record<CauseRowName, CauseRow>> = {
  // An upgrade stops, removes and holds containers on purpose, so the usual fixes would fail or do harm.
  'upgrade-under-way': {replacesAll: 'group'},
  'recovery-under-way': {replacesAll: 'group'},
  'unfinished-cluster': {replacesAll: 'group'},
  // The other findings would take the word of the monitor, or try to reach it.
  'outdated-monitor': {replacesAll: 'group'},
  'left-by-upgrade': {replacesAll: 'host'},
  'absent-on-purpose': {replacesAll: 'host'},
  'unfinished-work': {},
  'no-reports': {givesWayTo: {host: late}},
  'full-monitor': {},
  'read-only-disk': onNode('gone-machine'),
  'wrong-owner': onNode('gone-machine'),
  'acute-flaw': onNode('wrong-owner', 'read-only-disk'),
  'low-parameter': {},

  // Replication
  R29: {},
  'not-fenced': {follows: {node: ['gone-machine']}},
  'commits-wait': {follows: {host: network}},
  R03: {},
  R30: {},
  R04: {},
  R21: {},
  asynchronous: {},
  single: {follows: {group: ['not-registered', ...ofLog]}},
  R28: onNode('start-failure', 'read-only-disk'),
  'unreplayed-wal': onNode('replay-paused', 'long-work'),
  R24: orNetwork({
    givesWayTo: {
      node: ['unreplayed-wal', 'gone-machine', 'long-work', 'R25', 'R28', ...ofLog],
      group: ['commits-wait'],
    },
  }),
  // PostgreSQL has paused itself, and would stop if somebody resumed the replay.
  'replay-paused': onNode('low-parameter'),
  'primary-in-recovery': {},

  // Elections and the monitor
  R05: {...onNode(...cannotStart), follows: {group: cannotStart}},
  R06: {},
  R07: onNode(...cannotStart),
  R08: {follows: {group: cannotStart}},
  R09: onNode(...cannotStart),
  R10: onNode(...cannotStart),
  R27: {givesWayTo: {node: ['connections'], host: late, group: deafMonitor}, follows: {group: cannotStart}},
  'lone-primary': {},
  R18: {givesWayTo: {host: late}, follows: {host: ['gone-machine']}},
  'monitor-unseen': {
    givesWayTo: {group: ['full-monitor'], host: ['jump-host-unreachable', ...late]},
    follows: {host: ['gone-machine']},
  },
  configuration: {},
  R22: {},
  'monitor-startup': {},
  'not-configured': {},
  R20: {},
  'not-registered': {givesWayTo: {node: ['R31', 'R40'], host: unfinished}, follows: {node: ['R12', 'logged-reason']}},
  R51: {},
  'full-disk': {},
  R32: {},

  // The application
  'application-fails': onNode(...loginObstacles, 'read-only', 'commits-wait'),
  'wrong-address': {},
  'probe-fails': onNode(...writeObstacles, 'slow-writes'),
  wraparound: {},
  'lock-waits': onNode('commits-wait'),
  deadlocks: onNode('commits-wait'),
  slowdown: {
    ...onNode('commits-wait', 'lock-waits', 'full-disk', 'gone-machine', 'R12', 'postgres-down'),
    follows: {node: ['deadlocks']},
  },
  'slow-writes': onNode('commits-wait', 'lock-waits', 'slowdown', 'full-disk', ...serverErrors),
  'read-only': onNode('commits-wait'),
  connections: onNode('commits-wait'),
  'certificate-expires': {},
  'logins-refused': {},
  'refused-address': {},
  'sequence-runs-out': {},
  'server-error': onNode('read-only-disk'),
  'lacks-space': onNode('full-disk', 'R32'),
  'lacks-memory': onNode('out-of-memory'),
  'lacks-file': onNode('wrong-owner', 'would-not-start', 'acute-flaw'),
  'meets-limit': onNode('near-limit'),
  'unknown-fault': onNode('wrong-owner', 'full-disk', 'out-of-memory'),
  'unusual-errors': onNode(
    ...writeObstacles,
    ...loginObstacles,
    'sequence-runs-out',
    'no-new-session',
    'missing-library',
  ),
  'no-new-session': onNode(
    'wrong-owner',
    'connections',
    'full-disk',
    'near-limit',
    'would-not-start',
    'would-lock-out',
    ...serverErrors,
  ),
  'address-closed': {},
  rollbacks: onNode(...writeObstacles, 'unusual-errors', 'deadlocks', 'sequence-runs-out'),
  'writes-stopped': onNode('sequence-runs-out', 'deadlocks', ...writeObstacles, 'slow-writes'),
  'stalled-pool': onNode(
    'pool-errors',
    ...writeObstacles,
    'slowdown',
    'slow-writes',
    'connections',
    'full-pool',
    'pool-stopped',
    'no-router',
  ),
  crashed: {},
  'out-of-memory': {},
  'near-limit': {},
  R25: {follows: {node: ['gone-machine'], host: ['host-unreachable']}},
  'slot-keeps-wal': {},
  'lost-slot': {},
  'archiving-fails': {},
  'long-transaction': {},

  // Hosts and containers
  'gone-machine': {},
  'docker-route': onNode('gone-machine'),
  'large-packets': {},
  'network-fault': {givesWayTo: {host: ['cut-off', 'docker-route']}},
  'closed-ports': {givesWayTo: {host: [...network, 'cut-off', 'docker-route', 'gone-machine']}},
  'jump-host-unreachable': {},
  'answers-late': {},
  'host-unreachable': {givesWayTo: {host: late}},
  'docker-down': {givesWayTo: {host: ['gone-machine', ...late]}},
  'docker-failed': {givesWayTo: {host: ['gone-machine', ...late]}},
  'docker-missing': {},
  'docker-permission': {},
  'monitor-container': onMissingContainer,
  'failed-copy': orNetwork({
    ...onNode('gone-machine', 'full-disk', 'read-only-disk'),
    follows: {group: ['damaged-node']},
  }),
  'start-failure': onNode('read-only-disk', 'wrong-owner', 'gone-machine', 'full-disk', 'R31', 'R36', 'R59'),
  'logged-reason': onNode('read-only-disk', 'wrong-owner', 'gone-machine', 'acute-flaw', 'R25', 'R28', 'R31'),
  'container-missing': onMissingContainer,
  R36: {...onGoneMachine, canWait: true},
  R59: onGoneMachine,
  R12: onNode('gone-machine', 'R31', 'R40', ...ofLog),
  'past-loop': onNode('R31', 'R40'),
  R37: onNode('gone-machine', 'R38', ...ofLog),
  'postgres-down': onNode('gone-machine', 'full-disk', 'cut-off', 'hung-keeper', 'long-work', 'R47', ...ofLog),
  'psql-failed': onNode('gone-machine', 'connections', ...late, ...ofLog, ...serverErrors),
  R31: {},
  R40: {},
  'not-identified': onNode('wrong-owner', 'R31'),

  // What the monitor knows of a node
  R38: {},
  R41: onNode('R38'),
  'long-work': onNode('R38'),
  R11: orNetwork({
    givesWayTo: {
      node: ['read-only-disk', 'failed-copy', 'wrong-owner', 'docker-route', 'R38', 'R41', 'long-work', ...late],
      group: deafMonitor,
    },
  }),
  'cut-off': {givesWayTo: {node: ['R38', 'R41', 'docker-route'], host: ['large-packets'], group: deafMonitor}},
  'hung-keeper': orNetwork(onNode('read-only-disk', 'failed-copy', 'wrong-owner', 'R38')),
  'node-silent': orNetwork({
    givesWayTo: {
      node: [
        ...stopped,
        ...dockerFailures,
        ...(['R11', 'R38', 'R41', 'cut-off', 'host-unreachable', 'container-missing', 'configuration'] as const),
        ...(['postgres-down', 'psql-failed', 'hung-keeper', 'long-work', 'docker-route'] as const),
        ...(['failed-copy', 'read-only-disk'] as const),
      ],
      host: ['jump-host-unreachable', ...late],
      group: deafMonitor,
    },
  }),
  R47: {givesWayTo: {host: unfinished}},
  R23: orNetwork(onNode('long-work', 'R25', 'R28', ...ofLog)),
  R39: orNetwork({}),
  R26: orNetwork(onNode('long-work', 'R23', 'R41', 'commits-wait')),
  R46: orNetwork({}),
  'not-streaming': orNetwork(onNode('docker-route', 'R11', 'cut-off', 'R25', 'R26', 'R28', 'R46', ...ofLog)),
  R34: onNode('hung-keeper', 'long-work', 'R12', 'R23', 'R41', ...ofLog),
  'stuck-transition': orNetwork(onNode('hung-keeper', 'long-work', 'R12', 'R23', 'R26', 'R41', ...ofLog)),

  // Routers
  'no-router': {},
  'router-limit': {},
  'pool-errors': {
    givesWayTo: {
      host: ['router-limit', 'router-disagrees'],
      node: [...loginObstacles, 'commits-wait', 'no-router', 'pool-stopped', 'full-pool'],
    },
  },
  'router-down': {givesWayTo: {host: late}},
  'router-disagrees': {follows: {host: ['docker-route']}},
  'full-pool': onNode('commits-wait', 'lock-waits', 'slowdown', 'slow-writes', 'connections'),
  'pool-stopped': onNode('commits-wait', 'lock-waits', 'slow-writes', 'connections'),
  'unusual-pause': onNode(
    ...writeObstacles,
    ...loginObstacles,
    ...(['writes-stopped', 'unusual-errors', 'deadlocks', 'slow-writes', 'slowdown', 'probe-fails'] as const),
    ...(['refused-address', 'no-new-session', 'address-closed', 'application-fails', 'wrong-address'] as const),
    ...(['no-router', 'pool-stopped', 'stalled-pool', 'full-pool', 'pool-errors'] as const),
  ),
  'router-without-password': {},
  'pool-shares-sessions': {},
  'pool-too-large': {},

  // What does harm only later
  'would-not-start': onNode('read-only-disk', 'wrong-owner'),
  'would-lock-out': {},
  'router-lockout': {givesWayTo: {node: ['no-router'], group: ['left-by-upgrade']}},
  'login-lockout': onNode('application-fails', 'logins-refused'),
  'unsafe-parameter': {},
  'differs-from-primary': {},
  R15: {},
  R16: {},
  R17: {},
  R33: {},
  R35: {},
  R43: {},
  R44: {},
  R45: {},
  'missing-library': {},
  'left-behind': {},
  'kept-commits': chore,
  unsteady: onNode('R12'),
  'was-cut-off': {},
  R49: {},
  R50: {},
  'no-candidate': {},
  // If clients already reject a certificate, its date adds nothing.
  'expiry-date': onNode('certificate-expires'),
  'state-in-container': {},
  R54: {},
  R60: {},
  R55: chore,
  R19: chore,
  R53: chore,
  'versions-differ': chore,
  'no-election-guard': chore,
  'old-start-script': chore,
  'old-image': chore,
  'support-ends': chore,
  'unsafe-timeouts': chore,
  'stale-timeline': chore,
  'not-in-effect': {},
  'policies-bypassed': chore,
  'loopback-trust': chore,
  'sql-ascii': chore,
  'small-shared-memory': chore,
  'no-checksums': chore,
  'no-outside-copy': chore,
  'damaged-node': {},
  'archive-hole': {},
  'backup-failed-trial': {},
  'no-base-backup': {},
  'no-backup': {},
  'undo-ends': {},
  'watcher-down': {givesWayTo: {host: ['gone-machine', ...late]}},
  'receiver-fails': {},
  'no-alerts': {},

  // These say what follows from a fault, and not what to repair.
  lagging: orNetwork({
    givesWayTo: {
      node: ['unreplayed-wal', 'gone-machine', 'docker-route', 'long-work', 'R28', ...ofLog],
      group: ['commits-wait'],
    },
  }),
  'next-failover-blocks': {givesWayTo: {host: [...late, 'large-packets'], group: deafMonitor}},
  wait: {},
  'no-cause': {},
};
