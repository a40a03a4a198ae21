import type {AssessedSnapshot} from '../../cluster/assess.ts';
import {boundOf, type Outage, type PublishedOutages, secondsOfOutages} from '../../cluster/writes/outage.ts';
import {followWrites, ongoingOutages, type WriteWatch} from '../../cluster/writes/track-outages.ts';
import type {AlertMemory, WriteGapMemory} from './memory.ts';

/** The most records that are kept. The recordings have the older ones. */
const mostRecords = 16;

/** Adds an assessment to the records of outages. `isDown`: the cluster is down on purpose, so the time counts whatever the verdict says. */
export function followGap(
  gap: WriteGapMemory,
  assessed: AssessedSnapshot,
  at: number,
  isDown: boolean,
  isWatcher = false,
): WriteGapMemory {
  const before = gap.watch;
  const followed = followWrites(before, assessed, at, isWatcher);
  const {watch, ended} = isDown ? {watch: heldDown(before, followed.watch, assessed, at), ended: []} : followed;
  const records = [...(gap.records ?? []), ...ended];
  return {
    seconds: gap.seconds + secondsOfOutages(ended, at),
    isMost: gap.isMost || boundOf(ended) === 'most',
    isLeast: gap.isLeast === true || boundOf(ended) === 'least',
    watch,
    records: records.slice(-mostRecords),
    recordedFrom: records.at(-mostRecords - 1)?.until ?? gap.recordedFrom ?? at,
    untold: (gap.untold ?? 0) + ended.length,
  };
}

function heldDown(before: WriteWatch, after: WriteWatch, {snapshot}: AssessedSnapshot, at: number): WriteWatch {
  const oldPrimary = before.proof?.node ?? null;
  const open: WriteWatch['open'] = before.open ?? after.open ?? {from: at, bound: 'about', oldPrimary, why: null};
  const refusedAt = Object.fromEntries(snapshot.hosts.map(({name}) => [name, at]));
  return {countedUntil: before.countedUntil, open: {...open, certainAt: open.certainAt ?? at, refusedAt}};
}

/** The outages that no alert has summed up yet, including the present one. */
export function unreportedOutages(gap: WriteGapMemory): readonly Outage[] {
  const {records = [], untold = 0} = gap;
  return [...(untold === 0 ? [] : records.slice(-untold)), ...ongoingOutages(gap.watch)];
}

export function withOutagesReported(memory: AlertMemory): AlertMemory {
  return {...memory, gap: {...memory.gap, untold: 0}};
}

/** Begins the sum of the next incident. */
export function withoutSum(gap: WriteGapMemory): WriteGapMemory {
  return {...gap, seconds: 0, isMost: false, isLeast: false, untold: 0};
}

/** The seconds without writes since an alert has last said that they work. */
export function secondsOf(gap: WriteGapMemory, at: number): number {
  return secondsOfOutages(unreportedOutages(gap), at);
}

export function publishedOf(gap: WriteGapMemory, at: number): PublishedOutages {
  return {from: gap.recordedFrom ?? at, until: at, records: [...(gap.records ?? []), ...ongoingOutages(gap.watch)]};
}
