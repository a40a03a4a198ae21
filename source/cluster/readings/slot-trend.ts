import {current, type Sample} from '../sample.ts';
import type {PostgresReading, ReplicationSlot} from '../snapshot.ts';

/** How far back looks are compared, how far apart those that are kept are, and how far apart two must be to say anything. Milliseconds. */
const windowMs = 300_000;
const stepMs = 10_000;
const shortestMs = 20_000;

/** The sample with the readings of the last minutes at each slot that nobody reads: how fast the WAL grows that is kept for it. */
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
  return {value: {...now, slots}, at: after.at, source: after.source};
}

function withTrend(slot: ReplicationSlot, before: ReplicationSlot | undefined, at: number): ReplicationSlot {
  if (slot.active || slot.retainedBytes === undefined) return slot;
  const recent = (before?.trend ?? []).filter(look => at - look.at <= windowMs && look.at <= at);
  const last = recent.at(-1);
  if (last !== undefined && at - last.at < stepMs) return {...slot, trend: recent};
  // Somebody has read from it in the meantime: what was before says nothing.
  const advanced = last !== undefined && slot.retainedBytes < last.bytes;
  return {...slot, trend: [...(advanced ? [] : recent), {at, bytes: slot.retainedBytes}]};
}

/** Bytes a second by which the WAL grows that is kept for it; undefined when that is not known yet, or when it does not. */
export function slotGrowth({trend = []}: ReplicationSlot): number | undefined {
  const [first, last] = [trend[0], trend.at(-1)];
  if (first === undefined || last === undefined || last.at - first.at < shortestMs) return undefined;
  const rate = (last.bytes - first.bytes) / ((last.at - first.at) / 1000);
  return rate > 0 ? rate : undefined;
}
