import {canTakeWrites, type ReplicationState} from '../../../cluster/replication-state.ts';
import {nodeActive} from '../../monitor-functions/node-active.ts';
import {roundTrip, routeBetween} from '../machines/network.ts';
import {bestSyncState, startPostgres, stopPostgres} from '../postgres/postgres.ts';
import {settle, streamsOf} from '../postgres/wal.ts';
import {type DataNode, isDiskFull, type KeeperFile, nextPid, type Simulation} from '../simulation.ts';
import {type KeeperEdge, keeperEdge} from './keeper-edges.ts';
import {logThrottled, say, write} from './keeper-log.ts';
import {otherNodesLines, runningLines, servingLines} from './service-lines.ts';
import {beginAction, finishAction} from './transition.ts';

/** The keeper's pause between rounds (PG_AUTOCTL_KEEPER_SLEEP_TIME), in milliseconds. */
const sleepTime = 1000;
/** The extra time of a keeper round while PostgreSQL hangs: the keeper sends two or three queries, and waits 2 s for each. */
const unanswered: readonly [number, number] = [4000, 6000];
/** The number of failed starts of PostgreSQL after which the keeper reports it as not running. */
const startRetries = 3;
/** The range of milliseconds that PostgreSQL takes for its first start in a container. */
const firstStart: readonly [number, number] = [1100, 1900];
const restart: readonly [number, number] = [250, 700];
/** The extra milliseconds that a standby needs to report its LSN when it lost its upstream a few seconds earlier. */
const afterLoss: readonly [number, number] = [1000, 1900];
/** The milliseconds that a node needs to join when it reuses its old data, and only has to start PostgreSQL. */
const withoutBaseBackup: readonly [number, number] = [900, 1900];
const lostBetween: readonly [number, number] = [600, 10_000];

/** Starts the keeper's loop, which reports to the monitor once a second. Calls `ended` when the node has been dropped. */
export function beginLoop(simulation: Simulation, node: DataNode, ended: () => void): void {
  resumeLoop(simulation, node, ended);
  node.keeper.firstRound = true;
  write(simulation, node, runningLines(node.keeper.pid, node.state?.role ?? 'init'));
}

/** Starts the loop of a keeper that is assumed to be running already. Does not start PostgreSQL, and logs nothing. */
export function resumeLoop(simulation: Simulation, node: DataNode, ended: () => void): void {
  const {keeper} = node;
  keeper.running = true;
  keeper.busy = false;
  keeper.firstRound = false;
  keeper.couldContact = true;
  keeper.failedStarts = 0;
  keeper.complaint = '';
  schedule(simulation, node, 10, ended);
}

/** Stops the keeper's loop, because its container has stopped. */
export function endLoop(node: DataNode): void {
  node.keeper.running = false;
  node.keeper.busy = false;
  if (node.keeper.next !== undefined) node.keeper.next.cancelled = true;
  node.keeper.next = undefined;
}

/** Wakes a sleeping keeper after the monitor has announced a change in its group. */
export function wakeKeeper(simulation: Simulation, node: DataNode): void {
  const {keeper} = node;
  if (!keeper.running || keeper.busy || keeper.next === undefined || !keeper.couldContact) return;
  const {engine, monitor} = simulation;
  if (routeBetween(simulation, node, monitor) !== 'open') return;
  const soon = engine.random.between(6, 22) + roundTrip(node.host, monitor.host);
  if (keeper.next.at - engine.now() <= soon) return;
  const {run} = keeper.next;
  keeper.next.cancelled = true;
  keeper.next = engine.after(soon, run);
}

function schedule(simulation: Simulation, node: DataNode, milliseconds: number, ended: () => void): void {
  const {life} = node.container;
  node.keeper.next = simulation.engine.after(milliseconds, () => {
    node.keeper.next = undefined;
    if (node.container.life === life && node.keeper.running) round(simulation, node, ended);
  });
}

function later(simulation: Simulation, node: DataNode, milliseconds: number, then: () => void): void {
  const {life} = node.container;
  node.keeper.busy = true;
  simulation.engine.after(milliseconds, () => {
    if (node.container.life !== life || !node.keeper.running) return;
    node.keeper.busy = false;
    then();
  });
}

