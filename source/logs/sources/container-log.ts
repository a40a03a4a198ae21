import {failed, type Sample} from '../../cluster/sample.ts';
import {maskPasswords} from '../../cluster/secrets/mask-passwords.ts';
import {containerRuns} from '../../docker/docker.ts';
import {dockerProblem} from '../../docker/docker-problem.ts';
import {type LastExit, superviseProcess} from '../../docker/supervise-process.ts';
import {good, type Problem} from '../../outcome/outcome.ts';
import type {AdapterClock} from '../../scheduling/back-off.ts';
import type {HostConnection, RemoteProcess} from '../../ssh/host-connection.ts';
import {LineSplitter} from '../../ssh/line-splitter.ts';
import {safeLine} from '../../text/safe-line.ts';
import {cutMark} from '../log-entry.ts';
import {TimestampReader} from '../parsing/timestamp.ts';
import {damageMark, dockerLogArgv} from '../scripts/docker-log.ts';
import {ResumePoint} from './resume-point.ts';

/**
 * One line of a container's log. `at` is milliseconds since 1970 by that host's clock; `text` has no control sequences. A `gap` is our
 * own remark on the log: that the container stopped, that we were away, or that lines are missing.
 */
export type LogLine = {at: number; stream: 'stdout' | 'stderr' | 'gap'; text: string};

type ContainerLogOptions = {
  host: HostConnection;
  docker: readonly string[];
  container: string;
  /** How many existing lines to show at the start. */
  tail: number | 'all';
  /** The time of the oldest wanted line, by this machine's clock. */
  since?: number | undefined;
  /** If false, the log is read only to its current end, and then `ended` is called. */
  follow?: boolean;
  clock: AdapterClock;
  /** Cleans the text of each line. The default removes control sequences and masks passwords. */
  clean?: (text: string, isPlain: boolean) => string;
  /** The maximum length of a line. Longer lines are cut. */
  longestLine?: number;
};

type ContainerLogListener = {
  /** Receives the lines in batches, in the order of their arrival. */
  lines(lines: readonly LogLine[]): void;
  /** Whether the log is being followed, and if not, why. */
  state(state: Sample<{following: true}>): void;
  /** Called when a log that is not followed has been read to its end, or has failed with a problem. */
  ended?(problem: Problem | undefined): void;
};

export type ContainerLog = {
  close(): void;
  /** Skips the wait before the next attempt to read the log. */
  retryNow(): void;
  /** Stops reading until `resume`. The unread lines stay on the host. */
  pause(): void;
  resume(): void;
};

/**
 * Follows `docker logs` of a container across restarts and lost connections. No line is repeated, and a `gap` line marks each interruption. Nothing runs
 * on the host after close().
 */
