import {current, type Sample} from '../../sample.ts';
import type {PostgresReading, ReplicationSlot} from '../../servers/postgres-reading.ts';

/** The growth of a slot comes from the readings of the last `windowMs`, one every `stepMs`. They must span at least `shortestMs`. */
const windowMs = 300_000;
const stepMs = 10_000;
const shortestMs = 20_000;

/** Adds to each inactive slot of a sample the WAL that it retained in the last minutes, which shows how fast that WAL grows. */
export function withSlotTrends(
  before: Sample<PostgresReading> | undefined,
  after: Sample<PostgresReading>,
): Sample<PostgresReading> {
  const now = current(after);
  if (now === undefined || now.slots.every(slot => slot.active)) return after;
  const old = current(before)?.slots ?? [];
  const slots = now.slots.map(slot =>
    withTrend(
      slot,
      old.find(each => each.name === slot.name),
      after.at,
    ),
  );
  return {...after, value: {...now, slots}};
}

function withTrend(slot: ReplicationSlot, before: ReplicationSlot | undefined, at: number): ReplicationSlot {
  if (slot.active || slot.retainedBytes === undefined) return slot;
  const recent = (before?.trend ?? []).filter(point => at - point.at <= windowMs && point.at <= at);
  const last = recent.at(-1);
  if (last !== undefined && at - last.at < stepMs) return {...slot, trend: recent};
  // If the retained WAL has shrunk, a consumer has read from the slot, so the history starts again.
  const advanced = last !== undefined && slot.retainedBytes < last.bytes;
  return {...slot, trend: [...(advanced ? [] : recent), {at, bytes: slot.retainedBytes}]};
}

/** The growth of a slot's retained WAL, in bytes per second. Undefined if it does not grow, or if the rate is not known yet. */
export function slotGrowth({trend = []}: ReplicationSlot): number | undefined {
  const [first, last] = [trend[0], trend.at(-1)];
  if (first === undefined || last === undefined || last.at - first.at < shortestMs) return undefined;
  const rate = (last.bytes - first.bytes) / ((last.at - first.at) / 1000);
  return rate > 0 ? rate : undefined;
}
