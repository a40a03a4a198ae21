import type {Problem} from '../../cluster/problem.ts';
import {duration} from '../../text/duration.ts';
import {isChecked} from '../list-backups.ts';
import type {StoredBackup} from '../stored-backup.ts';

type Topic = 'backup' | 'trial';

/** The first time of a schedule after a moment. Both are milliseconds since 1970. */
type NextTime = (after: number) => number;

/** `isChanging`: a switchover or failover has interrupted the work, or keeps it from starting. */
export type Attempt<T> = {ok: true; value: T} | {ok: false; problem: Problem; isChanging?: boolean};

export type ScheduleWork = {
  nextBackup: NextTime | undefined;
  nextTrial: NextTime | undefined;
  /** The stored backups of the cluster, the newest first. */
  list(): Promise<readonly StoredBackup[]>;
  take(): Promise<Attempt<StoredBackup>>;
  /** Tries a backup, and records the result beside it, whether it has passed or failed. */
  tryOut(backup: StoredBackup): Promise<Attempt<unknown>>;
  deleteOld(taken: StoredBackup): Promise<void>;
  /** Gets what is wrong with a topic, or undefined if nothing is. It gets the same again and again. */
  alarm(topic: Topic, problem: Problem | undefined): void;
  log(line: string): void;
  now(): number;
  /** Resolves early when the signal is aborted. */
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>;
  signal: AbortSignal;
};

const minute = 60_000;
const never = Number.POSITIVE_INFINITY;
/** The pauses after failures in a row. They grow, because an attempt may copy the whole database before it fails. */
const pausesMs = [minute / 2, 5 * minute, 30 * minute, 120 * minute, 360 * minute];
/** A backup that starts later than this counts as missed. */
const lateMs = 15 * minute;
/** Work that runs for longer than this, and past the time of the next backup, is reported. */
const longMs = 60 * minute;

/**
 * Takes and tries backups until the signal is aborted. What is due follows from the stored backups alone. So a time that passed while pgaf did not
 * run is caught up once, a cluster without a backup gets one at once, and the commands of a person count too.
 */
export async function runSchedule(work: ScheduleWork): Promise<void> {
  const {signal, nextBackup = () => never} = work;
  const noPause = {failures: 0, until: 0};
  const pauses = {backup: noPause, trial: noPause};
  /** The backup that was just taken or tried. Older ones are deleted only after its trial, if one is due. */
  let fresh: string | undefined;

  const attempt = async <T>(topic: Topic, run: () => Promise<Attempt<T>>): Promise<Attempt<T>> => {
    const ended = await reportingDelay(topic, run, work);
    const now = work.now();
    // The pause after a success ends when the folder shows that success. A folder that cannot be read must not cause one backup after another.
    if (ended.ok) pauses[topic] = {failures: 0, until: nextBackup(now)};
    if (ended.ok || signal.aborted) return ended;
    const failures = pauses[topic].failures + 1;
    const until = Math.min(now + (pausesMs[Math.min(failures, pausesMs.length) - 1] ?? 0), nextBackup(now));
    pauses[topic] = {failures, until};
    const {kind, message: reason, remedy} = ended.problem;
    // The message has the date, so a lasting failure causes one message a day.
    const what = topic === 'backup' ? 'the backup failed' : 'the newest backup could not be tried';
    const message = `${what} on ${minuteOf(now).slice(0, 10)}: ${reason}`;
    work.log(`${message}; the next attempt is in ${duration((until - now) / 1000)}`);
    // A switchover that costs one attempt is no reason to wake somebody.
    if (failures > 1 || ended.isChanging !== true)
      work.alarm(topic, {kind, message, remedy: [remedy ?? [], 'pgaf tries again'].flat().join('; ')});
    return ended;
  };

  const settle = (topic: Topic, problem?: Problem) => {
    pauses[topic] = noPause;
    work.alarm(topic, problem);
  };

  while (!signal.aborted) {
    const stored = await work.list();
    const now = work.now();
    // A backup from the future was taken while a clock was wrong. It must not put off the next one.
    const backups = stored.filter(({description}) => Date.parse(description.startedAt) <= now);
    const [newest] = backups;
    const backupDue = backupDueAt(newest, work.nextBackup);
    const trialDue = trialDueAt(backups, work.nextTrial);
    if (backupDue > now) settle('backup');
    if (trialDue > now) settle('trial', failedTrial(backups));
    const backupAt = Math.max(backupDue, pauses.backup.until);
    const trialAt = Math.max(trialDue, pauses.trial.until);
    if (backupAt <= now && fresh === undefined) {
      if (newest !== undefined && now - backupDue > lateMs && pauses.backup.failures === 0)
        work.alarm(
          'backup',
          missed(`the backup that was due at ${minuteOf(backupDue)} was missed`, 'pgaf takes it now'),
        );
      const taken = await attempt('backup', work.take);
      if (taken.ok) fresh = taken.value.name;
    } else if (trialAt <= now && newest !== undefined) {
      if ((await attempt('trial', () => work.tryOut(newest))).ok) fresh = newest.name;
    } else if (fresh !== undefined) {
      if (newest?.name === fresh) await work.deleteOld(newest);
      fresh = undefined;
    } else {
      // The folder and the clock can change, and a timer stands still while the machine sleeps.
      await work.sleep(Math.min(backupAt, trialAt, now + minute) - now, signal);
    }
  }
}

/** A time of the schedule that passes during a backup is left out. */
function backupDueAt(newest: StoredBackup | undefined, nextBackup: NextTime | undefined): number {
  if (nextBackup === undefined) return never;
  return newest === undefined ? 0 : nextBackup(Date.parse(newest.description.verifiedAt ?? newest.description.endedAt));
}

/**
 * When the newest backup should be tried. That is at once if it could not be checked, if the last trial has failed, or if the schedule has never
 * tried one. A backup that has failed is not tried again.
 */
function trialDueAt(backups: readonly StoredBackup[], nextTrial: NextTime | undefined): number {
  const [newest] = backups;
  if (newest === undefined || newest.trial?.result === 'failed') return never;
  const last = backups.find(({trial}) => trial !== undefined)?.trial;
  if (!isChecked(newest) || last?.result === 'failed') return 0;
  if (nextTrial === undefined) return never;
  return last === undefined ? 0 : nextTrial(Date.parse(last.triedAt));
}

function failedTrial([newest]: readonly StoredBackup[]): Problem | undefined {
  if (newest?.trial?.result !== 'failed') return undefined;
  const message = `the backup ${newest.name} has failed its trial: ${newest.trial.reason}`;
  return {kind: 'command-failed', message, remedy: 'take another one, and try it: `pgaf backup`, `pgaf backup try`'};
}

/** Runs the work, and reports it if it hangs. It is not ended, because a large backup can rightly take that long. */
async function reportingDelay<T>(topic: Topic, run: () => Promise<T>, work: ScheduleWork): Promise<T> {
  const began = work.now();
  const over = new AbortController();
  void work.sleep(Math.max(longMs, (work.nextBackup?.(began) ?? never) + lateMs - began), over.signal).then(() => {
    const message = `a backup was missed: the ${topic} that began at ${minuteOf(began)} still runs`;
    if (!over.signal.aborted) work.alarm('backup', missed(message, 'if it hangs, restart `pgaf serve`'));
  });
  try {
    return await run();
  } finally {
    over.abort();
  }
}

function missed(message: string, remedy: string): Problem {
  return {kind: 'timeout', message, remedy};
}

function minuteOf(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
