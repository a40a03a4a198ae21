const plainWord = /^[A-Za-z0-9_/.,:@%+-][A-Za-z0-9_/.,:=@%+-]*$/;

/** A word as every shell reads it again. */
export function quoteWord(word: string): string {
  return plainWord.test(word) ? word : quoted(word);
}

/** Quotes a word even if it is plain, for a word that has a meaning to the shell. */
export function quoted(word: string): string {
  // SQL is easier to read so. `!` only means something to an interactive shell, into which a person may paste the line.
  const isPlainInDoubleQuotes = word.includes("'") && !/["$`\\!\n]/.test(word);
  return isPlainInDoubleQuotes ? `"${word}"` : `'${word.replaceAll("'", "'\\''")}'`;
}
