import type {LogEntry} from '../../logs/log-entry.ts';
import type {LogInput, RunningInput} from '../../logs/log-input.ts';
import {damageText} from '../../logs/sources/container-log.ts';
import type {Problem} from '../../outcome/outcome.ts';
import {dayTime} from '../time-text.ts';

/** The entries that were read from a log, oldest first, and the problem that prevented reading the rest. */
type ReadLog = {entries: readonly LogEntry[]; problem: Problem | undefined};

/** Reads a log up to its current end, or until the deadline. Only the newest `most` entries are kept. */
export function readLog(input: LogInput, deadlineMs: number, most: number): Promise<ReadLog> {
  const {promise, resolve} = Promise.withResolvers<ReadLog>();
  let entries: LogEntry[] = [];
  let last: Problem | undefined;
  let damage: Problem | undefined;
  let running: RunningInput | undefined;
  const finish = (problem: Problem | undefined) => {
    clearTimeout(timer);
    running?.close();
    resolve({entries: entries.slice(-most), problem: problem ?? damage});
  };
  const timer = setTimeout(() => {
    finish(last ?? {kind: 'timeout', message: `not read within ${deadlineMs / 1000} s`});
  }, deadlineMs);
  running = input.start({
    entry(entry) {
      if (entry.component === 'pgaf' && entry.message === damageText) {
        const message = `some lines before ${dayTime(entry.order)} are missing: Docker's log file is damaged`;
        damage = {kind: 'command-failed', message};
      }
      entries.push(entry);
      if (entries.length > 2 * most) entries = entries.slice(-most);
    },
    caughtUp: () => undefined,
    problem(problem) {
      last = problem;
    },
    ended: finish,
  });
  return promise;
}
