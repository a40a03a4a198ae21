import {type Lsn, parseLsn} from './lsn.ts';

/** A timeline, and the position at which the next one has left it. */
export type TimelineEnd = {timeline: number; end: Lsn};

/** The earlier timelines in a history file, the oldest first. */
export function timelinesIn(history: string): readonly TimelineEnd[] {
  return [...history.matchAll(/^(\d+)\t(\S+)/gm)].flatMap(([, timeline, position]) => {
    const end = parseLsn(position);
    return end === undefined ? [] : {timeline: Number(timeline), end};
  });
}

function hex(part: number | bigint): string {
  return part.toString(16).toUpperCase().padStart(8, '0');
}

export function historyFileName(timeline: number): string {
  return `${hex(timeline)}.history`;
}

/** The name of the WAL file that contains an LSN, without the leading timeline. */
export function segmentName(lsn: bigint, segmentBytes: number): string {
  return `${hex(lsn >> 32n)}${hex((lsn & 0xffff_ffffn) / BigInt(segmentBytes))}`;
}

export function walFileName(timeline: number, number: bigint, segmentBytes: number): string {
  return `${hex(timeline)}${segmentName(number * BigInt(segmentBytes), segmentBytes)}`;
}

export function timelineOfFile(file: string): number {
  return Number.parseInt(file.slice(0, 8), 16);
}

export function numberOfFile(file: string, segmentBytes: number): bigint {
  return (BigInt(`0x${file.slice(8, 16)}`) << 32n) / BigInt(segmentBytes) + BigInt(`0x${file.slice(16, 24)}`);
}

/** The file that a recovery reads for a segment. Where a timeline has ended inside a file, the file of the next one has both parts. */
export function fileToReplay(
  number: bigint,
  {timelines, present, segmentBytes}: {timelines: readonly TimelineEnd[]; present: number; segmentBytes: number},
): string {
  const ended = timelines.find(({end}) => end >= (number + 1n) * BigInt(segmentBytes));
  return walFileName(ended?.timeline ?? present, number, segmentBytes);
}
