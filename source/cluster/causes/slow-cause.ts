import type {NodeLoad, Slowdown, StatementLoad} from '../load/node-load.ts';
import {packetLossThreshold} from '../load/packet-loss.ts';
import {clientName} from '../load/statement-loads.ts';
import type {NamedConsumer} from './top-consumer.ts';

/** Why a node is slow. A `taker` is on the node's machine, and is not its PostgreSQL. */
export type SlowCause =
  /** It holds the lock for which the others wait. */
  | {kind: 'holder'; statement: StatementLoad}
  /** It has changed, and takes what the others lack. It may be a vacuum or a backup. */
  | {kind: 'statement'; statement: StatementLoad}
  /** Its client leaves transactions open between statements. */
  | {kind: 'client'; statement: StatementLoad}
  | {kind: 'processor' | 'disk'; consumer: NamedConsumer | undefined}
  | {kind: 'quota' | 'packet-loss' | 'standby-disk' | 'standby-late'}
  /** Nothing has changed that pgaf can see. `statement` has most of the load. */
  | {kind: 'unknown'; statement: StatementLoad | undefined};

/** Who uses the CPUs and the disk of the node's machine, the largest first. */
export type TopConsumers = Record<'processor' | 'disk', readonly NamedConsumer[]>;

/** This much WAL in a second can hold up commits. */
const muchWalBytes = 250_000;
/** One session is a batch job, which a machine should bear. */
const manySessions = 1.5;
/** A process that uses less of a resource does not starve PostgreSQL. */
const noteworthy = {processor: 0.4, disk: 5_000_000};
/** A CPU that no other process uses does not become this many times slower. */
const slowestMachine = 50;

/** The calls, blocks and WAL of a second that can use up a small machine or its network. */
const heavyWork: readonly (readonly [measure: Measure, least: number])[] = [
  [({now}) => now.perSecond, 200],
  [({now}) => now.perSecond * now.blocks, 50_000],
  [({now}) => now.perSecond * now.walBytes, 1_000_000],
];

/** Finds the cause of a slowdown. A machine or a network is to blame only if no statement has brought it much more work. */
export function slowCause(load: NodeLoad, slowdown: Slowdown, consumers: TopConsumers): SlowCause {
  const flooding = load.statements.find(({key}) => key === slowdown.flood?.key);
  if (flooding !== undefined) return {kind: 'statement', statement: flooding};
  const cause = causeByWaits(load, slowdown, consumers);
  const ofClient =
    'statement' in cause && cause.kind !== 'unknown' ? undefined : grownClient(load.statements, slowdown);
  if (ofClient !== undefined) return {kind: 'statement', statement: ofClient};
  const hasKnownCause =
    'consumer' in cause ? cause.consumer !== undefined : 'statement' in cause && cause.kind !== 'unknown';
  const grown = hasKnownCause ? undefined : grownAmong(load.statements);
  return grown === undefined ? cause : {kind: 'statement', statement: grown};
}

/** The main statement of a client whose new work, over all its statements, is most of the work or of the WAL of the server. */
function grownClient(
  statements: readonly StatementLoad[],
  {walBytes, usualWalBytes = 0, isOfCommit}: Slowdown,
): StatementLoad | undefined {
  const working: Measure = ({waits}) => (waits.cpu ?? 0) + (isOfCommit ? 0 : (waits.disk ?? 0));
  const written: Measure = ({now}) => now.perSecond * now.walBytes;
  const clients = [...Map.groupBy(statements.filter(isChanged), clientName).values()];
  const dominant = (measure: Measure, least: number) =>
    clients.flatMap(own =>
      total(own, measure) >= Math.max(least, total(statements, measure) / 2) ? (largest(own, measure) ?? []) : [],
    );
  const hasMoreWal = walBytes >= Math.max(muchWalBytes, 4 * usualWalBytes);
  return [...(hasMoreWal ? dominant(written, walBytes / 3) : []), ...dominant(working, manySessions)][0];
}

/** The statement that is new or has multiplied, and now does most of some heavy work. */
function grownAmong(statements: readonly StatementLoad[]): StatementLoad | undefined {
  const grown = statements.filter(
    ({change}) => change !== undefined && (change.kind === 'new' || (change.kind !== 'waits' && change.times >= 5)),
  );
  return heavyWork.flatMap(([measure, least]) =>
    grown.filter(each => measure(each) >= Math.max(least, total(statements, measure) / 2)),
  )[0];
}

