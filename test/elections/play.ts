import {dice} from './dice.ts';
import {runHealthCheck} from './model/health-check.ts';
import {runKeeper} from './model/keeper.ts';
import {runWaker} from './model/lease.ts';
import {acceptsWrites, advance, newPostgres, write} from './model/postgres.ts';
import {runRepairs, startLease} from './model/start-script.ts';
import {contains, firstRecord} from './model/wal.ts';
import {
  type ClusterModel,
  callMonitor,
  type Node,
  type Process,
  type Protections,
  presets,
  type Work,
} from './model/world.ts';
import type {MonitorExtension} from './monitor/calls.ts';
import type {MonitorEvent, Row} from './monitor/table.ts';
import {newOracle, type Oracle, type Violation} from './oracle.ts';
import {dataLossStatements} from './pgaf-view.ts';
import type {Schedule} from './schedule.ts';
import {playStep, usualStartSeconds} from './steps.ts';

export type PlayedSchedule = {
  violations: ReadonlyMap<Violation, string>;
  events: readonly MonitorEvent[];
  /** The steps, the monitor's decisions and the violations, in their order. */
  story(): string;
};

/** After the last fault has ended, writes must return and the standbys must follow within this many seconds. */
const patienceSeconds = 200;

export async function play(
  schedule: Schedule,
  real: MonitorExtension,
  protections: Protections,
): Promise<PlayedSchedule> {
  const lines: {at: number; text: string}[] = [];
  const oracle = newOracle(() => world);
  const world: ClusterModel = {
    ...healthyCluster(schedule, real),
    protections,
    say: text => lines.push({at: world.now, text}),
    acknowledge: oracle.acknowledge,
  };
  for (const node of world.nodes) node.keeper = {work: runKeeper(world, node), wakeAt: world.now + world.random()};
  for (const node of world.nodes) startLease(world, node);
  const works = [runServers(world, oracle), runRepairs(world), ...world.nodes.map(node => runHealthCheck(world, node))];
  if (protections.holdsLease) works.push(runWaker(world));
  const processes = new Set(works.map((work): Process => ({work, wakeAt: world.now})));
  const script: Process = {work: runScript(world, schedule, oracle, processes), wakeAt: world.now + 2};
  processes.add(script);
  await run(world, processes, script);
  judgeStatements(world, oracle);
  const {events} = world.monitor.table;
  return {violations: oracle.violations, events, story: () => storyOf(schedule, lines, events)};
}

const startAt = 1000;

function healthyCluster({seed, preset, priorities}: Schedule, real: MonitorExtension) {
  const wal = firstRecord();
  const nodes = priorities.map((_, index): Node => {
    const role = index === 0 ? 'primary' : 'secondary';
    return {
      id: index + 1,
      hasPower: true,
      isLost: false,
      postgres: newPostgres(wal),
      keeper: undefined,
      lease: undefined,
      isListening: false,
      stored: {role, assigned: role, monitorAt: startAt, standbyAt: 0},
      faults: {
        startSeconds: usualStartSeconds,
        isSlow: false,
        holdsReplay: false,
        isPaused: false,
        isFrozen: false,
        hasDeadLease: false,
        tickDelay: 0.01,
      },
    };
  });
  const [primary, ...standbys] = nodes;
  for (const {postgres} of standbys)
    Object.assign(postgres, {configuredUpstream: primary, upstream: primary, streamsFrom: primary});
  const syncStandbys = {count: 1, ids: standbys.map(({id}) => id)};
  Object.assign(primary?.postgres ?? {}, {
    state: 'primary',
    hasStandbySignal: false,
    wasInRecovery: false,
    syncStandbys,
  });
  const rows = nodes.map(
    ({id, stored: {role}}): Row => ({
      id,
      goal: role,
      reported: role,
      running: true,
      sync: id === 1 ? 'quorum' : 'unknown',
      timeline: 1,
      lsn: wal.lsn,
      health: 1,
      priority: priorities[id - 1] ?? 0,
      quorum: true,
      standing: id === 1 ? 'synchronous' : null,
      reportAt: startAt,
      walAt: startAt,
      checkAt: startAt,
      changeAt: 0,
    }),
  );
  const created = rows.map((row): MonitorEvent => ({...row, at: 1, description: 'New state is reported'}));
  const alone = created.slice(0, 1).map((event): MonitorEvent => ({...event, at: 0, reported: 'wait_primary'}));
  const table = {rows, syncStandbys: nodes.length > 2 ? 1 : 0, events: [...alone, ...created]};
  const monitor = {real, table, isUp: true, startedAt: 0, crashedAt: 0};
  return {now: startAt, preset: presets[preset], nodes, monitor, cuts: new Set<string>(), random: dice(seed).fraction};
}