export function followContainerLog(options: ContainerLogOptions, listener: ContainerLogListener): ContainerLog {
  const {host, docker, container, clock, follow = true} = options;
  const clean = options.clean ?? ((text, isPlain) => maskPasswords(isPlain ? text : safeLine(text)));
  const limits = options.longestLine === undefined ? {} : {maxLineLength: options.longestLine};
  let process: RemoteProcess | undefined;
  const source = `docker logs ${container}@${host.name}`;
  const stdout = openSide('stdout');
  const stderr = openSide('stderr');
  let state: Sample<{following: true}> | undefined;
  let interruption: {since: number; stopped: boolean} | undefined;
  let lastAt: number | undefined;
  /** True when lines are missing before the next line, because Docker's log file is damaged. */
  let isDamaged = false;
  /** The error messages of docker itself. They arrive on standard error without a timestamp. */
  let complaint = '';

  const gap = (text: string): LogLine => ({at: lastAt ?? clock.now(), stream: 'gap', text});

  function openSide(stream: 'stdout' | 'stderr') {
    const resume = new ResumePoint();
    const timestamps = new TimestampReader();
    const splitter = new LineSplitter((raw, plain) => {
      const lines: LogLine[] = [];
      for (const line of raw) {
        const stamped = timestamps.split(line);
        if (stamped === undefined) {
          if (line === damageMark) isDamaged = true;
          else if (stream === 'stderr') complaint = `${complaint}${line}\n`.slice(-4096);
          continue;
        }
        if (!resume.accept(stamped.stamp)) continue;
        if (interruption !== undefined)
          lines.push({at: stamped.at, stream: 'gap', text: resumedText(interruption, clock.now())});
        if (isDamaged && stream === 'stderr') lines.push({at: stamped.at, stream: 'gap', text: damageText});
        isDamaged &&= stream !== 'stderr';
        interruption = undefined;
        lastAt = stamped.at;
        const text = clean(stamped.text, plain);
        lines.push({at: stamped.at, stream, text: line.length === options.longestLine ? text + cutMark : text});
      }
      if (lines.length > 0) listener.lines(lines);
    }, limits);
    return {resume, splitter};
  }

  const report = (next: Sample<{following: true}>) => {
    state = next;
    listener.state(next);
  };

  const kept = superviseProcess({
    host,
    clock,
    argv: async () => {
      if (interruption?.stopped === true) {
        // Ask only whether the container runs. `docker logs` would read the whole log at every attempt.
        const runs = await containerRuns(host, docker, container);
        if (!runs.ok) return runs;
        if (!runs.value) return {ok: false, problem: notRunning(container, host.name)};
      }
      const since = resumeTime(stdout.resume.stamp, stderr.resume.stamp);
      stdout.resume.rewind();
      stderr.resume.rewind();
      // Docker counts the seconds back from when it is asked, by the clock of its host.
      const age = options.since === undefined ? undefined : Math.ceil((clock.now() - options.since) / 1000);
      const begin = {tail: options.tail, ...(age === undefined ? {} : {since: `${age}s`})};
      return good(dockerLogArgv(docker, container, {follow, ...(since === undefined ? begin : {since})}));
    },
    deadlineMs: 10_000,
    inBulk: !follow,
    maxBackOffMs: 3000,
    settledAfterMs: 5000,
    started: started => {
      process = started;
      complaint = '';
      process.stdout.on('data', (chunk: Buffer) => stdout.splitter.push(chunk));
      report({value: {following: true}, at: clock.now(), source});
    },
    stderr: chunk => stderr.splitter.push(chunk),
    ended: end => {
      for (const {splitter} of [stdout, stderr]) {
        // Discard an incomplete line. It would make the whole line look like a repetition when the log is read again.
        if (end.exitCode === null || end.problem !== undefined) splitter.reset();
        else splitter.end();
      }
      if (isDamaged) listener.lines([gap(damageText)]);
      isDamaged = false;
      if (!follow) {
        kept.close();
        listener.ended?.(end.exitCode === 0 && end.problem === undefined ? undefined : whyEnded(end));
        return;
      }
      const problem = whyEnded(end);
      const stopped = problem.kind === 'container-not-running';
      // The remark gets the time of the last line. The container may have stopped much later, as Docker's events show.
      if (stopped && interruption?.stopped !== true) listener.lines([gap(`end of the log: ${container} has stopped`)]);
      interruption = {since: interruption?.since ?? clock.now(), stopped};
      report(failed(state, problem, clock.now(), source));
    },
  });

  const whyEnded = (end: LastExit): Problem => {
    if (end.problem !== undefined) return end.problem;
    if (end.exitCode === 0) return notRunning(container, host.name);
    return dockerProblem({exitCode: end.exitCode, stderr: complaint, host: host.name, docker, container});
  };

  return {
    close: () => kept.close(),
    retryNow: () => kept.retryNow(),
    pause() {
      process?.stdout.pause();
      process?.stderr.pause();
    },
    resume() {
      process?.stdout.resume();
      process?.stderr.resume();
    },
  };
}

/** The remark that is shown before the first line after a damaged part of Docker's log file. */
export const damageText = "lines are missing here: Docker's log file is damaged, as after a power cut";

/** The problem for a log that has no new lines because its container does not run. */
export function notRunning(container: string, host: string): Problem {
  return {
    kind: 'container-not-running',
    message: `${container} on ${host} is not running`,
    remedy: 'its log continues when it starts',
  };
}

function resumedText(interruption: {since: number; stopped: boolean}, now: number): string {
  const seconds = Math.max(1, Math.round((now - interruption.since) / 1000));
  return interruption.stopped ? `started again after ${seconds} s` : `reconnected after ${seconds} s`;
}

/** How far before the newest line reading resumes. stdout and stderr arrive separately, so one may be a little behind the other. */
const overlapMs = 2000;

/** The value of `--since` for the next start of `docker logs`; undefined when nothing was read yet. */
function resumeTime(...stamps: readonly (string | undefined)[]): string | undefined {
  const times = stamps.filter(stamp => stamp !== undefined).map(stamp => Date.parse(stamp));
  if (times.length === 0) return undefined;
  return new Date(Math.max(...times) - overlapMs).toISOString();
}
