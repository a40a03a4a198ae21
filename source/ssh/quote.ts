import {maskArgv} from '../cluster/secrets/mask-passwords.ts';
import {bad, good, type Outcome} from '../outcome/outcome.ts';
import {quoted, quoteWord} from '../text/quoting.ts';
import {safeMessage} from '../text/safe-line.ts';

/**
 * The command line that makes a POSIX shell run exactly `argv`: the only place where one is made, for running and for showing.
 * Refused: an empty argv, a NUL or half a surrogate pair, which no command line can carry.
 */
export function quoteArgv(argv: readonly string[]): Outcome<string> {
  const [command, ...rest] = argv;
  if (command === undefined || command === '') return bad('internal', 'there is no command to run');
  const unfit = argv.find(word => word.includes('\0') || !word.isWellFormed());
  if (unfit !== undefined) {
    return bad('internal', `a command line cannot contain ${JSON.stringify(unfit)}`, {
      remedy: 'remove the NUL or the invalid character',
    });
  }
  return good([quoteCommand(command), ...rest.map(quoteWord)].join(' '));
}

/** A command line for a person to read, without passwords and cut at `most` characters. */
export function shownCommand(argv: readonly string[], most = Number.POSITIVE_INFINITY): string {
  const text = pastedCommand(maskArgv(argv));
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}

/** A complete command line for a person to paste. A word that cannot be quoted is at least made visible. */
export function pastedCommand(argv: readonly string[]): string {
  const line = quoteArgv(argv);
  return safeMessage(line.ok ? line.value : argv.map(word => JSON.stringify(word)).join(' '));
}

/** Words that a shell takes for its own syntax when they come first and unquoted. */
const reserved = new Set(
  'case do done elif else esac fi for function if in select then time until while coproc end repeat foreach'.split(' '),
);

function quoteCommand(word: string): string {
  // Quote a first word with `=`, because the shell would read NAME=value as an assignment.
  return reserved.has(word) || word.includes('=') ? quoted(word) : quoteWord(word);
}
