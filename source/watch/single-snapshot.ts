import {setTimeout as sleep} from 'node:timers/promises';
import {assess} from '../cluster/assess.ts';
import {awaitsObjectInspection} from '../cluster/causes/named-object.ts';
import {current, problemOf} from '../cluster/sample.ts';
import type {Snapshot} from '../cluster/snapshot.ts';
import {withinMs} from '../scheduling/timer.ts';
import type {Collector} from './collector.ts';

/** How long to wait for the node identity of a stopped container. It is read from the container's files, after everything else. */
const identityMs = 5000;
/** Two readings that are this far apart show whether commits get through. */
const apartMs = 1100;
/** With less time than this, the samples for a slowdown would not be complete. */
const measuringMs = 6000;
/** How often a last look checks whether the verdict is known. */
const decisionMs = 200;
/** A node that has timed out gets this much more time, because its machine may only be overloaded. */
const lateMs = 4000;

/**
 * Waits until the snapshot is good enough for a command that reports once. One reading has no rates, and on a busy machine its parts are seconds apart.
 * So a node that looks slow is sampled, and a cluster that does not look healthy is read a second time.
 * Resolves with whether any of `deadlineMs` is left.
 */
export async function takeSingleSnapshot(
  collector: Pick<
    Collector,
    'snapshot' | 'settled' | 'identified' | 'lookAgain' | 'measureLoad' | 'measureRates' | 'tryPorts'
  >,
  deadlineMs: number,
  now: () => number,
  {withRates = false}: {withRates?: boolean} = {},
): Promise<boolean> {
  const giveUpAt = performance.now() + deadlineMs;
  const leftMs = () => Math.max(0, giveUpAt - performance.now());
  const looked = collector.settled(deadlineMs).then(() => collector.identified(Math.min(identityMs, leftMs())));
  const rates = withRates ? collector.measureRates?.(looked) : undefined;
  await looked;
  const ports = collector.tryPorts?.();
  // The rates may show a slowdown. A cluster that is read a second time gets them during that reading.
  if (rates !== undefined && assess(collector.snapshot(), now()).verdict.level === 'healthy')
    await withinMs(rates, leftMs());
  if (leftMs() > measuringMs) await withinMs(collector.measureLoad?.() ?? Promise.resolve(), leftMs() - 2 * apartMs);
  const snapshot = collector.snapshot();
  const {level, isCreated} = assess(snapshot, now()).verdict;
  const isReached = snapshot.hosts.some(({link}) => current(link) !== undefined);
  if (
    (level !== 'healthy' || awaitsObjectInspection(snapshot)) &&
    isCreated !== false &&
    isReached &&
    leftMs() > 2 * apartMs
  )
    await withinMs(collector.lookAgain?.(apartMs) ?? Promise.resolve(), leftMs());
  if (rates !== undefined) await withinMs(rates, leftMs());
  if (ports !== undefined && leftMs() > 2 * apartMs) await withinMs(ports, leftMs() - 2 * apartMs);
  const patientUntil = performance.now() + Math.min(lateMs, leftMs());
  while (hasLateNode(collector.snapshot()) && performance.now() < patientUntil) await sleep(decisionMs);
  const isUndecided = () => hasAged(collector.snapshot(), now());
  if (isUndecided() && leftMs() > apartMs) {
    const hasEnded = withinMs(collector.lookAgain?.(0) ?? Promise.resolve(), leftMs()).then(() => true);
    // Stop at the first answer that decides, because it would age again while the rest is read.
    while (isUndecided()) if (await withinMs(hasEnded, decisionMs)) break;
  }
  // A late node may have reported that a recovery has moved the monitor.
  if (collector.snapshot().monitor === undefined) await collector.settled(leftMs());
  return leftMs() > 0;
}

/** Whether the verdict is unknown although every node has answered. On a busy machine, the first answers are old when the last one arrives. */
function hasAged(snapshot: Snapshot, now: number): boolean {
  const haveAnswered = snapshot.hosts.every(
    ({node, postgres}) => node === undefined || current(postgres) !== undefined,
  );
  return haveAnswered && assess(snapshot, now).verdict.level === 'unknown';
}

/** Whether a node has only timed out, on a host that answers. */
function hasLateNode({hosts}: Snapshot): boolean {
  return hosts.some(({link, postgres}) => current(link) !== undefined && problemOf(postgres)?.kind === 'timeout');
}
