/** An SQL token. Words are lower case unless they were quoted. The text of a string is its value, without the quotes. */
export type Token = {kind: 'word' | 'string' | 'number' | 'symbol'; text: string};

const pattern =
  /\s+|--[^\n]*|\/\*[\s\S]*?\*\/|(?<string>[eE]?'(?:[^']|'')*')|\$\$(?<dollar>[\s\S]*?)\$\$|(?<quoted>"(?:[^"]|"")*")|(?<word>[A-Za-z_][A-Za-z0-9_$]*)|(?<number>-?\d+(?:\.\d+)?)|(?<symbol>[\s\S])/y;

/** Splits SQL text into tokens, without blanks and comments. An unterminated quote becomes a symbol token. */
export function tokensOf(text: string): Token[] {
  return [...text.matchAll(new RegExp(pattern, 'gy'))].flatMap(({groups = {}}): Token[] => {
    const {string, dollar, quoted, word, number, symbol} = groups;
    if (string !== undefined)
      return [{kind: 'string', text: string.replace(/^e/i, '').slice(1, -1).replaceAll("''", "'")}];
    if (dollar !== undefined) return [{kind: 'string', text: dollar}];
    if (quoted !== undefined) return [{kind: 'word', text: quoted.slice(1, -1).replaceAll('""', '"')}];
    if (word !== undefined) return [{kind: 'word', text: word.toLowerCase()}];
    if (number !== undefined) return [{kind: 'number', text: number}];
    return symbol === undefined ? [] : [{kind: 'symbol', text: symbol}];
  });
}

/** Splits a text at its semicolons. Returns the complete statements without semicolons, and the text after the last one. */
export function splitStatements(text: string): {statements: string[]; rest: string} {
  const statements: string[] = [];
  let begin = 0;
  for (const match of text.matchAll(new RegExp(pattern, 'gy'))) {
    if (match.groups?.symbol !== ';') continue;
    statements.push(text.slice(begin, match.index).trim());
    begin = match.index + 1;
  }
  return {statements, rest: text.slice(begin)};
}

/** The statements of a complete text, whose last one needs no semicolon. */
export function statementsIn(text: string): readonly string[] {
  return splitStatements(`${text}\n;`).statements.filter(statement => statement !== '');
}
