import type {MonitorReading} from '../../cluster/snapshot.ts';
import {size} from '../../text/size.ts';

/** The progress of a long transfer: bytes done, bytes in total, and the recent rate. */
export type TransferProgress = {
  what: string;
  bytes: number;
  totalBytes: number | undefined;
  bytesPerSecond: number | undefined;
  /** The base backup begins only when the checkpoint on its source is complete. That may take most of checkpoint_timeout. */
  waitsForCheckpoint?: boolean;
};

/**
 * Prints a line for each standby that is being copied from this node: its application name, bytes sent, bytes in all, and the phase (PostgreSQL
 * documentation, Base Backup Progress Reporting). PostgreSQL 13 and later.
 */
export const baseBackupQuery =
  "select application_name, backup_streamed, coalesce(backup_total::text, ''), phase from pg_stat_progress_basebackup join pg_stat_activity using (pid)";

/** Parses the output of `baseBackupQuery`, and names each standby by its node. `before` is the last reading, `secondsSince` its age. */
export function parseBaseBackups(
  output: string,
  reading: MonitorReading | undefined,
  before: readonly TransferProgress[],
  secondsSince: number,
): readonly TransferProgress[] {
  return output.split('\n').flatMap(line => {
    const [, application = '', streamed = '', total = '', phase] =
      /^([^|]*)\|(\d+)\|(\d*)\|(.*)$/.exec(line.trim()) ?? [];
    if (streamed === '') return [];
    const id = Number(/^pgautofailover_standby_(\d+)$/.exec(application)?.[1]);
    const what = reading?.nodes.find(node => node.id === id)?.name ?? application;
    const bytes = Number(streamed);
    const earlier = before.find(each => each.what === what)?.bytes;
    return [
      {
        what,
        bytes,
        totalBytes: total === '' ? undefined : Number(total),
        bytesPerSecond:
          earlier === undefined || earlier > bytes || secondsSince <= 0 ? undefined : (bytes - earlier) / secondsSince,
        ...(phase === 'waiting for checkpoint to finish' && {waitsForCheckpoint: true}),
      },
    ];
  });
}

/** The node from which standbys are taking a base backup now; undefined if no base backup runs. */
export function copiedFrom(reading: MonitorReading | undefined): string | undefined {
  const copying = reading?.nodes.some(
    ({reportedState, assignedState}) =>
      reportedState === 'init' || reportedState === 'wait_standby' || assignedState === 'catchingup',
  );
  if (copying !== true) return undefined;
  return reading?.nodes.find(node =>
    /^(single|wait_primary|join_primary|apply_settings|primary)$/.test(node.reportedState),
  )?.name;
}

/** Formats the progress of a transfer, such as `pg_node2 is copied: 120 MB of 340 MB, 24 MB/s`. */
export function progressWords({what, bytes, totalBytes, bytesPerSecond, waitsForCheckpoint}: TransferProgress): string {
  if (waitsForCheckpoint === true)
    return `the copy of ${what} starts after a checkpoint, which takes at most checkpoint_timeout`;
  const all = totalBytes === undefined ? '' : ` of ${size(Math.max(totalBytes, bytes))}`;
  const rate = bytesPerSecond === undefined ? '' : `, ${size(bytesPerSecond)}/s`;
  return `${what} is copied: ${size(bytes)}${all}${rate}`;
}
