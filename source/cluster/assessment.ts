import type {Problem} from '../outcome/outcome.ts';
import type {Obstacle} from './application/obstacle.ts';
import type {FindingCode} from './codes/finding-code.ts';
import type {FindingKind} from './codes/finding-kind.ts';
import type {FinishedFix} from './fixes/finished-fix.ts';
import type {Fix} from './fixes/fix.ts';
import type {NodeLoad} from './load/node-load.ts';
import type {Lsn} from './lsn.ts';
import type {ObservedProgress} from './readings/containers/keeper-inspection.ts';
import type {RouterAssessment} from './readings/containers/router-reading.ts';
import type {ScarceResource} from './readings/machine/resource-consumers.ts';
import type {WorkRates} from './readings/postgres/server-readings.ts';
import type {ReplicationState} from './replication-state.ts';

/** The result of `assess`: the verdict, the nodes and the findings of one snapshot. */
export type Assessment = {
  verdict: Verdict;
  nodes: readonly NodeAssessment[];
  /** Absent if the configuration has no monitor. */
  monitor?: MonitorAssessment | undefined;
  /** Absent if the configuration has no router. */
  routers?: readonly RouterAssessment[];
  /** The VMs of which a figure is known now. Absent if there is none. `machineOf` finds the figures of a host. */
  machines?: readonly MachineAssessment[];
  /** The findings, worst first. */
  findings: readonly Finding[];
};

/** How much of a VM is in use, from 0 to 100. A figure is null if it is not known now. */
export type MachineAssessment = {
  host: string;
  cpuPercent: number | null;
  memoryPercent: number | null;
  /** The fullest disk that holds data or WAL of the host's node or monitor. */
  diskPercent: number | null;
};

export const verdictLevels = ['healthy', 'degraded', 'changing', 'blocked', 'down', 'unknown'] as const;
export type Level = (typeof verdictLevels)[number];

export type Verdict = {
  level: Level;
  /** Whether the application can write. true and false are proven, and null means that it is not known. */
  writable: boolean | null;
  /** One line in plain words that describes what is happening, since when, and for how much longer. */
  summary: string;
  /** The parts of the summary, with their punctuation, that a screen leaves out if it shows these facts elsewhere. */
  phrases?: {writable?: string; noWrites?: string; resumes?: string};
  primary: string | null;
  /** Seconds the present condition has lasted, by the monitor's clock; null when not known. */
  sinceSeconds: number | null;
  /** How many more VMs can fail while writes stay possible. null if that is not known. */
  toleratesFailures: number | null;
  /** A VM whose loss stops writes, although the loss of one node does not. */
  fatalMachine?: string;
  /** What the verdict is based on, such as `the monitor` or `the nodes themselves`. */
  source: string;
  /** How pgaf knows that the application can write, such as `412 commits a second`. Absent unless it can. */
  commits?: string;
  /** The change that is under way, such as a switchover. It can be present at any level. */
  change?: ClusterChange;
  /** The time until the monitor's next automatic step. */
  countdown?: Countdown;
  /** How long nobody could write; absent while somebody can, or when not known. */
  noWritesSeconds?: number;
  /** Seconds until writes are expected to resume without help. Absent while writes work, or if the time is not known. */
  resumesInSeconds?: number;
  /** False if the hosts are empty, so that `pgaf bootstrap` can create the cluster. Absent if a cluster exists. */
  isCreated?: boolean;
  /** In a formation of several groups: their number, how many are not healthy, and the worst group, which the other fields describe. */
  groups?: {total: number; unwell: number; worst: number};
};

/** A change that moves nodes from one stable state to the next. */
export type ClusterChange = {
  kind: ChangeKind;
  /** The old primary. */
  from: string | null;
  /** The node that takes over as the primary, or else the node that the change concerns. */
  to: string | null;
  /** Seconds since the change began, by the monitor's clock. */
  sinceSeconds: number | null;
  /** The step that the change is waiting for now. */
  step: string;
  /** The change has taken longer than such a change normally does. */
  overdue: boolean;
};

export type ChangeKind = 'switchover' | 'failover' | 'maintenance' | 'settings' | 'join' | 'drop';

/** A timeout that is currently running on the monitor. */
export type Countdown = {
  kind: 'failover' | 'demote-timeout';
  node: string;
  /** Seconds until the timeout expires, or 0 if it is due. For a failover this is an estimate, because health checks run periodically. */
  secondsLeft: number;
  text: string;
};

export type Severity = 'critical' | 'warning' | 'info';

