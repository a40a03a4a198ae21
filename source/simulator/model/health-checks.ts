import {logged} from '../monitor-functions/election.ts';
import {type MonitorRow, nodeText} from '../monitor-functions/tables.ts';
import {routeBetween} from './machines/network.ts';
import type {DataNode, Simulation} from './simulation.ts';

/** The time until a connection to a dead machine in the same network fails with "no route to host". */
const unreachableAfter = 3100;

/** Starts a round of health checks on all nodes at once. The next round starts after the last result and a pause. */
export function beginRound(simulation: Simulation): void {
  const {monitor, engine} = simulation;
  if (!monitor.answers) return;
  const pause = monitor.database.setting('health_check_period');
  const rows = monitor.database.nodes;
  let pending = rows.length;
  const judged = () => {
    pending -= 1;
    if (pending <= 0) monitor.round = engine.after(pause, () => beginRound(simulation));
  };
  if (pending === 0) judged();
  for (const row of rows) check(simulation, row, 1, judged);
}

/** One connection attempt of a health check. Success counts at once; a failure is retried after a pause. */
function check(simulation: Simulation, row: MonitorRow, attempt: number, judged: () => void): void {
  const {monitor} = simulation;
  const {database} = monitor;
  const node = nodeAt(simulation, row);
  const route = node === undefined ? 'lost' : routeBetween(simulation, monitor, node);
  const hangs = node?.postgres.hangs === true;
  if (route === 'open' && node?.postgres.running === true && !hangs) {
    setHealth(simulation, row, 1);
    judged();
    return;
  }
  const timeout = database.setting('health_check_timeout');
  const takes =
    route === 'open' && !hangs ? 0 : route !== 'unreachable' ? timeout : Math.min(timeout, unreachableAfter);
  // The real health check worker also pauses after its last attempt, before it marks the node as unhealthy (health_check_worker.c).
  afterwards(simulation, takes + database.setting('health_check_retry_delay'), () => {
    const known = database.node(row.nodeid) === row;
    if (known && attempt <= database.setting('health_check_max_retries')) {
      check(simulation, row, attempt + 1, judged);
      return;
    }
    setHealth(simulation, row, 0);
    judged();
  });
}

/** The interval of flapping health checks, in milliseconds. Each interval produces several results, which saves timers. */
const flapEvery = 10;

/** Makes the nodes' health checks fail and succeed in turn, at this many results a second. Each result is a transaction. 0 stops it. */
export function flapHealth(simulation: Simulation, verdictsPerSecond: number): void {
  const {monitor, engine} = simulation;
  const {database} = monitor;
  if (monitor.flapping !== undefined) monitor.flapping.next.cancelled = true;
  monitor.flapping = undefined;
  if (verdictsPerSecond <= 0) return;
  let owed = 0;
  let next = 0;
  const flap = () => {
    owed += (verdictsPerSecond * flapEvery) / 1000;
    for (; owed >= 1; owed -= 1) {
      const row = database.nodes[next % database.nodes.length];
      next += 1;
      if (row !== undefined && monitor.answers) setHealth(simulation, row, row.health === 1 ? 0 : 1);
    }
    monitor.flapping = {verdictsPerSecond, next: engine.after(flapEvery, flap)};
  };
  monitor.flapping = {verdictsPerSecond, next: engine.after(flapEvery, flap)};
}

function afterwards(simulation: Simulation, milliseconds: number, run: () => void): void {
  const {monitor, engine} = simulation;
  const {life} = monitor;
  engine.after(milliseconds, () => {
    if (monitor.answers && monitor.life === life) run();
  });
}

function setHealth(simulation: Simulation, row: MonitorRow, health: 0 | 1): void {
  const {database} = simulation.monitor;
  if (database.node(row.nodeid) !== row) return;
  const before = row.health;
  row.health = health;
  row.healthchecktime = database.now();
  if (before === health) return;
  const message = `Node ${nodeText(row)} is marked as ${health === 1 ? 'healthy' : 'unhealthy'} by the monitor`;
  database.record(row, logged(database, message));
  database.commit();
}

function nodeAt(simulation: Simulation, row: MonitorRow): DataNode | undefined {
  return simulation.nodes.find(node => node.port === row.nodeport && node.host.address === row.nodehost);
}
