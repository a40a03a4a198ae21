/**
 * Splits a line of ssh_config into words, as OpenSSH does. Both kinds of quotes group text, also inside a word. A backslash escapes a quote, a
 * backslash or (outside quotes) a space. A `#` at the start of a word ends the line.
 */
export function configWords(line: string): string[] {
  const words: string[] = [];
  for (const [word] of line.matchAll(/(?:\\['"\\ ]|"(?:\\['"\\]|[^"])*"?|'(?:\\['"\\]|[^'])*'?|[^ \t"'])+/g)) {
    if (word.startsWith('#')) break;
    words.push(word.replaceAll(partPattern, plainPart));
  }
  return words;
}

const partPattern = /\\(['"\\ ])|"((?:\\['"\\]|[^"])*)"?|'((?:\\['"\\]|[^'])*)'?/g;

function plainPart(_part: string, escaped?: string, double?: string, single?: string): string {
  return escaped ?? (double ?? single ?? '').replaceAll(/\\(['"\\])/g, '$1');
}

/** The criteria of `Match` that take no value. */
const withoutValue = /^!?(all|canonical|final)$/i;

/** The criteria of a `Match` line, each followed by its value: `host=vm2` is two words. */
export function matchWords(words: readonly string[]): string[] {
  const criteria: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const equals = word.indexOf('=');
    if (equals > 0) criteria.push(word.slice(0, equals), word.slice(equals + 1));
    else if (withoutValue.test(word)) criteria.push(word);
    else criteria.push(word, words[++at] ?? '');
  }
  return criteria;
}
