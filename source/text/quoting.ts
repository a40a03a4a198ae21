import {safeLine} from './safe-line.ts';

const plainWord = /^[A-Za-z0-9_/.,:@%+-][A-Za-z0-9_/.,:=@%+-]*$/;

/** Quotes a word if necessary, so that every shell reads it back unchanged. */
export function quoteWord(word: string): string {
  return plainWord.test(word) ? word : quoted(word);
}

/**
 * A name from outside as one word of a command that a person copies into a shell or the prompt. The name is made safe to print before it is quoted,
 * because removing a control sequence afterwards could take the closing quote with it.
 */
export function typedWord(name: string | undefined): string {
  return quoteWord(safeLine(name ?? 'NAME'));
}

/** Quotes a word even if it is plain, for a word that has a meaning to the shell. */
export function quoted(word: string): string {
  // Double quotes make SQL easier to read. `!` rules them out, because a user may paste the line into an interactive shell.
  const isPlainInDoubleQuotes = word.includes("'") && !/["$`\\!\n]/.test(word);
  return isPlainInDoubleQuotes ? `"${word}"` : singleQuoted(word);
}

/** Like `quoteWord`, but never with double quotes, and with fewer characters that count as plain. The commands in findings use it. */
export function singleQuoteWord(word: string): string {
  return /^[\w=./-]+$/.test(word) ? word : singleQuoted(word);
}

/** A text in single quotes, in which a shell expands nothing. */
export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes a text as an SQL string literal (PostgreSQL documentation, 4.1.2.1). */
export function literal(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes('\\') ? `E${quoted.replaceAll('\\', '\\\\')}` : quoted;
}

/** Quotes an SQL identifier. Even a plain word is quoted, because it may be a key word. */
export function identifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** An identifier as a person writes it: without quotes if it has only small letters, digits and underscores. */
export function plainIdentifier(name: string): string {
  return /^[a-z_][a-z0-9_]*$/.test(name) ? name : identifier(name);
}
