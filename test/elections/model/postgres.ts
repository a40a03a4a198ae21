import {append, contains, type ModelRecord, nextStop} from './wal.ts';
import {type ClusterModel, connects, isRunning, type Node, type Postgres} from './world.ts';

const importSeconds = {receiving: 3, replaying: 6};

export function newPostgres(wal: ModelRecord): Postgres {
  return {
    state: 'standby',
    readyAt: 0,
    wanted: 'running',
    received: wal,
    replayed: wal,
    durable: wal,
    hasStandbySignal: true,
    wasInRecovery: true,
    configuredUpstream: undefined,
    upstream: undefined,
    streamsFrom: undefined,
    hasStreamed: false,
    streamedAt: 0,
    receiving: 0,
    replaying: 0,
    isReadOnly: false,
    syncStandbys: {count: 0, ids: []},
    waitingCommits: [],
  };
}

/** Lets PostgreSQL and its controller work for some seconds: start, stream, replay, and acknowledge commits. */
export function advance(world: ClusterModel, node: Node, seconds: number): void {
  const own = node.postgres;
  if (own.state === 'stopped' && own.wanted === 'running') {
    own.state = 'starting';
    own.readyAt = world.now + node.faults.startSeconds;
  } else if (own.state === 'starting' && world.now >= own.readyAt) {
    open(world, node);
  } else if (own.state === 'standby') {
    receive(world, node, seconds);
    if (!node.faults.holdsReplay) own.replayed = proceed(own, 'replaying', own.replayed, own.received, seconds);
  } else if (own.state === 'primary') {
    acknowledgeCommits(world, node);
  }
}

function open(world: ClusterModel, node: Node): void {
  const own = node.postgres;
  const standbyRoles = ['secondary', 'catchingup', 'report_lsn', 'join_secondary', 'fast_forward', 'prepare_promotion'];
  if (world.protections.keepsStandbySignal && own.wasInRecovery && standbyRoles.includes(node.stored.role))
    own.hasStandbySignal = true;
  own.upstream = own.configuredUpstream;
  own.hasStreamed = false;
  own.state = own.hasStandbySignal ? 'standby' : 'primary';
  if (own.wasInRecovery && !own.hasStandbySignal)
    world.say(`n${node.id} starts as a primary, because standby.signal is missing`);
  own.wasInRecovery = own.hasStandbySignal;
  if (own.hasStandbySignal) own.replayed = own.durable;
  else write(node, 'checkpoint');
}

/** A WAL receiver starts only after the replay of all local WAL, and only from a server whose history has that WAL. */
function receive(world: ClusterModel, node: Node, seconds: number): void {
  const own = node.postgres;
  const {upstream} = own;
  const canStream =
    upstream !== undefined &&
    connects(world, node, upstream) &&
    (own.streamsFrom === upstream || own.replayed === own.received) &&
    (contains(upstream.postgres.received, own.received) || contains(own.received, upstream.postgres.received));
  own.streamsFrom = canStream ? upstream : undefined;
  if (!canStream) return;
  own.hasStreamed = true;
  own.streamedAt = world.now;
  const end = upstream.postgres.received;
  if (!node.faults.isSlow && end.lsn > own.received.lsn)
    own.received = proceed(own, 'receiving', own.received, end, seconds);
}

function proceed(own: Postgres, work: 'receiving' | 'replaying', from: ModelRecord, to: ModelRecord, seconds: number) {
  const stop = nextStop(from, to);
  if (stop === from || !stop.isImport) return stop;
  own[work] += seconds;
  if (own[work] < importSeconds[work]) return from;
  own[work] = 0;
  return stop;
}

export function standbysOf({nodes}: ClusterModel, primary: Node): readonly Node[] {
  return nodes.filter(({postgres}) => postgres.streamsFrom === primary);
}

export function synchronousStandbysOf(world: ClusterModel, primary: Node): readonly Node[] {
  return standbysOf(world, primary).filter(({id}) => primary.postgres.syncStandbys.ids.includes(id));
}

export function acknowledgeCommits(world: ClusterModel, node: Node): void {
  const {waitingCommits, syncStandbys} = node.postgres;
  for (let commit = waitingCommits[0]; commit !== undefined; commit = waitingCommits[0]) {
    const {lsn} = commit;
    const copies = synchronousStandbysOf(world, node).filter(({postgres}) => postgres.received.lsn >= lsn);
    if (copies.length < syncStandbys.count) return;
    waitingCommits.shift();
    world.acknowledge(node, commit);
  }
}

export function acceptsWrites({postgres}: Node): boolean {
  return postgres.state === 'primary' && !postgres.isReadOnly;
}

export function write({postgres: own}: Node, kind: Parameters<typeof append>[1]): void {
  own.received = append(own.received, kind);
  own.replayed = own.received;
  own.durable = own.received;
  own.wasInRecovery = false;
  if (kind === 'commit') own.waitingCommits.push(own.received);
}

export function checkpoint({postgres: own}: Node): void {
  if (own.state === 'standby') own.durable = own.replayed;
}

/** A fast shutdown sends the last WAL to the standbys that keep up, and acknowledges no waiting commit. */
export function shutDown(world: ClusterModel, node: Node): void {
  if (node.postgres.state === 'primary') {
    write(node, 'checkpoint');
    for (const standby of standbysOf(world, node))
      if (!standby.faults.isSlow && connects(world, standby, node)) standby.postgres.received = node.postgres.received;
  }
  checkpoint(node);
  crash(world, node);
}

export function crash({nodes}: ClusterModel, node: Node): void {
  // Any restart ends the query that has held up the replay.
  if (isRunning(node)) node.faults.holdsReplay = false;
  Object.assign(node.postgres, {state: 'stopped', streamsFrom: undefined, waitingCommits: [], replaying: 0});
  for (const {postgres} of nodes) if (postgres.streamsFrom === node) postgres.streamsFrom = undefined;
}

/** What pg_autoctl reads as the position. A standby that has not streamed since its start shows only what it has replayed. */
export function positionOf({postgres: own}: Node): ModelRecord {
  return own.state === 'standby' && !own.hasStreamed ? own.replayed : own.received;
}
