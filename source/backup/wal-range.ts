import type {Lsn} from '../cluster/lsn.ts';
import {parseLsn} from '../cluster/lsn.ts';

/** What has to be replayed for a base backup to be consistent, as its manifest says. */
export type WalRange = {timeline: number; start: Lsn; end: Lsn};

/** The range in the last bytes of a base backup; undefined: there is none, or the primary changed during the backup, which gives several. */
export function walRangeIn(tail: string): WalRange | undefined {
  const list = /"WAL-Ranges": \[([^\]]*)\]/.exec(tail)?.[1] ?? '';
  const ranges = [...list.matchAll(/"Timeline": (\d+), "Start-LSN": "([^"]+)", "End-LSN": "([^"]+)"/g)];
  const [only, ...others] = ranges;
  const [start, end] = [parseLsn(only?.[2]), parseLsn(only?.[3])];
  if (only === undefined || others.length > 0 || start === undefined || end === undefined) return undefined;
  return {timeline: Number(only[1]), start, end};
}

/** The part of a WAL file's name that follows the timeline, for the segment with a position. */
export function segmentName(lsn: bigint, segmentBytes: number): string {
  const number = lsn / BigInt(segmentBytes);
  const inOneFile = 0x1_0000_0000n / BigInt(segmentBytes);
  const hex = (part: bigint) => part.toString(16).toUpperCase().padStart(8, '0');
  return `${hex(number / inOneFile)}${hex(number % inOneFile)}`;
}

/** The number of WAL files from the one with a position to the one with a later position. */
export function segmentCount(from: bigint, to: bigint, segmentBytes: number): number {
  return Number(to / BigInt(segmentBytes) - from / BigInt(segmentBytes)) + 1;
}
