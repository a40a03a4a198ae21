import type {Lsn} from '../cluster/lsn.ts';
import {parseLsn} from '../cluster/lsn.ts';

/** The WAL that has to be replayed to make a base backup consistent. */
export type WalRange = {timeline: number; start: Lsn; end: Lsn};

/** Finds the range in the messages of `pg_basebackup --verbose`. */
export function walRangeIn(messages: string): WalRange | undefined {
  const [, first, timeline] = /write-ahead log start point: (\S+) on timeline (\d+)/.exec(messages) ?? [];
  const [start, end] = [parseLsn(first), parseLsn(/write-ahead log end point: (\S+)/.exec(messages)?.[1])];
  return start === undefined || end === undefined ? undefined : {timeline: Number(timeline), start, end};
}

/** The number of WAL files from the one that contains `from` to the one that contains `to`, both included. */
export function segmentCount(from: bigint, to: bigint, segmentBytes: number): number {
  return Number(to / BigInt(segmentBytes) - from / BigInt(segmentBytes)) + 1;
}
