import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import type {Report} from '../monitor/table.ts';
import {positionOf, standbysOf, synchronousStandbysOf} from './postgres.ts';
import {askForPrimary, type Keeper, start, stop, transitionOf} from './transitions.ts';
import {
  type ClusterModel,
  callMonitor,
  connects,
  isRunning,
  type Node,
  reachesMonitor,
  rowOf,
  type Work,
} from './world.ts';

const stoppedRoles: readonly ReplicationState[] = ['draining', 'demote_timeout', 'demoted'];
const runningRoles: readonly ReplicationState[] = [
  ...(['single', 'primary', 'wait_primary', 'apply_settings', 'prepare_promotion', 'stop_replication'] as const),
  ...(['secondary', 'catchingup', 'report_lsn'] as const),
];

/** The service node-active of pg_autoctl (service_keeper.c). */
export function* runKeeper(world: ClusterModel, node: Node): Work {
  const keeper: Keeper = {world, node};
  let failingSince: number | undefined;
  yield* followAfterStart(keeper);
  for (;;) {
    const state = {...node.stored};
    if (isRunning(node)) failingSince = undefined;
    const report = reportOf(keeper, failingSince);
    yield 0.01;
    const goal = yield* send(keeper, report);
    if (goal === undefined) {
      if (isIsolated(keeper, state)) state.assigned = 'demote_timeout';
    } else {
      Object.assign(state, {assigned: goal, monitorAt: world.now});
    }
    const {role, assigned} = state;
    const skipsRole = stoppedRoles.includes(role) || stoppedRoles.includes(assigned) || role === 'secondary';
    if (role === assigned ? goal !== undefined : !skipsRole) {
      if (!(yield* ensure(keeper, role))) failingSince ??= world.now;
    }
    const transition = role === assigned ? undefined : transitionOf(role, assigned);
    const hasChanged = transition !== undefined && (yield* transition(keeper));
    if (hasChanged) state.role = assigned;
    yield 0.01;
    node.stored = state;
    if (role === 'dropped' && goal === 'dropped') return;
    node.isListening = !hasChanged;
    yield (hasChanged ? 0 : 1) + 0.05 * world.random();
    node.isListening = false;
  }
}

/** After its start, pg_autoctl points a standby to the node that the monitor calls the primary, also in maintenance. */
function* followAfterStart(keeper: Keeper): Work {
  const {world, node} = keeper;
  if (!['secondary', 'catchingup', 'maintenance'].includes(node.stored.role)) return;
  const primary = yield* askForPrimary(keeper);
  if (primary === undefined || primary === node.postgres.configuredUpstream || !connects(world, node, primary)) return;
  Object.assign(node.postgres, {hasStandbySignal: true, configuredUpstream: primary});
  yield* stop(keeper);
  yield* start(keeper);
}

/** A primary hides a PostgreSQL that fails to start, for 20 s. Without a WAL receiver, a standby reports no timeline. */
function reportOf({world, node}: Keeper, failingSince: number | undefined): Report {
  const {id, postgres, stored} = node;
  if (!isRunning(node)) {
    const isHidden = stored.role === 'primary' && failingSince !== undefined && world.now - failingSince < 20;
    return {id, reported: stored.role, running: isHidden, sync: '', timeline: 0, lsn: 0};
  }
  const {lsn, timeline} = positionOf(node);
  const hasTimeline = postgres.state === 'primary' || postgres.streamsFrom !== undefined;
  const sync = synchronousStandbysOf(world, node).length > 0 ? 'quorum' : '';
  return {id, reported: stored.role, running: true, sync, timeline: hasTimeline ? timeline : 0, lsn};
}

function* send({world, node}: Keeper, report: Report): Work<ReplicationState | undefined> {
  const {loses} = node.faults;
  delete node.faults.loses;
  if (!reachesMonitor(world, node) || loses === 'report') {
    yield world.monitor.isUp ? 2 : 0.5;
    return undefined;
  }
  const known = rowOf(world, node) !== undefined;
  const {answer} = known ? yield* callMonitor(world, {report}) : {answer: null};
  yield 0.01;
  return loses === 'reply' ? undefined : (answer?.[0]?.goal as ReplicationState | undefined);
}

/** A standby stays in pg_stat_replication until wal_sender_timeout. */
function isIsolated({world, node}: Keeper, state: Node['stored']): boolean {
  if (state.role !== 'primary') return false;
  const {now, preset, nodes} = world;
  const isListed = ({postgres}: Node) => postgres.upstream === node && now - postgres.streamedAt < preset.walSender;
  if (isRunning(node) && (standbysOf(world, node).length > 0 || nodes.some(isListed))) state.standbyAt = now;
  return state.standbyAt > 0 && now - Math.max(state.monitorAt, state.standbyAt) > preset.partition;
}

function* ensure(keeper: Keeper, role: ReplicationState): Work<boolean> {
  if (stoppedRoles.includes(role) && isRunning(keeper.node)) return yield* stop(keeper);
  return !runningRoles.includes(role) || isRunning(keeper.node) || (yield* start(keeper));
}
