import {problemOf} from '../../cluster/sample.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection} from '../../ssh/host-connection.ts';
import {LineDecoder} from '../encoding/line-decoder.ts';
import {type LogInput, remark} from '../log-input.ts';
import {EntryReader} from '../parsing/entry-reader.ts';
import {cleanLine, withoutEnd} from '../parsing/line-wrapping.ts';
import {OwnEntryFilter} from '../parsing/own-entries.ts';
import {followContainerLog} from './container-log.ts';
import {readPostgresFiles} from './postgres-files.ts';

type ContainerInputOptions = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  follow: boolean;
  /** How many of the newest lines to read; undefined reads all lines from the time `since` on. */
  tail: number | undefined;
  /** The time of the oldest wanted entry, by the local clock. */
  since?: number | undefined;
  /** For a stopped container, read only the end of PostgreSQL's newest log file, which is quick. */
  onlyLastWords?: boolean;
  /** The encoding of PostgreSQL's log, if it is not UTF-8. Docker's own log is always UTF-8. */
  encoding?: string | undefined;
  clock: AdapterClock;
};

const longestLine = 1024 * 1024;
/** An entry that is this much older than the newest one is stale. No clock is set back that far. */
const staleMs = 12 * 3_600_000;

/** Reads `docker logs` of a container, which has the output of pg_autoctl and of the scripts that run before it. */
export function dockerLogInput(options: ContainerInputOptions): LogInput {
  const {host, container, follow, tail, clock} = options;
  return {
    name: container,
    host: host.name,
    hasPast: true,
    start(listener) {
      const reader = () => new EntryReader({now: clock.now, isCut: true}, entry => listener.entry(entry));
      const readers = {stdout: reader(), stderr: reader()};
      const settle = () => {
        readers.stdout.settle();
        readers.stderr.settle();
      };
      const log = followContainerLog(
        {
          ...options,
          follow,
          longestLine,
          tail: tail ?? 'all',
          clean: (text, isPlain) => (isPlain ? withoutEnd(text) : cleanLine(text)),
        },
        {
          lines(lines) {
            for (const {stream, text, at} of lines) {
              if (stream === 'gap') {
                settle();
                listener.entry(remark(at, text));
              } else readers[stream].stamped(text, at);
            }
          },
          state(state) {
            const problem = problemOf(state);
            if (problem === undefined) listener.following?.();
            else listener.problem(problem);
          },
          ended(problem) {
            readers.stdout.flush();
            readers.stderr.flush();
            listener.ended(problem);
          },
        },
      );
      return {settle, pause: log.pause, resume: log.resume, retryNow: log.retryNow, close: log.close};
    },
  };
}

/** Reads PostgreSQL's log from its files in the container. It is not in `docker logs`, because pg_auto_failover turns the logging collector on. */
export function postgresLogInput(options: ContainerInputOptions): LogInput {
  const {host, container, tail, since = 0, clock} = options;
  return {
    name: container,
    host: host.name,
    hasPast: true,
    start(listener) {
      let newest = 0;
      /** After an inexact resume, the entries up to this time are repetitions and are skipped. */
      let repeatedUntil = 0;
      /** Entries up to this time are left over in a reused file name. PostgreSQL empties such a file only if it is running at the rotation. */
      let staleUntil = 0;
      const own = new OwnEntryFilter();
      const reader = new EntryReader({now: clock.now, isCut: true, component: 'postgres'}, entry => {
        if (!own.accept(entry) || entry.order <= Math.max(repeatedUntil, staleUntil)) return;
        staleUntil = 0;
        newest = entry.order;
        listener.entry(entry);
      });
      // PostgreSQL writes the lines of a database in the encoding of that database.
      const decoder = new LineDecoder(
        (lines, isPlain) => {
          for (const line of lines) reader.line(line, isPlain);
        },
        {encoding: options.encoding},
      );
      const settle = () => reader.settle();
      const say = (text: string) => {
        reader.flush();
        listener.entry(remark(newest === 0 ? clock.now() : newest, text));
      };
      const files = readPostgresFiles(
        {...options, begin: tail === undefined ? {since} : {lines: tail}},
        {
          bytes(chunk, copiedAt) {
            if (copiedAt !== own.copiedAt) settle();
            own.copiedAt = copiedAt;
            decoder.push(chunk);
          },
          caughtUp() {
            settle();
            listener.caughtUp();
          },
          continues(file) {
            if (options.follow) say(`PostgreSQL's log continues in ${file}`);
            if (options.follow) staleUntil = newest - staleMs;
          },
          resumed(isExact) {
            say("PostgreSQL's log is read again from where it was interrupted");
            if (!isExact) repeatedUntil = newest;
          },
          stopped: () => listener.delayed?.(),
          problem: problem => listener.problem(problem),
          ended(problem) {
            decoder.end();
            reader.flush();
            listener.ended(problem);
          },
        },
      );
      return {...files, settle};
    },
  };
}
