/** Where a secret that begins at `start` ends. `start` itself: there is none. */
export type SecretEnd = (text: string, start: number) => number;

/** Before the next match of a global expression. */
export function until(stop: RegExp): SecretEnd {
  return (text, start) => {
    stop.lastIndex = start;
    return stop.exec(text)?.index ?? text.length;
  };
}

/** Behind what a sticky expression matches there. */
export function matching(secret: RegExp): SecretEnd {
  return (text, start) => {
    secret.lastIndex = start;
    return start + (secret.exec(text)?.[0].length ?? 0);
  };
}

/** The arguments of a function of SQL, if a literal is among them. */
export function argumentsEnd(text: string, start: number): number {
  let hasLiteral = false;
  let at = start;
  for (let depth = 1; at < text.length && text[at] !== ';' && (hasLiteral || at < start + 300); ) {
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

/** A literal of SQL: quoted, or between dollars. */
export function literalEnd(text: string, start: number): number {
  const [prefix = ''] = /^(?:e|u&)?/i.exec(text.slice(start, start + 2)) ?? [];
  const quote = start + prefix.length;
  if (text[quote] === "'") return quotedEnd(text, quote, prefix.toLowerCase() === 'e');
  const [dollars = '$$'] = /^\$\w*\$/.exec(text.slice(start)) ?? [];
  const end = text.indexOf(dollars, start + dollars.length);
  return end < 0 ? text.length : end + dollars.length;
}

/**
 * Where what is quoted at `start` ends. Inside of another literal its quotes are doubled, and those in it once more: two quotes in a row open a
 * literal in a literal, three one that begins with a quote. Without an end it takes the rest.
 */
export function quotedEnd(text: string, start: number, escapes: boolean): number {
  const quote = text[start] ?? "'";
  const run = (at: number) => {
    let end = at;
    while (text[end] === quote) end++;
    return end - at;
  };
  const opening = run(start);
  // The greatest power of two in it: 1 for a literal, 2 for one in a literal.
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

/** A value after an equals sign, as a shell, libpq, or libpq inside of SQL reads it: whoever takes the most. */
export function assignedEnd(text: string, start: number): number {
  return Math.max(wordEnd(text, start, true), wordEnd(text, start, false));
}

function wordEnd(text: string, start: number, escapes: boolean): number {
  let at = start;
  while (at < text.length && !/\s/.test(text[at] ?? '')) {
    const character = text[at];
    if (character === '\\') at += 2;
    else if (character === "'" || character === '"') {
      // A quote that ends what is around it, as in `dblink('password=b')`.
      if (at > start && /^['"]+(?:[\s,;)\]}]|$)/.test(text.slice(at))) return at;
      at = quotedEnd(text, at, escapes || character === '"');
    } else at++;
  }
  return Math.min(at, text.length);
}
