import {parseArgs} from 'node:util';

/** The options of a command line, by their long names. */
export type ShellOptions = {
  has(name: string): boolean;
  /** The last value that was given for an option. */
  value(name: string): string | undefined;
  values(name: string): readonly string[];
  words: readonly string[];
};

export type OptionTable = {
  /** The options that have a value. Any other is a flag. */
  valued?: readonly string[];
  /** Maps short names to long ones: `f: 'follow'`. */
  short?: Readonly<Record<string, string>>;
  /** Nothing after the first word is an option. */
  stopAtWord?: boolean;
};

export function parseOptions(
  args: readonly string[],
  {valued = [], short = {}, stopAtWord}: OptionTable,
): ShellOptions {
  const typeOf = (name: string) => (valued.includes(name) ? 'string' : 'boolean');
  const options = Object.fromEntries([
    ...valued.map(name => [name, {type: 'string'}]),
    ...Object.entries(short).map(([letter, name]) => [name, {type: typeOf(name), short: letter}]),
  ]);
  const {tokens} = parseArgs({args, options, strict: false, tokens: true});
  const words = tokens.filter(token => token.kind === 'positional');
  const end = stopAtWord ? (words[0]?.index ?? args.length) : args.length;
  const values = (name: string) =>
    tokens.flatMap(token =>
      token.kind === 'option' && token.name === name && token.index < end ? (token.value ?? '') : [],
    );
  return {
    has: name => values(name).length > 0,
    value: name => values(name).at(-1),
    values,
    words: stopAtWord ? args.slice(end) : words.map(({value}) => value),
  };
}
