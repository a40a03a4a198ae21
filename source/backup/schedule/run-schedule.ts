import type {Problem} from '../../outcome/outcome.ts';
import {duration} from '../../text/duration.ts';
import {isChecked, isInFuture} from '../list-backups.ts';
import type {ScheduledBackup, StoredBackup} from '../stored-backup.ts';

type Topic = 'backup' | 'trial';

/** Returns the next scheduled time after a given time. Both are milliseconds since 1970. */
type NextTime = (after: number) => number;

/** The result of a backup or a test restore. `isChanging` means that a switchover or failover has interrupted it, or keeps it from starting. */
export type ScheduledRunResult<T> = {ok: true; value: T} | {ok: false; problem: Problem; isChanging?: boolean};

export type ScheduleTasks<Backup extends ScheduledBackup = StoredBackup> = {
  nextBackup: NextTime | undefined;
  nextTestRestore: NextTime | undefined;
  /** The stored backups of the cluster, the newest first. */
  list(): Promise<readonly Backup[]>;
  /** Resolves when nobody else takes a backup. */
  free?: ((signal: AbortSignal) => Promise<void>) | undefined;
  take(isExtra: boolean): Promise<ScheduledRunResult<Backup>>;
  /** Whether a person has asked for a backup since the last call. */
  isRequested?: (() => Promise<boolean>) | undefined;
  /** Whether the WAL since the newest backup is about to go. */
  isUndoEnding?(): boolean;
  /** Whether that WAL is gone. */
  lacksUndo?(): boolean;
  /** Since when the cluster has its present files. An older backup is from before a restore or an upgrade. */
  dataSince?(): number | undefined;
  /** Tries a backup, and records the result beside it, whether it has passed or failed. */
  tryOut(backup: Backup): Promise<ScheduledRunResult<unknown>>;
  deleteOld(taken: Backup): Promise<void>;
  /** Receives the present problem of a topic, or undefined if there is none. It is called repeatedly with the same value. */
  alarm(topic: Topic | 'undo', problem: Problem | undefined): void;
  log(line: string): void;
  now(): number;
  /** Resolves early when the signal is aborted. */
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>;
  signal: AbortSignal;
};

const minute = 60_000;
const never = Number.POSITIVE_INFINITY;
/** The pauses after consecutive failures. They grow, because an attempt may copy the whole database before it fails. */
const pausesMs = [minute / 2, 5 * minute, 30 * minute, 120 * minute, 360 * minute];
/** After a failure, the schedule looks this often for a person's request. */
const requestMs = 10_000;
/** A backup that starts later than this counts as missed. */
const lateMs = 15 * minute;
/** A backup or test restore is reported if it runs for longer than this and past the time of the next backup. */
const longMs = 60 * minute;

/**
 * Takes and tries backups until the signal is aborted. Only the stored backups determine what is due. So a time that passed while pgaf did not run is
 * caught up once, a cluster without a backup gets one at once, and manual backups and test restores count too.
 */
