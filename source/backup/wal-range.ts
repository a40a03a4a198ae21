import type {Lsn} from '../cluster/lsn.ts';
import {parseLsn} from '../cluster/lsn.ts';

/** The WAL that has to be replayed to make a base backup consistent, according to the backup's manifest. */
export type WalRange = {timeline: number; start: Lsn; end: Lsn};

/** Finds the WAL range in the last bytes of a base backup. Undefined if there is none, or if a change of the primary has produced several. */
export function walRangeIn(tail: string): WalRange | undefined {
  const list = /"WAL-Ranges": \[([^\]]*)\]/.exec(tail)?.[1] ?? '';
  const ranges = [...list.matchAll(/"Timeline": (\d+), "Start-LSN": "([^"]+)", "End-LSN": "([^"]+)"/g)];
  const [only, ...others] = ranges;
  const [start, end] = [parseLsn(only?.[2]), parseLsn(only?.[3])];
  if (only === undefined || others.length > 0 || start === undefined || end === undefined) return undefined;
  return {timeline: Number(only[1]), start, end};
}

/** The number of WAL files from the one that contains `from` to the one that contains `to`, both included. */
export function segmentCount(from: bigint, to: bigint, segmentBytes: number): number {
  return Number(to / BigInt(segmentBytes) - from / BigInt(segmentBytes)) + 1;
}
