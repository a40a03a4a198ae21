import {duration} from '../../text/duration.ts';
import type {TablePrivilege} from './needed-privileges.ts';

/** The errors of one shape in the last minutes of a server's log. The texts are those of the newest one, without the values of rows. */
export type LoggedError = {
  /** The role and the database are absent unless log_line_prefix has them. */
  role?: string;
  database?: string;
  /** Only a pool logs the address of its client. */
  address?: string;
  severity: 'ERROR' | 'FATAL' | 'PANIC' | 'LOG';
  text: string;
  /** The text without its numbers. Errors of the same shape are counted together. */
  shape: string;
  /** Absent unless log_line_prefix has it, or log_error_verbosity is verbose. pg_autoctl sets neither. */
  sqlState?: string;
  /** A function has raised the error, or has passed it on from another server. It may have chosen the words and the SQLSTATE. */
  isRaised?: true;
  /** The statement that failed names files itself, as pg_ls_dir does. */
  namesFiles?: true;
  detail?: string;
  hint?: string;
  /** The statement that failed, without its values. */
  statement?: string;
  /** What the recent statements of this role need on a table that is denied to them. */
  needs?: readonly TablePrivilege[];
  /** The statement that failed changes rows, or commits. */
  isOfWrite: boolean;
  count: number;
  lastMinute: number;
  /** In how many seconds of the last minute the error came. A pasted script fails within one, and an application fails in many. */
  busySeconds: number;
  firstAgoSeconds: number;
  agoSeconds: number;
};

/** A file that PostgreSQL manages. It names those relative to its data directory. */
const ownFile = '"(?:base|global|pg_(?:tblspc|wal|xact|multixact|subtrans|commit_ts|twophase|replslot|logical))/[^"]*"';

/** PostgreSQL's message about a failed call of the kernel, which ends with the kernel's words. */
const failedCall = (object: string, reasons: string) => new RegExp(`^could not [^":]*${object}[^":]*: (?:${reasons})`);
const anyObject = '(?:"[^"]*")?';

/**
 * The faults of the server itself: the SQLSTATEs with which PostgreSQL reports each, and its message. The first match counts. The SQLSTATE of a failed
 * call follows from the kernel's error (errcode_for_file_access in elog.c).
 */
const serverFaults = [
  [
    'shared-memory',
    /^(?:53[012]00|58...|42501|XX000)$/,
    /^could not (?:resize|open|map) shared memory segment "\/?PostgreSQL/,
  ],
  ['space', /^(?:53100|XX000)$/, failedCall(anyObject, 'No space left on device|Disk quota exceeded|wrote only')],
  ['lock-table', /^53200$/, /^out of shared memory/],
  ['memory', /^53200$/, /^out of memory/],
  ['memory', /^(?:53[02]00|XX000|00000)$/, failedCall(anyObject, 'Cannot allocate memory')],
  ['open-files', /^53000$/, failedCall(anyObject, 'Too many open files')],
  ['processes', /^(?:53000|00000)$/, /^could not fork/],
  [
    'device',
    /^(?:58030|42501|XX000)$/,
    failedCall(ownFile, 'Input/output error|Read-only file system|Structure needs cleaning'),
  ],
  [
    'index',
    /^XX00[012]$/,
    /^index ".*" (?:contains|is not a (?:btree|hash|SP-GiST)|is corrupt)|^[^"]*(?:sibling|re-find|index tuple|high key)[^"]* index "/,
  ],
  [
    'data',
    /^(?:XX00[01]|58P01|58030)$/,
    /^(?:invalid page in block \d|could not read blocks? \d|checksum verification failure during base backup|(?:missing|unexpected) chunk|found (?:xm|multixact)|compressed \w* ?data is corrupt|could not access status of transaction \d)/,
  ],
  ['file', /^(?:58P01|42501|42809|XX000)$/, failedCall(ownFile, '')],
] as const;

export type ServerFault = (typeof serverFaults)[number][0] | 'other';

/** The SQLSTATEs that need no known message: a lack of resources, and damage. 53300 and 53400 are limits that somebody has set. */
const serverStates = /^(?:53[012]00|XX00[12])$/;

