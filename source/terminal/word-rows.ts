import {displayWidth, hardRows} from './width.ts';

/**
 * Cuts a text without SGR sequences into rows of at most `columns`, after a space if one is near. Joining the rows gives the original text, so a row's
 * trailing space may exceed the width.
 */
export function wordRows(text: string, columns: number): readonly string[] {
  if (columns <= 0 || displayWidth(text) <= columns) return [text];
  const rows: string[] = [];
  let rest = text;
  while (displayWidth(rest) > columns) {
    const [row = rest] = hardRows(rest.slice(0, columns + longestCharacter), columns);
    const blank = row.lastIndexOf(' ');
    // A space just past the edge stays on this row, where it is invisible.
    const end = rest[row.length] === ' ' ? row.length + 1 : blank >= row.length / 2 ? blank + 1 : row.length;
    rows.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
  return rest === '' ? rows : [...rows, rest];
}

/** Extra code units to examine for each row, because one visible character may consist of many. */
const longestCharacter = 400;
