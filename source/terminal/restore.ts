import {writeSync} from 'node:fs';

/** The callbacks that restore the terminal and report a crash when the program ends unexpectedly. */
type RestoreOptions = {
  /** Restores the terminal without waiting for a stalled one, and returns false if it is stalled. It is called once. */
  restore(): boolean;
  /** Called on a crash before the process ends, so that the error can be logged. It must be synchronous. */
  onCrash?: ((error: unknown) => void) | undefined;
};

/** The handle of the process hooks that restore the terminal. */
type TerminalGuard = {
  /** Restores the terminal now, so that it is not restored again at exit. */
  restore(): void;
  /** Removes the process hooks that restore the terminal. */
  release(): void;
};

/** The exit status after a crash (EX_SOFTWARE of sysexits). */
const crashStatus = 70;

/**
 * Makes sure that the terminal is restored however the process ends: exit, SIGTERM, SIGHUP, SIGINT (status 128 + n), an
 * exception or rejection that nobody caught (its text goes to standard error, status 70).
 */
export function guardTerminal(options: RestoreOptions): TerminalGuard {
  let restored: boolean | undefined;
  const restore = () => {
    if (restored === undefined) {
      // Set this before restoring the terminal: if restoring fails, the crash that follows must not try again.
      restored = false;
      restored = options.restore();
    }
    return restored;
  };
  const onExit = () => {
    restore();
  };
  const onSignal = (_name: NodeJS.Signals, number: number) => {
    restore();
    process.exit(128 + number);
  };
  const onCrash = (error: unknown) => {
    const text = describe(error) + callCrashListener(options.onCrash, error);
    // Do not write to standard error on a stalled terminal, because that would block forever.
    if (restore() || !process.stderr.isTTY) writeError(text);
    process.exit(crashStatus);
  };
  const signals = ['SIGTERM', 'SIGHUP', 'SIGINT'] as const;

  process.on('exit', onExit);
  process.on('uncaughtException', onCrash);
  process.on('unhandledRejection', onCrash);
  for (const signal of signals) process.on(signal, onSignal);
  return {
    restore: onExit,
    release() {
      process.off('exit', onExit);
      process.off('uncaughtException', onCrash);
      process.off('unhandledRejection', onCrash);
      for (const signal of signals) process.off(signal, onSignal);
    },
  };
}

/** Calls the crash listener. Its own error is returned as text, so that it does not hide the cause of the crash. */
function callCrashListener(listener: RestoreOptions['onCrash'], error: unknown): string {
  try {
    listener?.(error);
    return '';
  } catch (failure) {
    return `while logging this crash: ${describe(failure)}`;
  }
}

function writeError(text: string): void {
  try {
    writeSync(2, text);
  } catch {
    // Standard error is closed too, so only the exit status can report the crash.
    process.exitCode = crashStatus;
  }
}

function describe(error: unknown): string {
  return `${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`;
}
