import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import {type Call, type CallAnswer, crashed, type MonitorExtension} from '../monitor/calls.ts';
import type {MonitorTables, Row} from '../monitor/table.ts';
import type {ModelRecord} from './wal.ts';

/** A process yields the seconds that it sleeps, or a promise during which the model's clock stands still. */
export type Work<Result = void> = Generator<number | Promise<unknown>, Result>;
export type Process = {work: Work; wakeAt: number};

/** In seconds, as in docs/failover.md. */
export const presets = {
  quick: {unhealthy: 7, demote: 7, checkPeriod: 1, checkTimeout: 1.5, retryDelay: 0.5, walSender: 8, partition: 2},
  standard: {unhealthy: 20, demote: 30, checkPeriod: 5, checkTimeout: 5, retryDelay: 2, walSender: 30, partition: 20},
};

/** What pgaf adds to the nodes. The guard is a property of the monitor's server. */
export type Protections = {
  waitsForReplay: boolean;
  retriesFetch: boolean;
  keepsStandbySignal: boolean;
  holdsLease: boolean;
};

export type Postgres = {
  state: 'stopped' | 'starting' | 'standby' | 'primary';
  readyAt: number;
  /** What pg_autoctl has asked its controller for. A boot forgets it. */
  wanted: 'running' | 'stopped' | 'nothing';
  /** The end of the WAL on disk, the part that is replayed, and the part that a start replays before it accepts connections. */
  received: ModelRecord;
  replayed: ModelRecord;
  durable: ModelRecord;
  hasStandbySignal: boolean;
  /** According to the control file. */
  wasInRecovery: boolean;
  /** The upstream in the files, the one that the running server has read, and the one from which it streams now. */
  configuredUpstream: Node | undefined;
  upstream: Node | undefined;
  streamsFrom: Node | undefined;
  hasStreamed: boolean;
  streamedAt: number;
  /** Seconds that it has spent on the import that it receives, and on the one that it replays. */
  receiving: number;
  replaying: number;
  isReadOnly: boolean;
  syncStandbys: {count: number; ids: readonly number[]};
  waitingCommits: ModelRecord[];
};

export type Node = {
  id: number;
  hasPower: boolean;
  isLost: boolean;
  postgres: Postgres;
  /** The state file of pg_autoctl. */
  stored: {role: ReplicationState; assigned: ReplicationState; monitorAt: number; standbyAt: number};
  keeper: Process | undefined;
  lease: Process | undefined;
  isListening: boolean;
  faults: {
    startSeconds: number;
    isSlow: boolean;
    holdsReplay: boolean;
    isPaused: boolean;
    isFrozen: boolean;
    hasDeadLease: boolean;
    tickDelay: number;
    loses?: 'report' | 'reply';
  };
};

export type ClusterModel = {
  now: number;
  preset: (typeof presets)[keyof typeof presets];
  protections: Protections;
  nodes: readonly Node[];
  monitor: {real: MonitorExtension; table: MonitorTables; isUp: boolean; startedAt: number; crashedAt: number};
  /** `FROM>TO` for each direction in which no connection can be made or kept. The monitor is 0. */
  cuts: Set<string>;
  random(): number;
  say(line: string): void;
  /** Tells the oracle. */
  acknowledge(node: Node, commit: ModelRecord): void;
};

export function isRunning({postgres: {state}}: Node): boolean {
  return state === 'standby' || state === 'primary';
}

export function isCut({cuts}: ClusterModel, from: number, to: number): boolean {
  return cuts.size > 0 && cuts.has(`${from}>${to}`);
}

export function connects(world: ClusterModel, from: Node, to: Node): boolean {
  return isRunning(to) && !isCut(world, from.id, to.id);
}

export function reachesMonitor(world: ClusterModel, node: Node): boolean {
  return world.monitor.isUp && world.now - world.monitor.crashedAt > 0.3 && !isCut(world, node.id, 0);
}

export function rowOf({monitor}: ClusterModel, {id}: Node): Row | undefined {
  return monitor.table.rows.find(row => row.id === id);
}

/** Each event comes with a notification, which wakes the keepers that sleep. */
export function* callMonitor(world: ClusterModel, call: Call): Work<CallAnswer> {
  const {now, preset, monitor} = world;
  const before = monitor.table.events.length;
  const timing = {now, startedAt: monitor.startedAt, unhealthy: preset.unhealthy, demote: preset.demote};
  const answer = yield* monitor.real.call(monitor.table, timing, call);
  if (answer === crashed) {
    if (now - monitor.crashedAt > 10) world.say('the monitor crashes');
    monitor.crashedAt = now;
  }
  if (monitor.table.events.length > before) notify(world);
  return answer;
}

export function notify(world: ClusterModel): void {
  for (const node of world.nodes)
    if (node.keeper !== undefined && node.isListening && reachesMonitor(world, node))
      node.keeper.wakeAt = Math.min(node.keeper.wakeAt, world.now + 0.05 * world.random());
}
