/** Returns the index at which a secret that begins at `start` ends. The result `start` means that there is no secret. */
export type SecretEnd = (text: string, start: number) => number;

/** The secret ends before the next match of `stop`, which needs the flag `g`. */
export function endingAt(stop: RegExp): SecretEnd {
  return (text, start) => {
    stop.lastIndex = start;
    return stop.exec(text)?.index ?? text.length;
  };
}

/** The secret is the text that `secret` matches at the start position. The expression needs the flag `y`. */
export function matching(secret: RegExp): SecretEnd {
  return (text, start) => {
    secret.lastIndex = start;
    return start + (secret.exec(text)?.[0].length ?? 0);
  };
}

/** The end of the arguments of an SQL function. They count as a secret only if one of them is a string literal. */
export function argumentsEnd(text: string, start: number): number {
  let hasLiteral = false;
  let at = start;
  for (let depth = 1; at < text.length && text[at] !== ';' && (hasLiteral || at < start + 300);) {
    if (text[at] === "'") {
      hasLiteral = true;
      at = quotedEnd(text, at, false);
      continue;
    }
    if (text[at] === '(') depth++;
    if (text[at] === ')' && --depth === 0) break;
    at++;
  }
  return hasLiteral ? at : start;
}

/** The end of an SQL string literal, in single quotes or in dollar quotes. */
export function literalEnd(text: string, start: number): number {
  const [prefix = ''] = /^(?:e|u&)?/i.exec(text.slice(start, start + 2)) ?? [];
  const quote = start + prefix.length;
  if (text[quote] === "'") return quotedEnd(text, quote, prefix.toLowerCase() === 'e');
  const [dollars = '$$'] = /^\$\w*\$/.exec(text.slice(start)) ?? [];
  const end = text.indexOf(dollars, start + dollars.length);
  return end < 0 ? text.length : end + dollars.length;
}

/**
 * The end of the quoted text that begins at `start`, or the end of the text if no quote closes it. A nested literal has its quotes doubled at each
 * level: two quotes in a row open a literal within a literal, and three open a literal that begins with a quote.
 */
export function quotedEnd(text: string, start: number, escapes: boolean): number {
  const quote = text[start] ?? "'";
  const run = (at: number) => {
    let end = at;
    while (text[end] === quote) end++;
    return end - at;
  };
  const opening = run(start);
  // The largest power of two that divides the number of opening quotes: 1 for a plain literal, 2 for a nested one.
  const width = opening & -opening;
  let at = start + opening;
  while (at < text.length) {
    const quotes = run(at);
    if (quotes === 0) {
      const escaped = escapes && text[at] === '\\';
      at += escaped ? 1 + Math.max(1, Math.min(width, run(at + 1))) : 1;
    } else if (Math.floor(quotes / width) % 2 === 1) {
      return at + quotes - (quotes % width);
    } else at += quotes;
  }
  return opening === 2 ? start + opening : text.length;
}

/** The end of a value after an equals sign. A shell, libpq, and libpq inside SQL read it differently, and the longest reading wins. */
export function assignedEnd(text: string, start: number): number {
  return Math.max(wordEnd(text, start, true), wordEnd(text, start, false));
}

function wordEnd(text: string, start: number, escapes: boolean): number {
  let at = start;
  while (at < text.length && !/\s/.test(text[at] ?? '')) {
    const character = text[at];
    if (character === '\\') at += 2;
    else if (character === "'" || character === '"') {
      // This quote closes the surrounding string, as in `dblink('password=b')`.
      if (at > start && /^['"]+(?:[\s,;)\]}]|$)/.test(text.slice(at))) return at;
      at = quotedEnd(text, at, escapes || character === '"');
    } else at++;
  }
  return Math.min(at, text.length);
}
