import {type SecretRule, secretName, secretRules} from './rules.ts';

/** The text that replaces a secret. */
export const mask = '***';

/** A callback that gets every masked secret and the name of the rule that found it. */
type MaskListener = (secret: string, rule: string) => void;

/** A quick first test that skips most log lines, because they contain no word that any rule needs. */
const anyHint = new RegExp([...new Set(secretRules.map(({hint}) => hint.source))].join('|'), 'i');

/**
 * Masks the passwords, keys and tokens in a text. The screen, logs, the audit log, recordings and reports all use this function. In doubt it masks too
 * much. Use it for text that is stored or shown, never for a command that is run.
 */
export function maskPasswords(text: string): string {
  return maskAndReport(text, () => undefined);
}

/** Masks the secrets in a text, and passes each masked secret to the listener. */
export function maskAndReport(text: string, found: MaskListener): string {
  if (!anyHint.test(text)) return text;
  return secretRules.reduce((masked, rule) => (rule.hint.test(masked) ? maskBy(masked, rule, found) : masked), text);
}

/** Masks the secrets in a line of a log. */
export const maskLine = maskPasswords;

function maskBy(text: string, {name, before, end}: SecretRule, found: MaskListener): string {
  let masked = '';
  let done = 0;
  for (const {0: heading, index} of text.matchAll(before)) {
    const start = index + heading.length;
    // Skip a match inside a secret that is already masked.
    if (index < done) continue;
    const stop = end(text, start);
    if (stop === start) continue;
    const secret = text.slice(start, stop);
    if (secret !== mask) found(secret, name);
    masked += text.slice(done, start) + mask;
    done = stop;
  }
  return masked + text.slice(done);
}

const assignment = new RegExp(`^(-{0,2}${secretName}=)[\\s\\S]+$`, 'i');
const option = new RegExp(`^--${secretName}$`, 'i');
const setting = new RegExp(`^[a-z]\\w*\\.${secretName}$`, 'i');

/** Masks the secrets in the arguments of a command. In an argument, a password may contain unquoted blanks, or be the whole argument. */
export function maskArgv(argv: readonly string[]): readonly string[] {
  return argv.map((word, index) => {
    const previous = argv[index - 1] ?? '';
    if (setting.test(previous) || (option.test(previous) && !word.startsWith('-'))) return mask;
    // The word after -c is a whole command or statement, so only the secrets inside it are masked.
    return assignment.test(word) && previous !== '-c' ? word.replace(assignment, `$1${mask}`) : maskPasswords(word);
  });
}
