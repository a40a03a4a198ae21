import {maskArgv} from '../cluster/secrets/mask-passwords.ts';
import {quoteWord} from '../text/quoting.ts';

/** A command as a person would type it in a shell, without passwords. For reading: what runs is quoted where it is sent. */
export function shellLine(argv: readonly string[]): string {
  return maskArgv(argv).map(quoteWord).join(' ');
}
