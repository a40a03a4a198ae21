import {closestWord} from '../../config/parsing/closest-word.ts';
import {bad, good, type Outcome} from '../../outcome/outcome.ts';

/** The encodings in which logs are commonly saved, by their TextDecoder names. TextDecoder knows a few more encodings, and many aliases. */
export const encodings: readonly string[] = [
  ...['utf-8', 'utf-16le', 'utf-16be'],
  ...['windows-1250', 'windows-1251', 'windows-1252', 'windows-1253', 'windows-1254', 'windows-1255', 'windows-1256'],
  ...['windows-1257', 'windows-1258', 'windows-874', 'iso-8859-2', 'iso-8859-5', 'iso-8859-7', 'iso-8859-15'],
  ...['koi8-r', 'koi8-u', 'ibm866', 'macintosh', 'x-mac-cyrillic'],
  ...['gbk', 'gb18030', 'big5', 'shift_jis', 'euc-jp', 'iso-2022-jp', 'euc-kr'],
];

/** The names that PostgreSQL, Windows and Python use for some encodings, with TextDecoder's name for each. */
const otherNames: Readonly<Record<string, string>> = {
  euccn: 'gbk',
  uhc: 'euc-kr',
  latin9: 'iso-8859-15',
  utf16: 'utf-16le',
  win866: 'ibm866',
  cp874: 'windows-874',
  cp932: 'shift_jis',
  cp936: 'gbk',
  cp949: 'euc-kr',
  cp950: 'big5',
};

/** Resolves the name of an encoding as a user may type it: `Windows-1251`, `cp1251`, `WIN1251`, `EUC_JP`. */
export function findEncoding(name: string): Outcome<string> {
  const letters = lettersOf(name);
  const meant =
    otherNames[letters] ??
    encodings.find(each => lettersOf(each) === letters || lettersOf(each) === letters.replace(/^win(?=\d)/, 'windows'));
  for (const label of [name, meant ?? name]) {
    try {
      return good(new TextDecoder(label).encoding);
    } catch {
      // Node does not know this name for the encoding, so try the next name.
    }
  }
  const close = closestWord(name, encodings);
  return bad('configuration', `there is no encoding "${name}"`, {
    remedy:
      close === undefined
        ? 'such as windows-1251, koi8-r, iso-8859-2, gb18030, big5, shift_jis, euc-jp or euc-kr'
        : `did you mean ${close}?`,
  });
}

function lettersOf(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
}