/**
 * The fault of the server that an error shows. Undefined for an error that a client may have caused. The SQLSTATE decides, and the words tell the
 * faults of one SQLSTATE apart. In a log without SQLSTATEs, only PostgreSQL's own message counts, from its first word on.
 */
export function serverFaultOf({
  text,
  sqlState,
  severity,
  isRaised,
  namesFiles,
}: Pick<LoggedError, 'text' | 'sqlState' | 'severity' | 'isRaised' | 'namesFiles'>): ServerFault | undefined {
  if (isRaised === true) return undefined;
  const known = serverFaults.find(
    ([, states, words]) => (sqlState === undefined || states.test(sqlState)) && words.test(text),
  )?.[0];
  if (known === 'file' && namesFiles === true) return undefined;
  return known ?? (severity === 'PANIC' || serverStates.test(sqlState ?? '') ? 'other' : undefined);
}

export function isOfServer(error: LoggedError): boolean {
  return serverFaultOf(error) !== undefined;
}

export const failedBaseBackup = 'checksum verification failure during base backup';

/** Whether an error proves that this node's own file is damaged. Other damage, such as a missing TOAST chunk, may have been replicated. */
export function isOfDamagedPage(error: LoggedError): boolean {
  return (
    isOfServer(error) &&
    /^(?:invalid page in block|could not read blocks?|checksum verification failure) /.test(error.text)
  );
}

/** The errors with which the WAL receiver of a standby ends. */
export const ofWalReceiver =
  /^(?:could not (?:connect to the primary|start WAL streaming|receive data from WAL)|terminating walreceiver due to timeout)/;

/** Whether applications provoke such errors on purpose, and handle them: bad input, constraints, conflicts, NOWAIT, RAISE and a cancel. */
export function isExpected({text, sqlState = '', isRaised}: LoggedError): boolean {
  return (
    (isRaised === true && sqlState === '') ||
    /^(?:2[23]|40|P0|55P03)/.test(sqlState) ||
    /violates .*constraint|^(?:invalid input|value too long|could not serialize|deadlock detected|could not obtain lock|canceling (?:statement due to user|autovacuum)|connection to client lost)/.test(
      text,
    )
  );
}

/** An error that comes in this many seconds of a minute, or this often, comes from a program. */
const ofProgram = {seconds: 5, count: 100};

export function isRepeated({busySeconds, count}: LoggedError): boolean {
  return busySeconds >= ofProgram.seconds || count >= ofProgram.count;
}

/** How often an error came in a minute, while it came. Only the end of the log is read, so that may be less than a minute. */
export function perMinute({count, firstAgoSeconds, agoSeconds}: LoggedError): number {
  return (count * 60) / (firstAgoSeconds - agoSeconds + 1);
}

/** How often an error came, in the same words wherever it is shown. Only the end of the log is read, so its count may cover less than a minute. */
export function formatErrorCount({lastMinute, agoSeconds, firstAgoSeconds = 60}: ErrorTimes): string {
  const last = `${duration(agoSeconds)} ago`;
  if (lastMinute <= 1) return last;
  const count = `${lastMinute} times in ${firstAgoSeconds < 59 ? `the last ${duration(firstAgoSeconds + 1)}` : 'a minute'}`;
  return agoSeconds > 10 ? `${count}, the last ${last}` : count;
}

export type ErrorTimes = Pick<LoggedError, 'lastMinute' | 'agoSeconds'> & {firstAgoSeconds?: number};

/** Whether a repeated error still comes: its pause is no longer than three of its usual ones. */
export function isStillOccurring(error: LoggedError): boolean {
  return isRepeated(error) && error.agoSeconds <= Math.max(4, 180 / Math.max(error.lastMinute, perMinute(error)));
}

export function isDeadlock({text, isRaised}: LoggedError): boolean {
  return isRaised !== true && text.startsWith('deadlock detected');
}

/** Whether a standby has ended a statement or a session so that its replay can continue. */
export function isRecoveryConflict(text: string): boolean {
  return text.endsWith(' due to conflict with recovery');
}

/** The bare name of the unique index that an error names as violated. */
export function violatedIndex({text, isRaised}: LoggedError): string | undefined {
  return isRaised ? undefined : /^duplicate key value violates unique constraint "(.+)"/.exec(text)?.[1];
}
