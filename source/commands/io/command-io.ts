import type {Ask} from '../../ssh/ask.ts';

/** What a command may touch of the outside: its streams, its person, and the signal to end. */
export type CommandIo = {
  stdout(text: string): void;
  stderr(text: string): void;
  /** The width of the terminal on standard output; undefined when it is none. */
  columns?: number | undefined;
  ask: Ask;
  /** Aborted by ctrl-C, SIGTERM and SIGHUP, and when nobody reads the output any more. */
  signal: AbortSignal;
  /** Resolves after this many milliseconds, or at once when the signal is aborted. */
  sleep(ms: number): Promise<void>;
};
