import type {LogInput, LogInputListener, RunningInput} from '../../logs/log-input.ts';

type Run = {running?: RunningInput; hasProblem: boolean; isReplaced: boolean};

/** A running log that can continue with another input, because its container may be replaced by one with another name. */
export class ContinuedLog implements RunningInput {
  readonly #listener: LogInputListener;
  readonly #runs = new Set<Run>();

  constructor(first: LogInput, listener: LogInputListener) {
    this.#listener = listener;
    this.add(first);
  }

  /** Starts reading another log in addition to the current ones. */
  add(next: LogInput): void {
    const run: Run = {hasProblem: false, isReplaced: false};
    this.#runs.add(run);
    run.running = next.start({
      ...this.#listener,
      entry: entry => {
        run.hasProblem = false;
        this.#listener.entry(entry);
      },
      following: () => {
        run.hasProblem = false;
        if (!run.isReplaced) this.#listener.following?.();
      },
      problem: problem => {
        run.hasProblem = true;
        if (run.isReplaced) this.#end(run);
        else this.#listener.problem(problem);
      },
    });
  }

  /** Switches to another log. The old logs are read until they report an error, so that their last lines are not lost. */
  replace(next: LogInput): void {
    for (const run of this.#runs) {
      run.isReplaced = true;
      if (run.hasProblem) this.#end(run);
    }
    this.add(next);
  }

  settle(): void {
    for (const {running} of this.#runs) running?.settle();
  }

  pause(): void {
    for (const {running} of this.#runs) running?.pause();
  }

  resume(): void {
    for (const {running} of this.#runs) running?.resume();
  }

  retryNow(): void {
    for (const {running} of this.#runs) running?.retryNow?.();
  }

  close(): void {
    for (const {running} of this.#runs) running?.close();
  }

  #end(run: Run): void {
    run.running?.settle();
    run.running?.close();
    this.#runs.delete(run);
  }
}