/** Always runs the process that wakes first, until the script has ended. */
async function run(world: ClusterModel, processes: Set<Process>, script: Process): Promise<void> {
  while (processes.has(script)) {
    let next = script;
    for (const process of processes) if (process.wakeAt < next.wakeAt) next = process;
    for (const {keeper, lease, faults} of world.nodes) {
      if (faults.isFrozen) continue;
      if (keeper && !faults.isPaused && keeper.wakeAt < next.wakeAt) next = keeper;
      if (lease && !faults.hasDeadLease && lease.wakeAt < next.wakeAt) next = lease;
    }
    world.now = Math.max(world.now, next.wakeAt);
    let step = next.work.next();
    for (; step.value instanceof Promise; step = next.work.next()) await step.value;
    next.wakeAt = step.done ? Number.POSITIVE_INFINITY : world.now + step.value;
    if (step.done) processes.delete(next);
  }
}

/** A client tries a commit on every node, twice a second. */
function* runServers(world: ClusterModel, oracle: Oracle): Work {
  for (let turn = 0; ; turn += 1) {
    for (const node of world.nodes) {
      if (node.faults.isFrozen) continue;
      if (turn % 4 === 0 && acceptsWrites(node) && node.postgres.waitingCommits.length < 3) write(node, 'commit');
      advance(world, node, 0.125);
    }
    oracle.observe(world);
    yield 0.125;
  }
}

function* runScript(world: ClusterModel, {steps}: Schedule, oracle: Oracle, processes: Set<Process>): Work {
  const {events} = world.monitor.table;
  let lastEnd = world.now;
  for (const step of steps) {
    const wanted = events.length + step.changes;
    const limit = world.now + 2 * world.preset.unhealthy;
    while (events.length < wanted && world.now < limit) yield 0.04;
    yield step.delay;
    const end = yield* playStep(world, step);
    if (end === undefined) continue;
    processes.add({work: after(step.seconds, end), wakeAt: world.now});
    lastEnd = Math.max(lastEnd, world.now + step.seconds);
  }
  yield Math.max(lastEnd - world.now, 0) + 1;
  yield* judgeEnd(world, oracle);
}

/** While a VM is lost, the monitor itself may wait for a person. But the answer to a refusal of the guard must bring writes back. */
function* judgeEnd(world: ClusterModel, oracle: Oracle): Work {
  const writes = () => world.now - oracle.lastAcknowledgedAt < 1;
  function* settle(seconds: number): Work {
    const limit = world.now + seconds;
    for (let calm = 0; calm < 3 && world.now < limit; calm = writes() && unsettled(world).length === 0 ? calm + 1 : 0)
      yield 1;
  }
  const hasLoss = world.nodes.some(({isLost}) => isLost);
  yield* settle(hasLoss ? 10 * world.preset.unhealthy : patienceSeconds);
  if (hasLoss) {
    if (writes() || !(yield* answerRefusal(world, oracle))) return;
    yield* settle(patienceSeconds);
    if (!writes() && ((yield* answerRefusal(world, oracle)) || (yield* endMaintenance(world))))
      yield* settle(patienceSeconds);
  }
  const states = unsettled(world).map(({id, reported, goal}) => `n${id} stays in ${reported}, with the goal ${goal}`);
  if (!writes()) oracle.report('no writes', states.join('; '));
  else if (states.length > 0 && !hasLoss) oracle.report('left behind', states.join('; '));
}

