import {PassThrough} from 'node:stream';
import type {Connection, ServerChannel} from 'ssh2';
import {errorText} from '../../outcome/outcome.ts';
import type {SimulatedProcess, SimulatedTerminal} from '../model/machines/program.ts';
import {processOutput} from './process-output.ts';

/** Runs the command of an SSH session, and returns its exit status. It must end soon after the process's abort signal. */
type RunSession = (command: string, process: SimulatedProcess) => Promise<number>;

/** The limit of sessions per connection, like MaxSessions in OpenSSH. */
const mostSessions = 10;

/** Serves the sessions of one SSH connection. `track` receives every running program, so that the server can wait for all of them. */
export function serveSessions(connection: Connection, run: RunSession, track: (running: Promise<void>) => void): void {
  let open = 0;
  connection.on('session', (accept, reject) => {
    if (open >= mostSessions) return reject();
    open += 1;
    const session = accept();
    const over = new AbortController();
    let ended = false;
    const end = () => {
      if (ended) return;
      ended = true;
      open -= 1;
      connection.off('close', end);
      over.abort();
    };
    connection.on('close', end);
    session.on('close', end);

    const environment: Record<string, string> = {};
    let window: Window | undefined;
    session.on('pty', (acceptPty, _reject, info) => {
      window = new Window(info.cols, info.rows);
      // The type of ssh2 omits `term`, although every client sends it.
      const term: unknown = Reflect.get(info, 'term');
      environment.TERM = typeof term === 'string' && term !== '' ? term : 'xterm';
      answer(acceptPty);
    });
    session.on('window-change', (acceptChange, _reject, info) => {
      window?.resize(info.cols, info.rows);
      answer(acceptChange);
    });
    session.on('exec', (acceptExec, _reject, {command}) => {
      track(runIn(acceptExec(), {command, environment, window, over: over.signal}, run));
    });
  });
}

async function runIn(
  channel: ServerChannel,
  {
    command,
    environment,
    window,
    over,
  }: {
    command: string;
    environment: Record<string, string>;
    window: Window | undefined;
    over: AbortSignal;
  },
  run: RunSession,
): Promise<void> {
  channel.on('error', ignoreChannelError);
  const output = processOutput(channel, window !== undefined, over);
  const stdin = new PassThrough();
  channel.pipe(stdin);
  let status: number;
  try {
    status = await run(command, {
      argv: [],
      environment,
      stdin,
      stdout: output.stdout,
      stderr: output.stderr,
      ...(window === undefined ? {} : {terminal: window}),
      signal: over,
    });
  } catch (error) {
    // An exception in a simulated program ends only that program, not the host.
    output.stderr.write(`${errorText(error)}\n`);
    status = 70;
  }
  await output.end();
  channel.unpipe(stdin);
  stdin.destroy();
  if (!over.aborted) {
    channel.exit(status);
    channel.end();
  }
  // Discard further input from the client, so that the channel can close.
  channel.resume();
}

class Window implements SimulatedTerminal {
  columns: number;
  rows: number;
  readonly #listeners = new Set<() => void>();

  constructor(columns: number, rows: number) {
    this.columns = columns;
    this.rows = rows;
  }

  resize(columns: number, rows: number): void {
    this.columns = columns;
    this.rows = rows;
    for (const listener of [...this.#listeners]) listener();
  }

  onResize(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

/** Accepts an SSH request. `accept` is undefined when the client wants no reply. */
function answer(accept: (() => unknown) | undefined): void {
  accept?.();
}

/** Channel errors are ignored, because a close event follows each one. */
function ignoreChannelError() {}
