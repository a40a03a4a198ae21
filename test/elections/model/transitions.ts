import type {ReplicationState} from '../../../source/cluster/replication-state.ts';
import {acknowledgeCommits, checkpoint, shutDown, synchronousStandbysOf, write} from './postgres.ts';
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

/** A running pg_autoctl. `target` is the position that a standby must reach before the state `primary`. */
export type Keeper = {world: ClusterModel; node: Node; target?: number | undefined};

type Transition = (keeper: Keeper) => Work<boolean>;

/** The state machine of pg_autoctl 2.0 to 2.2 (fsm.c), as FROM STATES, TO STATE and the work between them. */
const transitions: readonly (readonly [string, ReplicationState, Transition])[] = [
  ['primary apply_settings', 'draining', stop],
  ['primary apply_settings draining', 'demote_timeout', stop],
  ['primary apply_settings draining demote_timeout wait_primary', 'demoted', stop],
  ['primary', 'prepare_maintenance', stop],
  ['primary', 'maintenance', stop],
  ['prepare_maintenance', 'maintenance', becomeIdleStandby],
  ['secondary catchingup', 'wait_maintenance', nothing],
  ['secondary catchingup wait_maintenance', 'maintenance', letGo],
  ['primary wait_primary apply_settings demoted demote_timeout draining', 'single', commitAlone],
  ['secondary catchingup prepare_promotion stop_replication report_lsn', 'single', promote],
  ['primary apply_settings', 'wait_primary', disableSynchronous],
  ['primary wait_primary', 'apply_settings', nothing],
  ['wait_primary apply_settings', 'primary', enableSynchronous],
  ['demote_timeout', 'primary', resume],
  ['demoted maintenance prepare_maintenance', 'catchingup', rewind],
  ['secondary', 'catchingup', follow],
  ['catchingup', 'secondary', hasTimelineOfUpstream],
  ['report_lsn join_secondary', 'secondary', followToSecondary],
  ['secondary catchingup maintenance prepare_maintenance draining demoted', 'report_lsn', detach],
  ['report_lsn', 'join_secondary', stop],
  ['report_lsn', 'fast_forward', fetchWal],
  ['secondary catchingup report_lsn', 'prepare_promotion', nothing],
  ['fast_forward', 'prepare_promotion', removeStandbyFiles],
  ['prepare_promotion', 'stop_replication', promoteReadOnly],
  ['prepare_promotion', 'wait_primary', promote],
  ['stop_replication', 'wait_primary', openForWrites],
];

export function transitionOf(from: ReplicationState, to: ReplicationState): Transition | undefined {
  if (to === 'dropped') return stop;
  return transitions.find(([sources, target]) => target === to && sources.split(' ').includes(from))?.[2];
}

function* nothing(): Work<boolean> {
  yield 0.01;
  return true;
}

export function* stop({world, node}: Keeper): Work<boolean> {
  node.postgres.wanted = 'stopped';
  yield 0.1;
  shutDown(world, node);
  yield 0.1;
  return true;
}

/** pg_autoctl waits 10 s for PostgreSQL. In an election, the start script first waits for the replay. */
export function* start({world, node}: Keeper): Work<boolean> {
  const own = node.postgres;
  own.wanted = 'running';
  const isInElection =
    own.configuredUpstream === undefined || ['report_lsn', 'join_secondary'].includes(node.stored.role);
  if (world.protections.waitsForReplay && own.hasStandbySignal && isInElection) {
    while (!isRunning(node) || (own.replayed !== own.received && own.streamsFrom === undefined)) yield 0.1;
    checkpoint(node);
  }
  const limit = world.now + 10;
  while (!isRunning(node) && world.now < limit) yield 0.1;
  return isRunning(node);
}

function* letGo({node}: Keeper): Work<boolean> {
  node.postgres.wanted = 'nothing';
  return yield* nothing();
}

function* becomeIdleStandby(keeper: Keeper): Work<boolean> {
  yield* stop(keeper);
  Object.assign(keeper.node.postgres, {hasStandbySignal: true, configuredUpstream: undefined});
  return yield* letGo(keeper);
}

function* removeStandbyFiles({node}: Keeper): Work<boolean> {
  Object.assign(node.postgres, {hasStandbySignal: false, configuredUpstream: undefined});
  return yield* nothing();
}

/** It tries the upstream before it stops PostgreSQL, and again before it writes standby.signal. */
function* restartWith(keeper: Keeper, upstream: Node | undefined): Work<boolean> {
  const {world, node} = keeper;
  if (upstream !== undefined && !connects(world, node, upstream)) return false;
  yield* removeStandbyFiles(keeper);
  yield* stop(keeper);
  if (upstream !== undefined && !connects(world, node, upstream)) return false;
  Object.assign(node.postgres, {hasStandbySignal: true, configuredUpstream: upstream});
  return yield* start(keeper);
}

function* detach(keeper: Keeper): Work<boolean> {
  return yield* restartWith(keeper, undefined);
}

function* ask({world, node}: Keeper, statement: string): Work<Record<string, unknown> | undefined> {
  yield 0.01;
  return reachesMonitor(world, node) ? (yield* callMonitor(world, {statement})).answer?.[0] : undefined;
}

export function* askForPrimary(keeper: Keeper): Work<Node | undefined> {
  const row = yield* ask(keeper, "select primary_node_id as id from pgautofailover.get_primary('default', 0)");
  return keeper.world.nodes.find(({id}) => id === row?.id);
}