export type Finding = {
  code: FindingCode;
  severity: Severity;
  node: string | null;
  /** In a formation of several groups: the group that the finding concerns, if it concerns only one. */
  group?: number;
  /** Clients of the application fail or wait because of it. This field and the next two follow from `harmOf`, and no rule sets them. */
  isFelt?: true;
  /** It stops all or some writes of the application, even if a node accepts writes. */
  stops?: 'all' | 'some';
  /** For how long it has stopped all writes, if that is known. */
  stoppedSeconds?: number;
  /** Tells apart the causes of findings with the same code and node. It is compared, and never shown. */
  cause?: string;
  /** The session at the root of the queue for a lock that the finding is about. */
  lockHolder?: number;
  title: string;
  evidence: readonly string[];
} & FinishedFix;

/** A finding as a rule returns it. `assess` turns the fix into text. */
export type RuleFinding = Omit<Finding, keyof FinishedFix | HarmField> & {
  obstacle?: Obstacle;
  remedy: Fix;
  kind?: FindingKind;
  /** The hosts that it concerns. A rule names them only if they are not the host of its node. */
  hosts?: readonly string[];
  /** What has become scarce. The finding then says who takes most of it. */
  resource?: ScarceResource;
  /** What the rule has seen is a fault only if it explains another finding, or may do harm. */
  isGuess?: true;
};

type HarmField = 'isFelt' | 'stops' | 'stoppedSeconds';

/** The finding of a rule, with its harm. */
export type WeighedFinding = RuleFinding & Pick<Finding, HarmField>;

/** The health of a server in at most eleven characters. `doubtful` means that the server may work, but something about it is wrong or hidden. */
export type HealthStatus = {level: 'good' | 'doubtful' | 'bad' | 'unknown'; words: string; isRestarting?: true};

export type MonitorAssessment = {host: string; container: string; condition: HealthStatus};

/** One row of the node table. It combines the monitor's row, the host, the container and what the node itself reports. */
export type NodeAssessment = {
  name: string;
  id: number | null;
  group: number | null;
  /** The primary of its group, which may be the node itself. */
  primary: string | null;
  /** The configured host's name, or null for a node that only the monitor knows. */
  host: string | null;
  address: string | null;
  port: number | null;
  container: string | null;
  /** The container has confirmed that it is this node. Without that confirmation, pgaf must not change anything in the container. */
  identified: boolean;
  reportedState: ReplicationState | null;
  assignedState: ReplicationState | null;
  /** True if the reported and assigned states come from a current reading of the monitor. False if they are old or come from the node. */
  statesCurrent: boolean;
  /** The result of the monitor's last health check. It follows a failure only after some seconds. */
  health: 'good' | 'bad' | 'unknown';
  condition: HealthStatus;
  writable: boolean | null;
  /** A few words about the node's current role: `being replaced, but may still accept writes`, `will be promoted`, `streaming`. */
  remark?: string;
  timeline: number | null;
  lsn: Lsn | null;
  /** Replay lag against the primary. */
  lagBytes: number | null;
  lagSeconds: number | null;
  lagSource: 'node' | 'monitor' | null;
  lag: {sent: number | null; write: number | null; flush: number | null; replay: number | null} | null;
  syncState: string | null;
  candidatePriority: number | null;
  replicationQuorum: boolean | null;
  reportAgeSeconds: number | null;
  /** The connections of clients, and how many they may have. */
  clients: {used: number; allowed: number} | null;
  /** What a primary does in a second. null for a standby, and in a first reading. */
  work: WorkRates | null;
  /** Absent while the node does not answer, and in older recordings. */
  load?: NodeLoad | undefined;
  progress?: NodeProgress;
  damage?: NodeDamage;
  /** The error of its last pg_basebackup, while pg_autoctl tries again. */
  copyError?: string;
  containerState: string | null;
  containerStartedAt: number | null;
  containerRestarts: number | null;
  /** Worst problem between the console and this node: ssh, docker, container, psql. */
  error: Problem | null;
};

/** What proves that the files of a node are damaged. `isVolatile`: the server forgets it at a restart, a rewind or a crash. */
export type NodeDamage = {reason: string; agoSeconds: number; isVolatile?: true};

/** Long work of a node that advances. A figure is absent if its phase does not give it. */
export type NodeProgress = {
  phase: ObservedProgress['phase'] | 'catch-up';
  doneBytes?: number;
  totalBytes?: number;
  bytesPerSecond?: number;
  secondsLeft?: number;
  /** Since it has last advanced. */
  stillSeconds: number;
};
