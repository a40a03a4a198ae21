import {setTimeout as delay} from 'node:timers/promises';
import {askOnTerminal} from './ask-on-terminal.ts';
import type {CommandIo} from './command-io.ts';
import {writeWrapped} from './word-wrap.ts';

/**
 * This process's own streams and signals, for a command. A reader that went away (`| head`) ends the command quietly. So does SIGHUP. A `service` handles
 * SIGHUP itself, and outlives its output.
 */
export function processIo(service?: {hangUp(): void}): CommandIo {
  const ending = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => ending.abort());
  // A closing terminal may send SIGHUP twice. The second signal must not kill pgaf before it has written the audit log.
  process.on('SIGHUP', service?.hangUp ?? (() => ending.abort()));
  if (service === undefined) onOutputClosed(() => ending.abort());
  else {
    process.stdout.once('error', ({message}) =>
      process.stderr.write(`pgaf: the log cannot be written, and monitoring continues: ${message}\n`),
    );
    process.stdout.on('error', () => undefined);
  }
  // Writing to a closed terminal fails, but the command must still shut down in order.
  process.stderr.on('error', () => (service === undefined ? ending.abort() : undefined));
  return {
    stdout: text => writeWrapped(process.stdout, text),
    stderr: text => writeWrapped(process.stderr, text),
    get columns() {
      return process.stdout.isTTY ? process.stdout.columns : undefined;
    },
    get rows() {
      return process.stdout.isTTY ? process.stdout.rows : undefined;
    },
    ask: askOnTerminal(),
    signal: ending.signal,
    sleep: async ms => {
      if (ending.signal.aborted) return;
      await delay(ms, undefined, {signal: ending.signal}).catch((error: Error) => {
        if (error.name !== 'AbortError') throw error;
      });
    },
  };
}

/** Calls the listener when a write to standard output fails. A closed pipe (`| head`) is no error; other failures set exit status 74. */
export function onOutputClosed(listener: () => void): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') process.exitCode = 74;
    listener();
  });
}

/** The same for output in which every blank matters, such as log lines. */
export function verbatimIo(): CommandIo {
  return {...processIo(), stdout: text => void process.stdout.write(text)};
}