/** One round of keeper_node_active_loop (service_keeper.c). */
function round(simulation: Simulation, node: DataNode, ended: () => void): void {
  const {keeper, state, host} = node;
  if (state === undefined) return;
  settle(simulation, node.group);
  const now = simulation.engine.now();
  const route = routeBetween(simulation, node, simulation.monitor);
  const reached = route === 'open' && simulation.monitor.answers;
  const own = reached && report(simulation, node, state);
  if (reached && state.role === 'dropped' && simulation.monitor.database.node(state.nodeId) === undefined) {
    ended();
    return;
  }
  if (!reached) withoutMonitor(simulation, node, state, now);
  const first = keeper.firstRound;
  keeper.firstRound = false;
  if (state.assigned !== state.role) {
    say(simulation, node, 'INFO', `${reached ? 'Monitor assigned' : 'Reaching'} new state "${state.assigned}"`);
    reach(simulation, node, state, own, ended);
    return;
  }
  // A keeper's round takes longer while its PostgreSQL hangs or the monitor does not answer.
  const questions = node.postgres.hangs ? simulation.engine.random.between(...unanswered) : 0;
  const sleep = sleepTime + questions + (route === 'open' ? roundTrip(host, simulation.monitor.host) : 1500);
  const next = (noticed = false) =>
    schedule(simulation, node, noticed ? 10 : sleep + simulation.engine.random.between(5, 40), ended);
  if (!reached || !ensureState(simulation, node, state, first, next)) next();
}

/** Reports the node's state to the monitor. Returns true when this report made the monitor assign another state. */
function report(simulation: Simulation, node: DataNode, state: KeeperFile): boolean {
  const {keeper, postgres} = node;
  const {database} = simulation.monitor;
  const before = database.node(state.nodeId)?.goalstate;
  const answer = nodeActive(database, {
    nodeId: state.nodeId,
    state: state.role,
    postgresRunning: saysRunning(node, state.role),
    timeline: postgres.branch.timeline,
    lsn: postgres.running && !postgres.hangs ? Math.floor(postgres.lsn) : 0,
    syncState: bestSyncState(node),
  });
  if (!answer.ok) {
    logThrottled(simulation, node, 'ERROR', `Monitor ERROR:  ${answer.error.message}`);
    keeper.couldContact = false;
    return false;
  }
  if (keeper.firstRound) {
    const others = database.group(node.formation, node.group.number).filter(row => row.nodeid !== state.nodeId);
    write(simulation, node, otherNodesLines(keeper.pid, others));
  }
  if (!keeper.couldContact) say(simulation, node, 'INFO', 'Successfully got the goal state from the monitor');
  keeper.couldContact = true;
  keeper.complaint = '';
  state.lastMonitorContact = simulation.engine.now();
  state.assigned = answer.assigned;
  return before !== answer.assigned;
}

/** Whether the keeper reports PostgreSQL as running. After its first round, a primary's keeper does so even while it tries to restart PostgreSQL. */
function saysRunning({keeper, postgres}: DataNode, role: ReplicationState): boolean {
  if (postgres.running) return true;
  return canTakeWrites(role) && !keeper.firstRound && keeper.failedStarts < startRetries;
}

/**
 * Without the monitor, a primary stops PostgreSQL when it has had no standby for too long. The keeper notes standby contact only while the monitor is
 * away. So a primary that lost its standbys before it first loses the monitor keeps running (in_network_partition in service_keeper.c).
 */
function withoutMonitor(simulation: Simulation, node: DataNode, state: KeeperFile, now: number): void {
  const {keeper, postgres} = node;
  if (keeper.couldContact) {
    const {host, port} = simulation.monitor;
    const uri = `postgres://autoctl_node@${host.address}:${port}/pg_auto_failover`;
    say(simulation, node, 'ERROR', `Failed to connect to monitor database at "${uri}", see above for details`);
    say(simulation, node, 'ERROR', 'Failed to get the goal state from the monitor');
  }
  keeper.couldContact = false;
  if (state.role !== 'primary' || !postgres.running) return;
  if (streamsOf(node).length > 0) {
    state.lastSecondaryContact = now;
    const still = "We lost the monitor, but still have a standby: we're not in a network partition, continuing.";
    logThrottled(simulation, node, 'WARN', still);
    return;
  }
  const [monitorAway, standbysAway] = [now - state.lastMonitorContact, now - state.lastSecondaryContact];
  const partitionTimeout = simulation.nodeTimeouts.network_partition_timeout * 1000;
  if (state.lastSecondaryContact === 0 || Math.min(monitorAway, standbysAway) <= partitionTimeout) {
    logThrottled(simulation, node, 'WARN', 'Checking for network partitions...');
    return;
  }
  const seconds = Math.floor(monitorAway / 1000);
  const split = `Failed to contact the monitor or standby in ${seconds} seconds, at ${partitionTimeout / 1000} seconds we shut down PostgreSQL to prevent split brain issues`;
  say(simulation, node, 'INFO', split);
  say(simulation, node, 'INFO', 'Network in not healthy, switching to state demote_timeout');
  state.assigned = 'demote_timeout';
}

