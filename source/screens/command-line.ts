import {maskArgv} from '../cluster/secrets/mask-passwords.ts';
import {quoteWord} from '../text/quoting.ts';

/** Formats a command as a shell line without passwords. This is only for display; commands are quoted separately when they are sent. */
export function shellLine(argv: readonly string[]): string {
  return maskArgv(argv).map(quoteWord).join(' ');
}
