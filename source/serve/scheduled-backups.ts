import {unlink} from 'node:fs/promises';
import {setTimeout as delay} from 'node:timers/promises';
import {thisWriter} from '../backup/backups-folder.ts';
import {listBackups} from '../backup/list-backups.ts';
import {processRuns} from '../backup/partial-backup.ts';
import {deleteOld} from '../backup/schedule/delete-old.ts';
import {runSchedule, type ScheduledRunResult, type ScheduleTasks} from '../backup/schedule/run-schedule.ts';
import {
  type BackupContext,
  recordTestRestore,
  runBackupTest,
  storeBackup,
  whileConnected,
  withOwnConnections,
} from '../backup/tasks/backup-context.ts';
import {formatTestRestore, outcomeLines} from '../backup/tasks/backup-text.ts';
import {folderOf} from '../backup/tasks/newest-backup.ts';
import {nextBytes} from '../backup/watchers/choose-deletions.ts';
import {assess} from '../cluster/assess.ts';
import {dataSince} from '../cluster/readings/backups/data-since.ts';
import {undoWindow} from '../cluster/readings/backups/undo-window.ts';
import {cronTimes} from '../config/cron.ts';
import {parseRate} from '../config/rate.ts';
import {backupRequestFile} from '../docker/watcher/watcher-volume.ts';
import {bad, errorText, good, type Outcome} from '../outcome/outcome.ts';
import {askNobody} from '../ssh/ask.ts';
import {afterFailover} from './after-failover.ts';
import {archiveStore} from './archive-schedule.ts';
import type {ServedCluster} from './service.ts';
import type {SharedBackups} from './watcher/shared-backups.ts';

/** The longest delay that Node's timers accept. */
const longestDelayMs = 2 ** 31 - 1;

/** The delay rejects only when it is aborted, and the caller checks its signal. */
const sleep: ScheduleTasks['sleep'] = (milliseconds, until) =>
  delay(Math.min(milliseconds, longestDelayMs), undefined, {signal: until}).catch(() => undefined);

/**
 * Takes, tests and deletes the backups of a cluster on its configured schedule. `close` interrupts the work, and resolves when it has ended. On a `watcher`,
 * it only begins no further work.
 */
export function scheduleBackups(
  {configuration: cluster, alarm, log, present, lend}: Omit<ServedCluster, 'correct' | 'outages' | 'report'>,
  watcher?: SharedBackups,
): {close(): Promise<void>} | undefined {
  // Without backups, an archive would keep its WAL for ever.
  const {
    archive,
    schedule = archive && '30 2 * * *',
    try: connectionTests,
    keep,
    timeZone,
    rate: rateText,
  } = cluster.backup ?? {};
  if (schedule === undefined && connectionTests === undefined) return undefined;
  const closing = new AbortController();
  const {signal} = closing;
  const folder = folderOf(cluster);
  const rate = rateText === undefined ? undefined : parseRate(rateText);
  const common = {
    cluster,
    rate: rate?.ok ? rate.value : undefined,
    note: log,
    transferred: () => undefined,
    watcher: watcher?.place,
  };
  async function attempt<T>(run: (work: BackupContext) => Promise<Outcome<T>>): Promise<ScheduledRunResult<T>> {
    await afterFailover(
      () => present()?.assessment.verdict,
      milliseconds => sleep(milliseconds, signal),
    );
    const connected = (until: AbortSignal) => {
      const work = async (collector: BackupContext['collector']): Promise<ScheduledRunResult<T>> => {
        const verdict = () => assess(collector.snapshot(), Date.now()).verdict;
        const {primary} = verdict();
        const ended = await run({...common, collector, signal: until});
        return ended.ok
          ? ended
          : {...ended, isChanging: verdict().level === 'changing' || verdict().primary !== primary};
      };
      // Reading the cluster afresh takes seconds of CPU time. It also waits longer for a slow standby, which matters only in trouble.
      const ended =
        lend(readings => withOwnConnections(cluster, readings, work)) ??
        whileConnected(cluster, {ask: askNobody, signal: until}, work);
      return ended.catch(error => bad('internal', errorText(error)));
    };
    return watcher === undefined || signal.aborted ? connected(signal) : watcher.take(connected);
  }

  const local: Pick<
    ScheduleTasks,
    'list' | 'isUndoEnding' | 'lacksUndo' | 'dataSince' | 'take' | 'tryOut' | 'deleteOld'
  > = {
    list: async () =>
      (await listBackups(folder)).backups.filter(
        ({description}) => description.cluster === cluster.name && description.formation === cluster.formation,
      ),
    isUndoEnding: () => present()?.assessment.findings.some(({code}) => code === 'undo-ends') === true,
    lacksUndo() {
      const snapshot = present()?.snapshot;
      return schedule !== undefined && snapshot !== undefined && undoWindow(snapshot)?.since === null;
    },
    dataSince() {
      const snapshot = present()?.snapshot;
      return snapshot && dataSince(snapshot);
    },
    take: isExtra =>
      attempt(async work => {
        const space = watcher && {
          isShort: watcher.room.isShort,
          make: (bytes: number) => watcher.room.freeDiskSpace(stored => nextBytes(stored, bytes)),
        };
        const stored = await storeBackup(work, folder, isExtra ? 'extra' : 'schedule', space);
        if (!stored.ok) return stored;
        for (const line of outcomeLines(stored.value.backup.description, stored.value.verification)) log(line);
        return good(stored.value.backup);
      }),
    tryOut: backup =>
      attempt(async work => {
        const tried = await runBackupTest(work, backup);
        if (!tried.ok) return tried;
        log(formatTestRestore(tried.value));
        return recordTestRestore(backup, tried.value);
      }),
    async deleteOld({name}) {
      if (keep === undefined) return;
      const machine = {writer: thisWriter(), runs: processRuns, now: Date.now};
      for (const line of await deleteOld(folder, name, keep, machine)) log(line);
    },
  };
  const times: Omit<ScheduleTasks, keyof typeof local> = {
    nextBackup: schedule === undefined ? undefined : cronTimes(schedule, timeZone),
    nextTestRestore: connectionTests === undefined ? undefined : cronTimes(connectionTests, timeZone),
    free: watcher?.free,
    isRequested:
      watcher &&
      (() =>
        unlink(backupRequestFile).then(
          () => true,
          () => false,
        )),
    now: Date.now,
    sleep,
    alarm: (topic, problem) => (signal.aborted ? undefined : alarm(topic, problem)),
    log,
    signal,
  };
  const scheduled =
    archive === undefined
      ? runSchedule({...times, ...local})
      : runSchedule({...times, ...archiveStore(cluster, attempt, times)});
  const running = scheduled.catch(error => {
    const message = `the schedule of backups has stopped: ${errorText(error)}`;
    alarm('backup', {kind: 'internal', message, remedy: 'restart `pgaf serve`'});
  });
  return {
    close() {
      closing.abort();
      return watcher === undefined ? running : Promise.resolve();
    },
  };
}
