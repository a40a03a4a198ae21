/** With a capital letter, unless it begins with a name, such as pgaf or ssh_config. */
export function sentence(words: string): string {
  return /^(?:pgaf\b|[^ ]*[_\d])/.test(words) ? words : words.charAt(0).toUpperCase() + words.slice(1);
}