export async function runSchedule<Backup extends ScheduledBackup>(work: ScheduleTasks<Backup>): Promise<void> {
  const {signal, nextBackup = () => never} = work;
  const began = work.now();
  const noPause = {failures: 0, until: 0};
  const pauses = {backup: noPause, trial: noPause};
  /** The backup that was just taken or tried. Older ones are deleted only after its test restore, if one is due. */
  let fresh: string | undefined;
  /** A person's request holds until a backup has succeeded. */
  let isRequested = false;

  const attempt = async <T>(
    topic: Topic,
    run: () => Promise<ScheduledRunResult<T>>,
  ): Promise<ScheduledRunResult<T>> => {
    const ended = await reportingDelay(topic, run, work);
    const now = work.now();
    // Pause after a success until the backup folder shows it. Otherwise an unreadable folder would cause one backup after another.
    if (ended.ok) pauses[topic] = {failures: 0, until: nextBackup(now)};
    if (ended.ok || signal.aborted) return ended;
    const failures = pauses[topic].failures + 1;
    const until = Math.min(now + (pausesMs[Math.min(failures, pausesMs.length) - 1] ?? 0), nextBackup(now));
    pauses[topic] = {failures, until};
    const {kind, message: reason, remedy} = ended.problem;
    // The message has the date, so a lasting failure causes one message a day.
    const what = topic === 'backup' ? 'the backup failed' : 'the newest backup could not be tested';
    const message = `${what} on ${minuteOf(now).slice(0, 10)}: ${reason}`;
    work.log(`${message}; the next attempt is in ${duration((until - now) / 1000)}`);
    // Raise no alarm if a switchover has made only one attempt fail.
    if (failures > 1 || ended.isChanging !== true)
      work.alarm(topic, {kind, message, remedy: [remedy ?? [], 'pgaf tries again'].flat().join('; ')});
    return ended;
  };

  const settle = (topic: Topic, problem?: Problem) => {
    pauses[topic] = noPause;
    work.alarm(topic, problem);
  };

  const watchUndo = undoAlarm(work);

  while (!signal.aborted) {
    await work.free?.(signal);
    const stored = await work.list();
    if (signal.aborted) return;
    const now = work.now();
    // A backup with a future date was taken while a clock was wrong. It must not delay the next backup.
    const backups = stored.filter(backup => !isInFuture(backup, now));
    const [newest] = backups;
    const usual = backupDueAt(newest, work.nextBackup);
    const scheduled = usual !== never && isSuperseded(newest, work, now) ? Math.min(usual, now) : usual;
    if (fresh === undefined && (await work.isRequested?.()) === true) {
      isRequested = true;
      pauses.backup = pauses.trial = noPause;
    }
    const isExtra = scheduled > now && (isRequested || needsExtra(newest, work, now));
    const backupDue = isExtra ? now : scheduled;
    const testRestoreDue = testRestoreDueAt(backups, work.nextTestRestore, now);
    if (backupDue > now) settle('backup');
    if (testRestoreDue > now) settle('trial', failedTestRestore(backups));
    const backupAt = Math.max(backupDue, pauses.backup.until);
    const testRestoreAt = Math.max(testRestoreDue, pauses.trial.until);
    if (backupAt <= now && fresh === undefined) {
      // The schedule may be new, so only its times since the start can be missed.
      if (backupDue > began && now - backupDue > lateMs && pauses.backup.failures === 0)
        work.alarm(
          'backup',
          missed(`the backup that was due at ${minuteOf(backupDue)} was missed`, 'pgaf takes it now'),
        );
      const taken = await attempt('backup', () => work.take(isExtra));
      if (taken.ok) fresh = taken.value.name;
      if (taken.ok) isRequested = false;
    } else if (testRestoreAt <= now && newest !== undefined) {
      if ((await attempt('trial', () => work.tryOut(newest))).ok) fresh = newest.name;
    } else if (fresh !== undefined) {
      if (testRestoreDue <= now) work.log('no backup is deleted until the newest one has had a test restore');
      else if (newest?.name === fresh) await work.deleteOld(newest);
      fresh = undefined;
    } else {
      watchUndo(now);
      const hasFailed = pauses.backup.failures + pauses.trial.failures > 0 || failedTestRestore(backups) !== undefined;
      const restMs = hasFailed && work.isRequested !== undefined ? requestMs : minute;
      // Sleep for a minute at most: the backup folder and the clock can change, and timers stop while the machine is suspended.
      await work.sleep(Math.min(backupAt, testRestoreAt, now + restMs) - now, signal);
    }
  }
}

/** Whether the newest backup is of former files, or is a copy of a node's damage. If the next node has that too, the schedule waits for its time. */
function isSuperseded(
  newest: ScheduledBackup | undefined,
  {dataSince}: ScheduleTasks<ScheduledBackup>,
  now: number,
): boolean {
  if (newest === undefined) return false;
  const {trial, description} = newest;
  const isDamaged = trial?.result === 'failed' && trial.isOfSource === true && description.damagedNodes === undefined;
  const since = dataSince?.() ?? 0;
  return isDamaged || (since <= now && Date.parse(description.startedAt) < since);
}