function* follow(keeper: Keeper): Work<boolean> {
  const primary = yield* askForPrimary(keeper);
  return primary !== undefined && (yield* restartWith(keeper, primary));
}

function* followToSecondary(keeper: Keeper): Work<boolean> {
  return (yield* follow(keeper)) && (yield* hasTimelineOfUpstream(keeper));
}

function* hasTimelineOfUpstream({world, node}: Keeper): Work<boolean> {
  yield 0.3;
  const {upstream, streamsFrom, received} = node.postgres;
  if (upstream === undefined || streamsFrom === undefined || !connects(world, node, upstream)) return false;
  return received.timeline === upstream.postgres.received.timeline;
}

/** pg_rewind does nothing if both have the same timeline. Otherwise it also copies the primary's settings. */
function* rewind(keeper: Keeper): Work<boolean> {
  const {world, node} = keeper;
  const primary = yield* askForPrimary(keeper);
  if (primary === undefined || primary === node || !connects(world, node, primary)) return false;
  yield* stop(keeper);
  yield 1;
  if (!connects(world, node, primary)) return false;
  const {received, syncStandbys, isReadOnly} = primary.postgres;
  if (received.timeline !== node.postgres.received.timeline)
    Object.assign(node.postgres, {received, replayed: received, durable: received, syncStandbys, isReadOnly});
  Object.assign(node.postgres, {hasStandbySignal: true, configuredUpstream: primary});
  return yield* start(keeper);
}

/** pg_autoctl ignores a restart that has failed, and waits for WAL without a source. */
function* fetchWal(keeper: Keeper): Work<boolean> {
  const {world, node} = keeper;
  const row = yield* ask(
    keeper,
    "select node_id as id, node_lsn - '0/0' as lsn from pgautofailover.get_most_advanced_standby()",
  );
  const source = world.nodes.find(({id}) => id === row?.id);
  if (source === undefined) return false;
  yield* restartWith(keeper, source);
  const beganAt = world.now;
  while (isRunning(node) && node.postgres.replayed.lsn < Number(row?.lsn)) {
    if (world.protections.retriesFetch && node.postgres.upstream === undefined && world.now > beganAt + 20)
      return false;
    yield 1;
  }
  checkpoint(node);
  return isRunning(node);
}

function* promoteReadOnly(keeper: Keeper): Work<boolean> {
  if (!isRunning(keeper.node)) return false;
  keeper.node.postgres.isReadOnly = true;
  return yield* promote(keeper);
}

/** A promotion first replays all WAL on the disk. */
function* promote(keeper: Keeper): Work<boolean> {
  const {world, node} = keeper;
  const own = node.postgres;
  if (!isRunning(node) && !(yield* start(keeper))) return false;
  if (own.state === 'standby') {
    own.upstream = undefined;
    node.faults.holdsReplay = false;
    while (own.state === 'standby' && own.replayed !== own.received) yield 0.1;
    if (own.state !== 'standby') return false;
    Object.assign(own, {state: 'primary', hasStandbySignal: false, streamsFrom: undefined});
    write(node, 'promotion');
    world.say(`n${node.id} is promoted to timeline ${own.received.timeline}`);
    yield world.protections.holdsLease ? 0.1 : 1;
  }
  yield* removeStandbyFiles(keeper);
  return yield* commitAlone(keeper);
}

function* commitAlone(keeper: Keeper): Work<boolean> {
  return (isRunning(keeper.node) || (yield* start(keeper))) && (yield* disableSynchronous(keeper));
}

function* disableSynchronous(keeper: Keeper): Work<boolean> {
  yield 0.01;
  return setSynchronous(keeper, '');
}

function* openForWrites({node}: Keeper): Work<boolean> {
  yield 0.01;
  if (isRunning(node)) node.postgres.isReadOnly = false;
  return isRunning(node);
}

function setSynchronous({world, node}: Keeper, names: string): boolean {
  if (!isRunning(node)) return false;
  const [count = 0, ...ids] = names.match(/\d+/g)?.map(Number) ?? [];
  node.postgres.syncStandbys = {count, ids};
  acknowledgeCommits(world, node);
  return true;
}

/** With two nodes and no primary, this function crashes the monitor, and so gives no answer. */
function* applySettings(keeper: Keeper): Work<boolean> {
  const {world, node} = keeper;
  yield 0.01;
  const rows = world.monitor.table.rows.filter(({goal}) => goal !== 'dropped');
  const hasPrimary = rows.some(({goal}) => /^(single|.*primary|apply_settings)$/.test(goal));
  if (!reachesMonitor(world, node) || rowOf(world, node) === undefined || (rows.length === 2 && !hasPrimary))
    return false;
  const statement = "select pgautofailover.synchronous_standby_names('default', 0) as names";
  const row = (yield* callMonitor(world, {statement})).answer?.[0];
  return row !== undefined && setSynchronous(keeper, String(row.names));
}

function* resume(keeper: Keeper): Work<boolean> {
  return (yield* start(keeper)) && (yield* applySettings(keeper));
}

function* enableSynchronous(keeper: Keeper): Work<boolean> {
  const {world, node} = keeper;
  if (!(yield* applySettings(keeper))) return false;
  if (node.postgres.syncStandbys.count === 0) return true;
  if (synchronousStandbysOf(world, node).length === 0) return false;
  const target = keeper.target ?? node.postgres.received.lsn;
  keeper.target = target;
  yield 0.3;
  if (!synchronousStandbysOf(world, node).some(({postgres}) => postgres.received.lsn >= target)) return false;
  keeper.target = undefined;
  return true;
}
