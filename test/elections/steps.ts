import {type ActionName, act} from './actions.ts';
import {storeHealth} from './model/health-check.ts';
import {acceptsWrites, crash, write} from './model/postgres.ts';
import {startContainer, stopContainer} from './model/start-script.ts';
import {type ClusterModel, isRunning, type Node, rowOf, type Work} from './model/world.ts';

/** A node by its number, or by what it is when the step happens. */
export type StepTarget = number | 'primary' | 'winner' | 'last changed';

/** `other` is a node's number, or 0 for the monitor. A fault ends after `seconds`, or with the schedule. */
export type ScheduleStep = {kind: FaultName | ActionName; target: StepTarget; other: number; seconds: number};

/** Begins a fault, says so, and returns its end. */
type Fault = (world: ClusterModel, node: Node, other: number) => (() => void) | undefined;

const nameOf = (id: number) => (id === 0 ? 'the monitor' : `n${id}`);

/** With three or more nodes, the monitor shares the VM of the third. */
function machineOf({nodes}: ClusterModel, {id}: Node): readonly number[] {
  return id === 3 && nodes.length > 2 ? [id, 0] : [id];
}

function cut(world: ClusterModel, what: string, pairs: readonly (readonly [from: number, to: number])[]) {
  const added = pairs.map(([from, to]) => `${from}>${to}`).filter(pair => !world.cuts.has(pair));
  for (const pair of added) world.cuts.add(pair);
  world.say(`no connections ${what}`);
  return () => {
    for (const pair of added) world.cuts.delete(pair);
    world.say(`connections ${what} work again`);
  };
}

function separate(world: ClusterModel, side: readonly number[]) {
  const rest = [0, ...world.nodes.map(({id}) => id)].filter(id => !side.includes(id));
  const pairs = side.flatMap(one => rest.flatMap(other => [[one, other] as const, [other, one] as const]));
  return cut(world, `between ${side.map(nameOf).join(' with ')} and the others`, pairs);
}

function stopMonitor(world: ClusterModel) {
  const {monitor, say} = world;
  if (!monitor.isUp) return undefined;
  monitor.isUp = false;
  say('the monitor stops');
  return () => {
    Object.assign(monitor, {isUp: true, startedAt: world.now});
    say('the monitor starts');
  };
}

function cutPower(world: ClusterModel, node: Node) {
  if (!node.hasPower) return undefined;
  world.say(`n${node.id} loses power`);
  node.hasPower = false;
  stopContainer(node);
  crash(world, node);
  const startMonitor = machineOf(world, node).includes(0) ? stopMonitor(world) : undefined;
  return () => {
    world.say(`n${node.id} boots`);
    node.hasPower = true;
    startMonitor?.();
    if (!isDropped(world, node)) startContainer(world, node);
  };
}

export function isDropped(world: ClusterModel, node: Node): boolean {
  return (rowOf(world, node)?.goal ?? 'dropped') === 'dropped';
}

function during<Name extends keyof Node['faults']>(name: Name, value: Node['faults'][Name], what: string): Fault {
  return (world, {id, faults}) => {
    const before = faults[name];
    if (before === value) return undefined;
    faults[name] = value;
    world.say(`n${id} ${what}`);
    return () => {
      if (faults[name] !== value) return;
      faults[name] = name === 'startSeconds' ? (usualStartSeconds as typeof before) : before;
      world.say(`n${id} no longer ${what}`);
    };
  };
}

export const usualStartSeconds = 0.2;

const faults = {
  'power cut': cutPower,
  'loss for good': (world, node) => {
    const isFirst = world.nodes.every(({isLost}) => !isLost);
    if (isFirst && !machineOf(world, node).includes(0) && cutPower(world, node) !== undefined) {
      world.say(`n${node.id} never comes back`);
      node.isLost = true;
    }
    return undefined;
  },
  'power cut of all': world => {
    const ends = world.nodes.map(node => cutPower(world, node));
    return () => {
      for (const end of ends) end?.();
    };
  },
  'stopped monitor': world => stopMonitor(world),
  crash: (world, node) => {
    if (!isRunning(node)) return undefined;
    world.say(`PostgreSQL of n${node.id} crashes`);
    crash(world, node);
    return undefined;
  },
  'cut from': (world, {id}, other) =>
    id === other ? undefined : cut(world, `from n${id} to ${nameOf(other)}`, [[id, other]]),
  'failing health checks': (world, {id}) => cut(world, `from the monitor to n${id}`, [[0, id]]),
  isolation: (world, node) => separate(world, machineOf(world, node)),
  partition: (world, node, other) => separate(world, [...new Set([node.id, other])]),
  'failed health check': (world, node) => {
    if (!world.monitor.isUp) return undefined;
    world.say(`n${node.id} misses a health check`);
    storeHealth(world, node, 0);
    return undefined;
  },
  'lost report': during('loses', 'report', 'loses its next report'),
  'lost reply': during('loses', 'reply', 'loses the reply to its next report'),
  'late report': during('isPaused', true, 'has a pg_autoctl that stands still'),
  'paused VM': (world, node) => {
    const ends = [during('isFrozen', true, 'stands still')(world, node, 0), separate(world, [node.id])];
    return () => {
      for (const end of ends) end?.();
    };
  },
  'starved lease': during('tickDelay', 3, 'runs its lease up to 3 s late'),
  'dead lease': during('hasDeadLease', true, 'has no lease process'),
  'cut both ways': (world, {id}, other) =>
    id === other
      ? undefined
      : cut(world, `between n${id} and ${nameOf(other)}`, [
          [id, other],
          [other, id],
        ]),
  'slow link': during('isSlow', true, 'receives no new WAL'),
  'held replay': during('holdsReplay', true, 'replays no WAL'),
  'slow start': during('startSeconds', 3, 'needs 3 s to start PostgreSQL'),
  'very slow start': during('startSeconds', 18, 'needs 18 s to start PostgreSQL'),
  import: world => {
    for (const node of world.nodes.filter(acceptsWrites)) {
      world.say(`an import writes 100 MB on n${node.id}`);
      write(node, 'import');
    }
    return undefined;
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof faults;

const isFault = (kind: ScheduleStep['kind']): kind is FaultName => kind in faults;

function nodeOf({nodes, monitor: {table}}: ClusterModel, target: StepTarget): Node | undefined {
  const states =
    target === 'primary'
      ? /^(single|.*primary|apply_settings|draining)$/
      : /^(fast_forward|prepare_promotion|stop_replication)$/;
  const byRole = () =>
    (target === 'last changed' ? undefined : table.rows.find(({goal}) => states.test(goal))) ?? table.events.at(-1);
  const id = typeof target === 'number' ? target : byRole()?.id;
  return nodes.find(node => node.id === id);
}

/** Plays a step. Returns the end of its fault, if it lasts. */
export function* playStep(world: ClusterModel, {kind, target, other}: ScheduleStep): Work<(() => void) | undefined> {
  const node = nodeOf(world, target);
  if (node === undefined) return undefined;
  if (isFault(kind)) return (faults[kind] as Fault)(world, node, other);
  yield* act(world, kind, node.id);
  return undefined;
}
