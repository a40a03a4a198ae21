import type {Readable, Writable} from 'node:stream';
import type {World} from '../world.ts';

/**
 * The environment of a simulated program. The program uses these streams and returns its exit status. It must end soon after `signal` aborts (the
 * session was closed, or the container died), and must remove its listeners from the world.
 */
export type SimulatedProcess = {
  /** The program's name, followed by its arguments. */
  argv: readonly string[];
  /** The user from `docker exec -u`; the image's user by default. */
  user?: ContainerUser;
  environment: Readonly<Record<string, string>>;
  /** Standard input, which ends when the other side closes it. With a terminal it delivers raw keys, and the program echoes them. */
  stdin: Readable;
  /** The program's standard output. It applies backpressure: `write` returns false, and 'drain' follows. */
  stdout: Writable;
  /** The program's standard error. With a terminal, this is the same stream as stdout. */
  stderr: Writable;
  terminal?: SimulatedTerminal;
  signal: AbortSignal;
};

/** A user in a container. `name` is undefined when /etc/passwd has no entry for the id. */
export type ContainerUser = {id: number; name: string | undefined};

/** The window of a program that was started with a terminal. The values change with the window. */
export type SimulatedTerminal = {
  readonly columns: number;
  readonly rows: number;
  /** Calls the listener when the window is resized. Returns a function that unsubscribes. */
  onResize(listener: () => void): () => void;
};

/** A simulated program in a container. `place` tells it which host and container it runs in. */
export type ContainerProgram = (process: SimulatedProcess, place: ProgramContainer) => Promise<number>;

/** Where a program runs. On the host itself, `container` is the name of the host. */
export type ProgramContainer = {world: World; host: string; container: string};

/** Finds a program of a container's image by name. Returns undefined if the program is not in the PATH. */
export type ContainerPrograms = (name: string) => ContainerProgram | undefined;