/** Does what the manual says for the guard's refusal. Returns false if the newest event is no lasting refusal. */
function* answerRefusal(world: ClusterModel, oracle: Oracle): Work<boolean> {
  const {id, description = ''} = world.monitor.table.events.at(-1) ?? {};
  if (description.includes('and the candidate priority 0')) {
    world.say(`a person gives n${id} a priority`);
    yield* callMonitor(world, {
      statement: `select pgautofailover.set_node_candidate_priority('default', 'n${id}', 50)`,
    });
    return true;
  }
  if (!description.includes('may have the only copy')) return false;
  world.say('a person overrules the guard');
  oracle.acceptLoss();
  yield* callMonitor(world, {statement: "select pgaf.overrule('default', 0) is null"});
  return true;
}

/** The monitor itself waits for a node in maintenance, and the finding R06 says to end that. */
function* endMaintenance(world: ClusterModel): Work<boolean> {
  const resting = world.monitor.table.rows.filter(
    ({id, goal}) => goal === 'maintenance' && !world.nodes[id - 1]?.isLost,
  );
  for (const {id} of resting) {
    world.say(`a person ends the maintenance of n${id}`);
    yield* callMonitor(world, {statement: `select pgautofailover.stop_maintenance(${id})`});
  }
  return resting.length > 0;
}

function* after(seconds: number, work: () => void): Work {
  yield seconds;
  work();
}

/** An asynchronous standby that was ahead of the winner needs a reclone. */
function unsettled({monitor, nodes}: ClusterModel): readonly Row[] {
  const primary = nodes.find(acceptsWrites)?.postgres.received;
  const isAhead = ({id, quorum}: Row) =>
    !quorum && primary !== undefined && !contains(primary, nodes[id - 1]?.postgres.received ?? primary);
  const roles = ['single', 'primary', 'wait_primary', 'secondary', 'maintenance'];
  return monitor.table.rows
    .filter(({id, goal}) => goal !== 'dropped' && !nodes[id - 1]?.isLost)
    .filter(row => (row.goal !== row.reported || !roles.includes(row.goal)) && !isAhead(row));
}

function judgeStatements(world: ClusterModel, oracle: Oracle): void {
  const primary = world.nodes.find(acceptsWrites);
  const lost = primary === undefined ? 0 : oracle.lostOn(primary);
  if (lost === 0) return;
  const statements = dataLossStatements(world);
  if (statements.every(({possible}) => possible === false))
    oracle.report(
      'false assurance',
      `${lost} commits are lost, and pgaf says: ${statements.map(({because}) => because).join('; ') || 'nothing'}`,
    );
}

function storyOf(
  {seed, preset, priorities}: Schedule,
  lines: readonly {at: number; text: string}[],
  events: readonly MonitorEvent[],
): string {
  const decisions = events
    .filter(({at}) => at >= startAt)
    .map(({at, id, reported, goal, description, lsn, timeline}) => ({
      at,
      text: `    ${/^(pgaf guard|Node)/.test(description) ? description : `n${id}: ${reported} → ${goal} ${lsn === 0 ? '' : `(timeline ${timeline}, ${lsn - firstRecord().lsn} bytes)`}`}`,
    }));
  const all = [...lines, ...decisions]
    .sort((one, other) => one.at - other.at)
    .map(({at, text}) => `${(at - startAt).toFixed(1).padStart(6)} s  ${text}`);
  const shown = all.length > 100 ? [...all.slice(0, 85), '...', ...all.slice(-10)] : all;
  return [`seed ${seed}: ${preset}, priorities ${priorities.join(', ')}`, ...shown].join('\n');
}
