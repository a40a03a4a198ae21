/** A mistake in a configuration file: its position, and a sentence that says what was found and what was expected. */
export type Mistake = {line: number; column: number; sentence: string};

/** The most mistakes that are listed. A file that is no configuration at all can have thousands. */
export const mostMistakes = 200;

/** Formats a mistake as `pgaf.yaml:7:9: unknown key …`, which editors and terminals make clickable. */
export function mistakeLine(file: string, mistake: Mistake): string {
  return `${file}:${mistake.line}:${mistake.column}: ${mistake.sentence}`;
}

export function byPosition(a: Mistake, b: Mistake): number {
  return a.line - b.line || a.column - b.column;
}

/** Whether a key with this name would hold a secret. A secret must not be in the configuration file, and no error repeats it. */
export function namesSecret(key: string): boolean {
  return /pass(word|phrase|wd)?$|^pg_?pass|secret|token|private_?key/i.test(key);
}

/** Formats a configuration value for an error: shortened, on one line, without control characters, and quoted if it is text. */
export function shownValue(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'object') return 'a mapping';
  if (typeof value !== 'string') return `\`${String(value)}\``;
  const printable = value.replaceAll(/[\u0000-\u001f\u007f-\u009f]/g, '?');
  return `\`${printable.length > 40 ? `${printable.slice(0, 39)}…` : printable}\``;
}