function reach(simulation: Simulation, node: DataNode, state: KeeperFile, own: boolean, ended: () => void): void {
  const {engine} = simulation;
  const target = state.assigned;
  const edge = keeperEdge(state.role, target);
  if (edge === undefined) {
    const message = `pg_autoctl does not know how to reach state "${target}" from "${state.role}"`;
    say(simulation, node, 'FATAL', message);
    schedule(simulation, node, sleepTime, ended);
    return;
  }
  say(simulation, node, 'INFO', `FSM transition from "${state.role}" to "${target}": ${edge.comment}`);
  const ensured = ensureBefore(simulation, node, state);
  const usual = durationOf(simulation, node, state, edge, own);
  const duration = usual + beginAction(simulation, node, edge.action) + ensured;
  later(simulation, node, duration, () => {
    // The keeper reads its state file again in every round, so a role that it cannot store is never reported.
    const problem =
      finishAction(simulation, node, edge.action) ??
      (isDiskFull(simulation, node.host) ? 'Failed to write the state file: No space left on device' : undefined);
    if (problem === undefined) {
      say(simulation, node, 'INFO', `Transition complete: current state is now "${target}"`);
      state.role = target;
      schedule(simulation, node, engine.random.between(3, 12), ended);
      return;
    }
    say(simulation, node, problem.startsWith('FATAL') ? 'ERROR' : 'WARN', problem);
    say(simulation, node, 'ERROR', `Failed to transition from state "${state.role}" to state "${target}", see above.`);
    say(simulation, node, 'ERROR', `Failed to transition to state "${target}", retrying... `);
    schedule(simulation, node, sleepTime, ended);
  });
}

function durationOf(
  {engine}: Simulation,
  {keeper, postgres}: DataNode,
  state: KeeperFile,
  edge: KeeperEdge,
  own: boolean,
): number {
  if (edge.action === 'initStandby' && postgres.hasData) return engine.random.between(...withoutBaseBackup);
  const duration = engine.random.between(edge.shortest, edge.longest);
  const lost = postgres.standby && postgres.running && postgres.stream === undefined;
  const lostFor = engine.now() - postgres.lostStreamAt;
  if (edge.action === 'reportLsn' && lost && lostFor > lostBetween[0] && lostFor < lostBetween[1]) {
    return duration + engine.random.between(...afterLoss);
  }
  // A candidate whose own report completed the election needs one more round of its keeper's loop.
  const round = own && state.role === 'report_lsn' && state.assigned === 'prepare_promotion';
  return duration + (round && !keeper.firstRound ? sleepTime : 0);
}

const running: readonly ReplicationState[] = [
  'single',
  'primary',
  'wait_primary',
  'apply_settings',
  'prepare_promotion',
  'stop_replication',
  'secondary',
  'report_lsn',
  'catchingup',
];
const stopped: readonly ReplicationState[] = ['draining', 'demote_timeout', 'demoted'];

/** Starts or stops PostgreSQL as the state requires (keeper_ensure_current_state). Returns true if that takes time, and then calls `then`. */
function ensureState(
  simulation: Simulation,
  node: DataNode,
  state: KeeperFile,
  first: boolean,
  then: (noticed: boolean) => void,
): boolean {
  const {postgres, keeper} = node;
  if (stopped.includes(state.role) && postgres.running) {
    say(simulation, node, 'WARN', `PostgreSQL is running while in state "${state.role}", stopping PostgreSQL.`);
    stopPostgres(simulation, node);
    return false;
  }
  if (!running.includes(state.role) || postgres.running) return false;
  later(simulation, node, simulation.engine.random.between(...(first ? firstStart : restart)), () => {
    const problem = startPostgres(simulation, node);
    if (problem === undefined) {
      keeper.failedStarts = 0;
      const pid = nextPid(simulation);
      write(simulation, node, servingLines(node.port, pid));
      say(simulation, node, 'WARN', `PostgreSQL was not running, restarted with pid ${pid}`);
    } else {
      keeper.failedStarts += 1;
      logThrottled(simulation, node, 'ERROR', problem);
      logThrottled(simulation, node, 'ERROR', 'Failed to restart PostgreSQL, see PostgreSQL logs for instance');
    }
    // If the monitor has assigned another state in the meantime, the keeper continues without sleeping.
    then(simulation.monitor.database.node(state.nodeId)?.goalstate !== state.assigned);
  });
  return true;
}

/** Starts PostgreSQL before a transition if needed (keeper_should_ensure_current_state_before_transition). Returns the extra milliseconds. */
function ensureBefore(simulation: Simulation, node: DataNode, state: KeeperFile): number {
  const {postgres} = node;
  const exempt = stopped.includes(state.assigned) || stopped.includes(state.role) || state.role === 'secondary';
  if (exempt || postgres.running || !running.includes(state.role)) return 0;
  startPostgres(simulation, node);
  return simulation.engine.random.between(250, 700);
}
