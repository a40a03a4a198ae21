import {spawn} from 'node:child_process';
import {open} from 'node:fs/promises';
import type {Terminal} from '../../terminal/terminal.ts';

/**
 * Shell text that continues a program which ctrl-z has stopped. Otherwise it would be killed with its unsaved work when its shell ends. This is
 * a recursion, because bash leaves a loop when a job stops.
 */
const finish = `finish() {
  [ "$1" -gt 128 ] && case $(kill -l "$1" 2>/dev/null) in TSTP | STOP) fg >/dev/null; finish $? ;; esac
  exit "$1"
}`;

/** The arguments of `sh` that run `command` with these words, in a process group of its own. */
export function terminalArguments(command: string, words: readonly string[]): readonly string[] {
  return ['-m', '-c', `${finish}\n${command} "$@"; finish $?`, 'sh', ...words];
}

/**
 * Gives the terminal to a program of this machine, and resolves with its exit status. `command` is shell text, as in $PAGER. The program has its own
 * process group (`sh -m`), so that ctrl-c reaches only it.
 */
export async function runOnTerminal(
  terminal: Pick<Terminal, 'suspend' | 'resume'>,
  command: string,
  words: readonly string[],
): Promise<number | null> {
  // The program reads keys from /dev/tty when standard input is a piped log.
  const keyboard = process.stdin.isTTY ? undefined : await open('/dev/tty', 'r');
  terminal.suspend();
  try {
    return await new Promise((resolve, reject) => {
      const child = spawn('sh', terminalArguments(command, words), {
        stdio: [keyboard?.fd ?? 'inherit', 'inherit', 'inherit'],
      });
      child.once('error', reject);
      child.once('close', resolve);
    });
  } finally {
    terminal.resume();
    await keyboard?.close();
  }
}
