import {severityWord} from '../severity.ts';
import {type CodePage, codePages, type DoubleByte, doubleBytes} from './code-pages.ts';

/** The guessed encoding of a text. */
export type EncodingGuess = {
  /** The name that TextDecoder uses for the encoding. */
  encoding: string;
  /** True when the text has PostgreSQL's translated severity words, and no other encoding fits as well. */
  isCertain: boolean;
  /** The next most likely encoding, preferably one for the same script. */
  next: string;
};

/**
 * Guesses the encoding of lines that are not UTF-8. Each encoding gets a price, which measures how unlikely the bytes are in its languages.
 * PostgreSQL's translated severity words take precedence over the price, if the text has any.
 */
export function guessEncoding(text: Uint8Array): EncodingGuess {
  const sample = sampleBytes(text);
  const prices = [
    ...codePages.map((page, index) => ({...page, price: priceInPage(sample, page) + unusual(index)})),
    ...doubleBytes.map(page => ({...page, script: 'East Asian', price: priceInPairs(sample, page) + unusual(1)})),
  ].sort((one, other) => one.price - other.price);
  const decoded = (encoding: string) => new TextDecoder(encoding).decode(text);
  const [first, ...others] = prices
    .slice(0, likely)
    .map(each => ({...each, words: knownWords(decoded(each.encoding))}))
    .sort((one, other) => other.words - one.words || one.price - other.price);
  if (first === undefined) throw new Error('there are no encodings');
  // Some encodings differ only in characters that the text does not have.
  const chosen = decoded(first.encoding);
  const isOther = ({encoding}: {encoding: string}) => decoded(encoding) !== chosen;
  const rival = others.find(isOther);
  const isClear = rival === undefined || first.words > rival.words || rival.price - first.price > clear;
  const next = prices.find(each => each.script === first.script && isOther(each)) ?? rival ?? first;
  return {encoding: first.encoding, isCertain: first.words > 0 && isClear, next: next.encoding};
}

/** pgaf searches for PostgreSQL's translated severity words in this many of the most likely encodings. */
const likely = 6;

/** An encoding clearly wins if its price (a measure of unlikeliness) is this much lower. It is then 20,000 times as likely as the next. */
const clear = 10;

/** The first non-ASCII bytes of a text with their neighbours, which are enough for a guess. */
function sampleBytes(text: Uint8Array): Uint8Array {
  const isHigh = (index: number) => (text[index] ?? 0) > 127;
  return text.filter((_, index) => isHigh(index) || isHigh(index - 1) || isHigh(index + 1)).subarray(0, 1500);
}

/** The penalty for every encoding except the first, windows-1252, because most logs that are not UTF-8 come from Western Europe. */
function unusual(index: number): number {
  return index === 0 ? 0 : 3;
}

/** Counts PostgreSQL's translated severity words with non-ASCII letters in a text, such as `СООБЩЕНИЕ` or `错误`. */
function knownWords(text: string): number {
  return text.split(/[\s:,"]+/).filter(word => /[^\0-\x7f]./.test(word) && severityWord(word) !== undefined).length;
}

const kinds = {none: 0, ascii: 1, small: 2, capital: 3} as const;

type Character = {character: string; small: string; kind: number; strange: number};

function priceInPage(text: Uint8Array, {encoding, script, alphabets}: CodePage): number {
  const highBytes = Uint8Array.from({length: 128}, (_, index) => 128 + index);
  const characters = [...new TextDecoder(encoding).decode(highBytes)].map(characterOf);
  return Math.min(
    ...alphabets.map(alphabet => priceInAlphabet(text, characters, {alphabet, isLatin: script === 'Latin'})),
  );
}

/** The price (a measure of unlikeliness) of a text in one language. `characters` are the decoded characters for the bytes 128 to 255. */
function priceInAlphabet(
  text: Uint8Array,
  characters: readonly Character[],
  {alphabet, isLatin}: {alphabet: string; isLatin: boolean},
): number {
  const costs = new Float64Array(256);
  const kindOf = new Uint8Array(256).fill(kinds.ascii, 65, 91).fill(kinds.ascii, 97, 123);
  // Letter frequencies decline at about this rate in every language. In Latin text, most letters are ASCII.
  const scale = Math.max(1, alphabet.length * 0.27);
  const usual = Math.log(scale) + (isLatin ? 2.5 : 0);
  for (const [index, {character, small, kind, strange}] of characters.entries()) {
    const rank = alphabet.indexOf(alphabet.includes(character) ? character : small);
    costs[128 + index] = rank === -1 ? strange : usual + rank / scale + (kind === kinds.capital ? 0.5 : 0);
    kindOf[128 + index] = rank === -1 ? kind : Math.max(kind, kinds.small);
  }
  let price = 0;
  let before: number = kinds.none;
  for (const byte of text) {
    const kind = kindOf[byte] ?? kinds.none;
    price += costs[byte] ?? 0;
    if (before !== kinds.none && kind !== kinds.none) {
      // A word is unlikely to mix ASCII letters with another script, or to have a capital after a small letter.
      const isMixed = !isLatin && (before === kinds.ascii) !== (kind === kinds.ascii);
      if (isMixed || (before === kinds.small && kind === kinds.capital)) price += disorder;
    }
    before = kind;
  }
  return price;
}

const disorder = 4;

/** Classifies a character. `strange` is its price in a language whose alphabet does not have it. */
function characterOf(character: string): Character {
  const [small, capital] = [character.toLowerCase(), character.toUpperCase()];
  if (small !== capital) {
    return {character, small, kind: small === character ? kinds.small : kinds.capital, strange: 9};
  }
  const strange = '«»„“”‘’–—…№°§©€•·\u00a0'.includes(character) ? 5 : /[\ufffd\x80-\x9f]/.test(character) ? 14 : 11;
  return {character, small, kind: kinds.none, strange};
}

function priceInPairs(text: Uint8Array, {ranges}: DoubleByte): number {
  let price = 0;
  for (let index = 0; index < text.length; index++) {
    const [one = 0, other = 0] = [text[index], text[index + 1]];
    if (one < 128) continue;
    const range = ranges.find(
      ({first, second}) => one >= first[0] && one <= first[1] && other >= second[0] && other <= second[1],
    );
    price += range?.cost ?? 14;
    if (range !== undefined) index += 1;
  }
  return price;
}
