import {type LentTerminal, lendTerminal} from './lent-terminal.ts';
import {guardTerminal} from './restore.ts';
import {createSink, openTerminalDevice} from './sink.ts';

/**
 * Lends the terminal of standard input and output to another program in raw mode, and restores it however the process ends. Calls `onGone` when the
 * terminal is closed. Both streams must be terminals.
 */
export async function withStandardTerminal<T>(use: (lent: LentTerminal) => Promise<T>, onGone: () => void): Promise<T> {
  const {stdin, stdout} = process;
  const sink = createSink(openTerminalDevice());
  const {lent, end} = lendTerminal({stdin, stdout}, sink);
  const restore = () => {
    const heard = end();
    stdin.setRawMode(false);
    return heard;
  };
  const guard = guardTerminal({restore});
  sink.onGone(onGone);
  stdin.on('error', onGone);
  stdin.on('end', onGone);
  try {
    return await use(lent);
  } finally {
    guard.restore();
    guard.release();
    stdin.off('error', onGone);
    stdin.off('end', onGone);
    // Stop reading the terminal, which would keep the process alive.
    stdin.pause();
    stdin.unref();
    sink.close();
  }
}
