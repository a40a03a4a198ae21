import type {ReadStream} from 'node:tty';
import {type ConsoleSettings, defaultConsole} from '../../config/configuration.ts';
import type {KeyEvent} from '../../terminal/key-decoder.ts';
import {openTerminal, type Terminal} from '../../terminal/terminal.ts';
import {type LogFile, openLogFile} from './log-file.ts';

/** The terminal that the consoles of several clusters share, and pgaf's own log file. */
export type SharedTerminal = {
  terminal: Terminal;
  log: LogFile;
  /** Sends all further key events to `press`. */
  hear(press: (event: KeyEvent) => void): void;
  /** Resolves when the terminal is gone. */
  gone: Promise<void>;
};

export type SharedTerminalOptions = {
  color: boolean;
  logFile: string | undefined;
  settings?: ConsoleSettings;
  /** Opens the keyboard when standard input is not the terminal. */
  openInput?: (() => ReadStream) | undefined;
};

/** Opens the terminal of this process. Prints an error and returns undefined when there is no terminal. */
export function openSharedTerminal({
  color,
  logFile,
  openInput,
  settings = defaultConsole,
}: SharedTerminalOptions): SharedTerminal | undefined {
  const log = openLogFile(logFile, process.env);
  const gone = Promise.withResolvers<void>();
  let press: (event: KeyEvent) => void = () => undefined;
  const terminal = openTerminal({
    environment: process.env,
    colour: color,
    theme: settings.theme,
    mouse: settings.mouse,
    openInput,
    onKey: event => press(event),
    onGone: () => gone.resolve(),
    onCrash: error =>
      log.write('error', 'crash', error instanceof Error ? (error.stack ?? error.message) : String(error)),
  });
  if (terminal === undefined) {
    process.stderr.write(
      'pgaf: the console needs a terminal, and this is not one\n  from a script use `pgaf status`; over ssh use `ssh -t`\n',
    );
    return undefined;
  }
  return {
    terminal,
    log,
    gone: gone.promise,
    hear(next) {
      press = next;
    },
  };
}
