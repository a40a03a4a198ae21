/** The most names that a sentence lists. A longer list is shortened and ends with a count. */
const mostNames = 8;

/** Names for a sentence, as `vm1, vm2`; of many the first ones and how many more there are. */
export function fewNames(names: readonly string[]): string {
  if (names.length <= mostNames) return names.join(', ');
  const shown = names.slice(0, mostNames - 2);
  return `${shown.join(', ')} and ${names.length - shown.length} more`;
}

/** Formats a count with its noun: `1 node`, `3 nodes`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** A name from outside as a part of a sentence: one plain word as it is, everything else in quotes, so that it cannot be read as a sentence. */
export function quotedName(name: string): string {
  return /^[\w.-]+$/.test(name) ? name : JSON.stringify(name);
}

/** Begins a text with a capital letter, unless it begins with a name, such as pgaf or ssh_config. */
export function sentence(words: string): string {
  return /^(?:pgaf\b|[^ ]*[_\d])/.test(words) ? words : words.charAt(0).toUpperCase() + words.slice(1);
}

/** The rows of a table as lines, with two blanks between the columns. `isRight` says which columns are aligned to the right. */
export function aligned(rows: readonly (readonly string[])[], isRight: readonly boolean[] = []): readonly string[] {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map(row => row[column]?.length ?? 0))) ?? [];
  const padded = (cell: string, column: number) =>
    cell[isRight[column] === true ? 'padStart' : 'padEnd'](widths[column] ?? 0);
  return rows.map(row => row.map(padded).join('  ').trimEnd());
}