/** The readings follow a new backup with a delay. The all-clear waits for the next extra backup, so that a busy day causes one message. */
const undoDelaysMs = {lost: 5 * minute, back: 2 * longMs};

/** Returns a function that reports it if undo has had no WAL for a while. */
function undoAlarm({lacksUndo, alarm}: ScheduleTasks<ScheduledBackup>): (now: number) => void {
  let state: {isLost: boolean; since: number} | undefined;
  return now => {
    if (lacksUndo === undefined) return;
    const isLost = lacksUndo();
    if (state?.isLost !== isLost) state = {isLost, since: now};
    if (now - state.since < (isLost ? undoDelaysMs.lost : undoDelaysMs.back)) return;
    const message = 'undo has only the tables of the backups: the cluster writes more WAL than its nodes keep';
    const fix =
      'pgaf takes another backup within the hour. If this comes often, raise wal_keep_size, or add `backup.archive`';
    alarm('undo', isLost ? {kind: 'configuration', message, remedy: fix} : undefined);
  };
}

/** A cluster that writes very much gets at most one extra backup an hour. */
function needsExtra(
  newest: ScheduledBackup | undefined,
  {nextBackup, isUndoEnding}: ScheduleTasks<ScheduledBackup>,
  now: number,
): boolean {
  const isOld = newest !== undefined && now - Date.parse(newest.description.endedAt) > longMs;
  return nextBackup !== undefined && isOld && isUndoEnding?.() === true;
}

/** The time at which the next backup is due. A scheduled time that passes during a backup is skipped. */
function backupDueAt(newest: ScheduledBackup | undefined, nextBackup: NextTime | undefined): number {
  if (nextBackup === undefined) return never;
  return newest === undefined ? 0 : nextBackup(Date.parse(newest.description.verifiedAt ?? newest.description.endedAt));
}

/**
 * The time at which the newest backup should be tried. A test restore is due at once if the backup could not be checked, if the last test restore has failed, or if
 * the schedule has never tried a backup. A backup that has failed is not tried again.
 */
function testRestoreDueAt(
  backups: readonly ScheduledBackup[],
  nextTestRestore: NextTime | undefined,
  now: number,
): number {
  const [newest] = backups;
  if (newest === undefined || newest.trial?.result === 'failed') return never;
  const last = backups.find(({trial}) => trial !== undefined)?.trial;
  if (!isChecked(newest) || last?.result === 'failed') return 0;
  if (nextTestRestore === undefined) return never;
  // A test restore with a date in the future must not delay the next one.
  return last === undefined || Date.parse(last.triedAt) > now ? 0 : nextTestRestore(Date.parse(last.triedAt));
}

function failedTestRestore([newest]: readonly ScheduledBackup[]): Problem | undefined {
  if (newest?.trial?.result !== 'failed') return undefined;
  const message = `the backup ${newest.name} has failed its test restore: ${newest.trial.reason}`;
  return {kind: 'command-failed', message, remedy: 'take another one, and test it: `pgaf backup`, `pgaf backup try`'};
}

/** Runs a backup or a test restore, and reports it if it seems to hang. It is not aborted, because a large backup can really take that long. */
async function reportingDelay<T>(
  topic: Topic,
  run: () => Promise<T>,
  work: ScheduleTasks<ScheduledBackup>,
): Promise<T> {
  const began = work.now();
  const over = new AbortController();
  void work.sleep(Math.max(longMs, (work.nextBackup?.(began) ?? never) + lateMs - began), over.signal).then(() => {
    const message = `a backup was missed: the ${topic === 'trial' ? 'test restore' : topic} that began at ${minuteOf(began)} still runs`;
    if (!over.signal.aborted) work.alarm('backup', missed(message, 'if it hangs, restart `pgaf serve`'));
  });
  try {
    return await run();
  } finally {
    over.abort();
  }
}

function missed(message: string, fix: string): Problem {
  return {kind: 'timeout', message, remedy: fix};
}

function minuteOf(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
