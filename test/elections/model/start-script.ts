import {startScriptValues} from '../../../source/bootstrap/files/start-script.ts';
import {programText} from '../../../source/programs/program-text.ts';
import {runKeeper} from './keeper.ts';
import {runLease} from './lease.ts';
import {shutDown} from './postgres.ts';
import {start, stop} from './transitions.ts';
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

const patienceSeconds = 60;

const statementOf = (name: string) =>
  programText(`start-script/repairs/${name}.sql`, startScriptValues)
    .replace(/;\s*$/, '')
    .replaceAll(":'formation'", "'default'");
const [missedRewind, disregardLag, restorePriority] = ['missed-rewind', 'disregard-lag', 'restore-priority'].map(
  statementOf,
);

/** Starts the container of a node. */
export function startContainer(world: ClusterModel, node: Node): void {
  node.keeper = {work: runContainer(world, node), wakeAt: world.now + 1 + world.random()};
  startLease(world, node);
}

export function startLease(world: ClusterModel, node: Node): void {
  if (world.protections.holdsLease) node.lease = {work: runLease(world, node), wakeAt: world.now + world.random()};
}

export function stopContainer(node: Node): void {
  node.keeper = undefined;
  node.lease = undefined;
  node.isListening = false;
  node.postgres.wanted = 'nothing';
}

function* runContainer(world: ClusterModel, node: Node): Work {
  yield* waitForMonitor(world, node);
  if (node.postgres.wasInRecovery && node.stored.role !== 'stop_replication') node.postgres.hasStandbySignal = true;
  if (yield* hasMissedRewind(world, node)) {
    world.say(`repair missed-rewind: n${node.id} is demoted again`);
    node.stored.role = 'demoted';
  }
  yield* waitForPrimary(world, node);
  yield* runKeeper(world, node);
}

/** Without a monitor, PostgreSQL runs as it was left, unless it could acknowledge commits alone. */
function* waitForMonitor(world: ClusterModel, node: Node): Work {
  const beganAt = world.now;
  while (!reachesMonitor(world, node)) {
    if (world.now - beganAt > patienceSeconds && !isRunning(node) && mayRunAlone(world, node))
      yield* start({world, node});
    yield 1;
  }
  if (node.postgres.wanted === 'running') yield* stop({world, node});
}

function mayRunAlone(world: ClusterModel, node: Node): boolean {
  const {stored, postgres} = node;
  if (stored.role !== stored.assigned) return false;
  if (stored.role === 'secondary') return postgres.hasStandbySignal;
  const others = world.nodes.filter(other => other !== node && connects(world, node, other));
  const follows = ({postgres: other}: Node) =>
    other.state === 'standby' && other.received.timeline <= postgres.received.timeline;
  return stored.role === 'primary' && postgres.syncStandbys.count > 0 && others.length > 0 && others.every(follows);
}

function* waitForPrimary(world: ClusterModel, node: Node): Work {
  const beganAt = world.now;
  for (;;) {
    const others = world.monitor.table.rows.filter(({id}) => id !== node.id);
    const isAway = others.some(
      row =>
        row.goal === 'primary' &&
        row.reported === 'primary' &&
        (row.health !== 1 || !row.running || row.reportAt < beganAt),
    );
    const standbys = others.filter(({quorum, goal}) => quorum && goal !== 'primary' && goal !== 'dropped');
    const isThere = ({id}: {id: number}) =>
      world.nodes.some(other => other.id === id && other.keeper && reachesMonitor(world, other));
    const mayGoOn = world.now - beganAt > patienceSeconds && (standbys.length === 0 || standbys.some(isThere));
    if (reachesMonitor(world, node) && (!isAway || mayGoOn)) return;
    yield 1;
  }
}

function* hasMissedRewind(world: ClusterModel, node: Node): Work<boolean> {
  const isInElection = ['report_lsn', 'join_secondary'].includes(node.stored.role);
  const row = rowOf(world, node);
  if (!isInElection || row?.goal !== 'secondary' || world.now - row.changeAt < 10 || !reachesMonitor(world, node))
    return false;
  const statement = missedRewind?.replaceAll(":'me'", `'n${node.id}'`) ?? '';
  const {answer} = yield* callMonitor(world, {statement, readsHistory: true});
  return Object.values(answer?.[0] ?? {})[0] === true;
}

/** The health checks of the containers, with the repairs that change an election. Their statements are the real ones. */
export function* runRepairs(world: ClusterModel): Work {
  for (;;) {
    yield 10;
    for (const node of world.nodes) {
      if (node.keeper === undefined || !(yield* hasMissedRewind(world, node))) continue;
      stopContainer(node);
      shutDown(world, node);
      startContainer(world, node);
    }
    if (!world.monitor.isUp) continue;
    const {rows} = world.monitor.table;
    const lsns = rows.map(({lsn}) => lsn);
    const hasLag = Math.max(...lsns) - Math.min(...lsns) > 16 * 1024 ** 2;
    const isLost = rows.some(
      row => /^(primary|draining)$/.test(row.reported) && (!row.running || row.reportAt < world.now - 3),
    );
    if (hasLag && isLost) yield* repair(world, 'lagging-standbys', disregardLag, true);
    if (rows.some(({priority}) => priority < 0 || priority > 100))
      yield* repair(world, 'shifted-priority', restorePriority, false);
  }
}

function* repair(world: ClusterModel, code: string, statement = '', readsHistory: boolean): Work {
  const {answer, error} = yield* callMonitor(world, {statement, readsHistory});
  if (error !== null) throw new Error(`repair ${code}: ${error}`);
  if (answer !== null) world.say(`repair ${code} acts`);
}
