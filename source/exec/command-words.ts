import {bad, good, type Outcome} from '../outcome/outcome.ts';

/** Splits a line into words as a shell does, with quotes and backslashes, but without any expansion. */
export function commandWords(line: string): Outcome<string[]> {
  const words: string[] = [];
  let word: string | undefined;
  for (const [piece, single, double, escaped, space] of line.matchAll(pieces)) {
    if (space !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (piece === "'" || piece === '"' || piece === '\\') {
      return bad('configuration', piece === '\\' ? 'nothing follows the \\ at the end' : `a ${piece} is not closed`);
    } else {
      word = (word ?? '') + (single ?? double?.replaceAll(/\\(["\\])/g, '$1') ?? escaped ?? piece);
    }
  }
  if (word !== undefined) words.push(word);
  return good(words);
}

const pieces = /'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|(\s+)|[\s\S]/g;