/** Follows a slowdown from what its sessions wait for to who takes that. The statement with the most load is often only a victim. */
function causeByWaits({statements}: NodeLoad, slowdown: Slowdown, consumers: TopConsumers): SlowCause {
  const {wait, rootWait, isOfCommit} = slowdown;
  const isLossy = slowdown.resentPart >= packetLossThreshold;
  // The few sessions that the samples meet at work say little then, because most of the wait is in the network.
  if (slowdown.isLossy) return {kind: 'packet-loss'};
  const holder = largest(statements, ({blocking}) => blocking);
  const lockWaits = total(statements, ({waits}) => waits.lock ?? 0);
  const isLocked = wait === 'lock' || (wait === 'pool' && lockWaits > total(statements, ({now}) => now.busy) / 2);
  // A holder that waits for its commit or the CPU, as all the others do, is a victim too.
  const isInnocent = (each: StatementLoad) =>
    isOfCommit || (rootWait === 'client' ? isLossy : each.usual !== undefined && rootWait !== 'other');
  if (isLocked && holder !== undefined && !isInnocent(holder)) return {kind: 'holder', statement: holder};
  if (isOfCommit) return commitCause(statements, slowdown, consumers);
  if (rootWait === 'client' && isLossy) return {kind: 'packet-loss'};

  const resource = rootWait === 'cpu' ? 'processor' : rootWait === 'disk' ? 'disk' : undefined;
  const stranger = resource && strangerAmong(consumers[resource], noteworthy[resource]);
  const share = ({waits}: StatementLoad) =>
    resource === undefined ? (waits[rootWait] ?? 0) : (waits.cpu ?? 0) + (waits.disk ?? 0);
  const suspect = largest(statements.filter(isChanged), share);
  const isEnough = suspect !== undefined && share(suspect) >= total(statements, share) / 5;
  // A statement that does more work explains its own slowness, whatever else runs on the machine.
  const explainsItself = suspect?.isSlow === true && suspect.change?.kind === 'more-work';
  if (isEnough && (stranger === undefined || explainsItself))
    return {kind: rootWait === 'client' ? 'client' : 'statement', statement: suspect};
  if (rootWait === 'cpu' && slowdown.throttledPart >= 0.25) return {kind: 'quota'};
  if (resource !== undefined && stranger !== undefined) return {kind: resource, consumer: stranger};

  const most = largest(statements, share);
  if (most !== undefined && rootWait === 'client') return {kind: 'client', statement: most};
  const isAlone = most !== undefined && share(most) >= total(statements, share) * 0.8;
  // If others do their work in the usual time, the machine is not the cause.
  const areOthersWell = statements.some(({usual, now}) => usual !== undefined && usual.ms > 5 && now.ms < 2 * usual.ms);
  // Its blocks are counted only when a call ends, and the counters may not have been read yet.
  const isBeyondMachine =
    resource === 'processor' && most?.usual !== undefined && most.now.ms >= slowestMachine * Math.max(1, most.usual.ms);
  if (isAlone && (resource === undefined || areOthersWell || isBeyondMachine || most.usual === undefined))
    return {kind: 'statement', statement: most};
  return resource === undefined ? {kind: 'unknown', statement: most} : {kind: resource, consumer: undefined};
}

/** Commits wait for the same WAL, so one writer of much WAL holds up all. Without one, the way of the WAL is slow. */
function commitCause(statements: readonly StatementLoad[], slowdown: Slowdown, consumers: TopConsumers): SlowCause {
  const {walBytes, usualWalBytes = 0, rootWait, writeLagSeconds, flushLagSeconds} = slowdown;
  const counted = ({now}: StatementLoad) => now.perSecond * now.walBytes;
  const writers = statements.filter(each => each.writes || each.kind === 'autovacuum' || counted(each) > 0);
  const most = largest(writers, counted);
  // A statement is counted only when it ends.
  const writer =
    most !== undefined && counted(most) > walBytes / 3 ? most : largest(writers.filter(isChanged), ({now}) => now.busy);
  if (walBytes >= Math.max(muchWalBytes, 4 * usualWalBytes) && writer !== undefined)
    return {kind: 'statement', statement: writer};
  if (rootWait === 'disk') {
    const reader = largest(statements.filter(isChanged), ({waits, isSlow}) => (isSlow ? 0 : (waits.disk ?? 0)));
    if (reader !== undefined && reader.now.walBytes === 0 && !reader.writes && (reader.waits.disk ?? 0) >= 0.5)
      return {kind: 'statement', statement: reader};
    return {kind: 'disk', consumer: strangerAmong(consumers.disk, noteworthy.disk)};
  }
  if (slowdown.resentPart >= packetLossThreshold) return {kind: 'packet-loss'};
  return {kind: flushLagSeconds - writeLagSeconds > flushLagSeconds / 5 ? 'standby-disk' : 'standby-late'};
}

function isChanged({change, kind, isOfNewClient}: StatementLoad): boolean {
  return kind !== 'client' || isOfNewClient || (change !== undefined && change.kind !== 'waits');
}

/** The largest consumer, if it is not PostgreSQL and takes much. */
function strangerAmong([first]: readonly NamedConsumer[], least: number): NamedConsumer | undefined {
  return first !== undefined && !first.isNode && first.value >= least ? first : undefined;
}

type Measure = (statement: StatementLoad) => number;

function largest(statements: readonly StatementLoad[], measure: Measure): StatementLoad | undefined {
  return statements.filter(each => measure(each) > 0).sort((one, other) => measure(other) - measure(one))[0];
}

function total(statements: readonly StatementLoad[], measure: Measure): number {
  return statements.reduce((sum, each) => sum + measure(each), 0);
}
