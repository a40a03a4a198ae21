/**
 * A value after a key or a dash that YAML does not read as text: one that begins with a sign of YAML, such as a line of cron or `@daily`, or with an
 * IPv6 address in brackets. An alias (`*name`) and a list do not match.
 */
const unquoted =
  /(?<=^[ \t]*(?:-[ \t]+|(?:-[ \t]+)?[\w.-]+:[ \t]+)|[{,][ \t]*[\w.-]+:[ \t]+)(?:[@`%]|\*(?![\w-]+[ \t]*(?:$|[#,\]}]))|\[[\da-f:.%]+\]:)/gim;

/** The values of a text that need quotes, each with its offset and a sentence. The sentence never repeats the value, which could be a secret. */
export function missingQuotes(text: string): readonly {offset: number; sentence: string}[] {
  return [...text.matchAll(unquoted)].map(({0: [sign], index}) => ({
    offset: index,
    sentence: `this value begins with ${sign}, which has a meaning in YAML; put it in quotes: '${sign}…'`,
  }));
}
