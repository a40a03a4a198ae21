import type {Problem} from '../outcome/outcome.ts';
import type {LogEntry} from './log-entry.ts';
import type {LogInput} from './log-input.ts';
import {LogMerge} from './log-merge.ts';

type PrintOptions = {
  /** Keep printing the entries that are written later. */
  follow: boolean;
  /** How long an entry waits for older entries from silent logs, while the logs are followed. */
  patienceMs?: number;
  /** The longest wait for the first entry of each log at the start, when the logs open one after the other. */
  openingMs?: number;
  /** How far the clock of a log's host is ahead. */
  offsetMs(input: LogInput): number;
  /** Prints one log entry. `isLate` means that newer entries were printed before this one. */
  print(entry: LogEntry, input: LogInput, isLate: boolean): void;
  /** Called once for each problem of a log, and again when it changes. */
  problem(problem: Problem, input: LogInput): void;
  now(): number;
  signal: AbortSignal;
};

/** Reading of a log pauses while more than this many of its entries wait for other logs. */
const mostWaiting = 40_000;
/** With more waiting entries than this, a log stops waiting for silent logs. Keeping them would make garbage collection too slow. */
const mostOfFlood = 5000;
const tickMs = 100;
const usualOpeningMs = 5000;
/** At the start, how long the merge waits for a log that may be empty, once the others have delivered their lines. */
const quietMs = 400;
/** How far a container's lines may be out of order, because its stdout and stderr arrive separately. */
const disorderMs = 50;

/** Reads several logs at once, and prints their entries merged by time. When all have ended, resolves with the logs that could be read. */
export function printLogs(inputs: readonly LogInput[], options: PrintOptions): Promise<readonly LogInput[]> {
  const {promise, resolve} = Promise.withResolvers<readonly LogInput[]>();
  const merge = new LogMerge(
    {disorderMs, patienceMs: options.follow ? (options.patienceMs ?? 1000) : Number.POSITIVE_INFINITY},
    (entry, source, isLate) => {
      const input = inputs[source];
      if (input !== undefined) options.print(entry, input, isLate);
    },
  );
  const runs = inputs.map(input => {
    const source = merge.open(options.offsetMs(input));
    return {
      input,
      source,
      isOpen: true,
      isPaused: false,
      heardAt: options.now(),
      hasSpoken: false,
      isAwaited: input.hasPast === true,
      lastProblem: '',
      newest: new Newest(input.newest),
    };
  });
  const startedAt = options.now();
  let isOpening = options.follow;
  /** Whether entries still wait for logs that have delivered nothing yet. */
  const opening = () => {
    if (!isOpening) return false;
    const now = options.now();
    const silent = runs.filter(({isOpen, hasSpoken}) => isOpen && !hasSpoken);
    const isQuiet = runs.every(({heardAt}) => now - heardAt >= quietMs);
    const isAwaited = silent.some(({isAwaited}) => isAwaited || !isQuiet);
    isOpening = isAwaited && now - startedAt < (options.openingMs ?? usualOpeningMs);
    return isOpening;
  };
  const readable: LogInput[] = [];
  let isOver = false;

  const finish = () => {
    if (isOver) return;
    isOver = true;
    clearInterval(timer);
    for (const each of running) each.close();
    if (!options.signal.aborted) merge.end();
    resolve(readable);
  };
  const release = () => {
    const isBeginning = opening();
    merge.release(options.now(), isBeginning);
    if (options.follow && !isBeginning) for (const {source} of runs) merge.relieve(source, mostOfFlood);
    // If every log is full, all would be paused and wait for each other for ever.
    const open = runs.filter(({isOpen}) => isOpen);
    if (open.length > 0 && open.every(({source}) => merge.waiting(source) > mostWaiting)) merge.freeDiskSpace();
    for (const [index, run] of runs.entries()) {
      const isFull = merge.waiting(run.source) > mostWaiting;
      if (isFull === run.isPaused) continue;
      run.isPaused = isFull;
      if (isFull) running[index]?.pause();
      else running[index]?.resume();
    }
  };
  const report = (run: (typeof runs)[number], problem: Problem) => {
    run.hasSpoken = true;
    if (run.lastProblem === problem.message) return;
    run.lastProblem = problem.message;
    options.problem(problem, run.input);
  };

  const giveNewest = ({newest, source}: (typeof runs)[number]) => {
    for (const entry of newest.take()) merge.push(source, entry, options.now());
  };

  const running = runs.map(run =>
    run.input.start({
      entry(entry) {
        run.heardAt = options.now();
        run.hasSpoken = true;
        run.lastProblem = '';
        if (run.newest.keep(entry)) return;
        merge.push(run.source, entry, run.heardAt);
        if (merge.waiting(run.source) % 1000 === 0) release();
      },
      delayed() {
        run.isAwaited = true;
      },
      caughtUp() {
        run.hasSpoken = true;
        giveNewest(run);
      },
      problem: problem => report(run, problem),
      ended(problem) {
        if (isOver || !run.isOpen) return;
        run.isOpen = false;
        giveNewest(run);
        merge.close(run.source);
        if (problem === undefined) readable.push(run.input);
        else report(run, problem);
        // Decide later, because a log can end before the other logs have been started.
        setImmediate(() => {
          if (runs.some(each => each.isOpen)) release();
          else finish();
        });
      },
    }),
  );
  const timer = setInterval(() => {
    for (const [index, run] of runs.entries()) {
      if (options.now() - run.heardAt >= tickMs) running[index]?.settle();
    }
    release();
  }, tickMs);
  if (runs.length === 0 || options.signal.aborted) finish();
  options.signal.addEventListener('abort', finish, {once: true});
  return promise;
}

/** Holds back the newest entries of a log until the log has been read to its current end. */
class Newest {
  #count: number | undefined;
  #entries: LogEntry[] = [];

  constructor(count: number | undefined) {
    this.#count = count;
  }

  /** Holds an entry back. Returns false if entries are not being held back. */
  keep(entry: LogEntry): boolean {
    if (this.#count === undefined) return false;
    this.#entries.push(entry);
    if (this.#entries.length > 2 * this.#count + 1000) this.#cut(this.#count);
    return true;
  }

  /** Returns the entries that were held back, and stops holding entries back. */
  take(): readonly LogEntry[] {
    if (this.#count !== undefined) this.#cut(this.#count);
    const entries = this.#entries;
    this.#count = undefined;
    this.#entries = [];
    return entries;
  }

  #cut(count: number): void {
    this.#entries = this.#entries.slice(Math.max(0, this.#entries.length - count));
  }
}
