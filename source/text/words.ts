/** The most names that a sentence lists. A longer list is shortened and ends with a count. */
const mostNames = 8;

/** Names for a sentence, as `vm1, vm2`; of many the first ones and how many more there are. */
export function fewNames(names: readonly string[]): string {
  if (names.length <= mostNames) return names.join(', ');
  const shown = names.slice(0, mostNames - 2);
  return `${shown.join(', ')} and ${names.length - shown.length} more`;
}

/** A name from outside as a part of a sentence: one plain word as it is, everything else in quotes, so that it cannot be read as a sentence. */
export function quotedName(name: string): string {
  return /^[\w.-]+$/.test(name) ? name : JSON.stringify(name);
}

/** Begins a text with a capital letter, unless it begins with a name, such as pgaf or ssh_config. */
export function sentence(words: string): string {
  return /^(?:pgaf\b|[^ ]*[_\d])/.test(words) ? words : words.charAt(0).toUpperCase() + words.slice(1);
}
