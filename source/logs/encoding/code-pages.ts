/** The non-ASCII letters of a language, the most frequent first. Each letter also stands for its capital. */
type Alphabet = string;

/** An encoding with one byte for a character, and the languages that are written in it. */
export type CodePage = {encoding: string; script: string; alphabets: readonly Alphabet[]};

/** An encoding with two bytes for most characters. */
export type DoubleByte = {encoding: string; ranges: readonly ByteRange[]};

/** A range of byte pairs. If a given pair of the range occurs once in N characters of text, `cost` is the natural logarithm of N. */
type ByteRange = {first: readonly [number, number]; second: readonly [number, number]; cost: number};

const western: readonly Alphabet[] = [
  'éèàêçùôâîûœëïæ',
  'üäöß',
  'óíáéñúü¿¡',
  'ãçéáíóêõâúàôü',
  'àèùìòé',
  'äåöøæé',
  'áíðéöþóæúý',
  'ëéïèöü',
];
const central: readonly Alphabet[] = [
  'łąęóżśćńź',
  'íáěéřýčžšůúťňďó',
  'áíéčýšžúľťôňäďóĺŕ',
  'áéöóőüíúű',
  'ăţşîâ',
  'čšžćđ',
];
const cyrillic: readonly Alphabet[] = ['оеаинтсрвлкмдпуяыьгзбчйхжшюцщэфъё', 'оанивтерсілкумдпзяьбгчйхжїцшюєщфґ'];

/** The single-byte encodings that pgaf can guess. If two fit equally well, the earlier one wins. */
export const codePages: readonly CodePage[] = [
  {encoding: 'windows-1252', script: 'Latin', alphabets: western},
  {encoding: 'windows-1251', script: 'Cyrillic', alphabets: cyrillic},
  {encoding: 'koi8-r', script: 'Cyrillic', alphabets: cyrillic.slice(0, 1)},
  {encoding: 'koi8-u', script: 'Cyrillic', alphabets: cyrillic.slice(1)},
  {encoding: 'ibm866', script: 'Cyrillic', alphabets: cyrillic.slice(0, 1)},
  {encoding: 'iso-8859-5', script: 'Cyrillic', alphabets: cyrillic},
  {encoding: 'windows-1250', script: 'Latin', alphabets: central},
  {encoding: 'iso-8859-2', script: 'Latin', alphabets: central},
  {encoding: 'windows-1254', script: 'Latin', alphabets: ['ıüşğçöİ']},
  {encoding: 'windows-1257', script: 'Latin', alphabets: ['ėšųįūžąčę', 'āīšēūņļķģžč', 'äõüö']},
  {encoding: 'windows-1253', script: 'Greek', alphabets: ['αοιετσνηρπυκμλςάίόδγέχήωθύφβώξζψ']},
  {encoding: 'windows-1255', script: 'Hebrew', alphabets: ['יולהאתרבשמנדעםחקכפגצטסזןךףץ']},
  {encoding: 'windows-1256', script: 'Arabic', alphabets: ['اليمنوتربةعدسفهكقحجطشصخضزأذثئغىءإآؤظ']},
  {encoding: 'windows-874', script: 'Thai', alphabets: ['านรอ่กเงม้ัยลวดทสติีะปบคหแจพชขใไ์ุูโำื็ผซณธศษฉภถฟฐญ']},
  {encoding: 'macintosh', script: 'Latin', alphabets: western},
];

const high: ByteRange['second'] = [0xa1, 0xfe];
const wide: ByteRange['second'] = [0x40, 0xfe];

/** The double-byte encodings that pgaf can guess. A byte pair gets the cost of the first range that contains it. */
export const doubleBytes: readonly DoubleByte[] = [
  {
    encoding: 'gb18030',
    ranges: [
      {first: [0xb0, 0xd7], second: high, cost: 7},
      {first: [0xa1, 0xa3], second: high, cost: 7},
      {first: [0xd8, 0xf7], second: high, cost: 12},
      {first: [0x81, 0xfe], second: wide, cost: 15},
    ],
  },
  {
    encoding: 'big5',
    ranges: [
      {first: [0xa1, 0xc6], second: [0x40, 0x7e], cost: 7.2},
      {first: [0xa1, 0xc6], second: high, cost: 7.2},
      {first: [0xc9, 0xf9], second: [0x40, 0x7e], cost: 13},
      {first: [0xc9, 0xf9], second: high, cost: 13},
    ],
  },
  {
    encoding: 'shift_jis',
    ranges: [
      // The ranges below are hiragana, katakana, punctuation, the common kanji and the rare kanji, in this order.
      {first: [0x82, 0x82], second: [0x9f, 0xf1], cost: 5},
      {first: [0x83, 0x83], second: [0x40, 0x96], cost: 5.8},
      {first: [0x81, 0x82], second: [0x40, 0xfc], cost: 7},
      {first: [0x88, 0x97], second: [0x40, 0xfc], cost: 7.5},
      {first: [0x98, 0x9f], second: [0x40, 0xfc], cost: 12.5},
      {first: [0xe0, 0xea], second: [0x40, 0xfc], cost: 12.5},
    ],
  },
  {
    encoding: 'euc-jp',
    ranges: [
      {first: [0xa4, 0xa4], second: high, cost: 5},
      {first: [0xa5, 0xa5], second: high, cost: 5.8},
      {first: [0xa1, 0xa3], second: high, cost: 7},
      {first: [0xb0, 0xcf], second: high, cost: 7.5},
      {first: [0xd0, 0xf4], second: high, cost: 12.5},
    ],
  },
  {
    encoding: 'euc-kr',
    ranges: [
      {first: [0xb0, 0xc8], second: high, cost: 6.2},
      {first: [0xa1, 0xa3], second: high, cost: 7},
      {first: [0x81, 0xfe], second: [0x41, 0xfe], cost: 13},
    ],
  },
];
