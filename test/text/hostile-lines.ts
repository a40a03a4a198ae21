/** What servers, logs and files could send to harm the terminal or its reader, and what a person may see of it. */
export const hostileLines: readonly (readonly [name: string, line: string, safe: string])[] = [
  ['colours', '\x1b[1;31mERROR\x1b[0m disk full', 'ERROR disk full'],
  ['cursor moves and erasing', 'a\x1b[2J\x1b[H\x1b[5;1H\x1b[?1049lb', 'ab'],
  ['a title', 'x\x1b]0;rm -rf\x07y\x1b]2;t\x1b\\z', 'xyz'],
  ['a title that never ends', 'x\x1b]0;never ends', 'x'],
  ['a title that goes over the line', 'x\x1b]0;never ends\ny', 'x y'],
  ['a write to the clipboard', 'copy\x1b]52;c;cm0gLXJmIC8=\x07 this', 'copy this'],
  ['a question for the clipboard', '\x1b]52;c;?\x1b\\x', 'x'],
  ['a hyperlink', '\x1b]8;;http://a\x1b\\text\x1b]8;;\x1b\\', 'text'],
  ['device strings', 'a\x1bPq#0;2\x1b\\b\x1b_G\x1b\\c', 'abc'],
  ['character sets and single escapes', 'a\x1b(0b\x1b7c\x1bMd\x1bce', 'abcde'],
  ['sequences in their eight-bit form', 'a\x9b31mb\x9d0;t\x9cc\x90q\x9cd', 'abcd'],
  ['other eight-bit controls', 'a\x85b\x84c', 'a·b·c'],
  ['sequences that are cut off', 'x\x1b[12', 'x'],
  ['an eight-bit sequence that is cut off', 'x\x9b12é', 'xé'],
  ['a lone escape', 'x\x1b', 'x'],
  ['bell, backspace, null and delete', 'a\x07b\x08c\x00d\x7f', 'a·b·c·d·'],
  ['a return, which writes over the line', 'rm -rf /\rls', 'rm -rf /·ls'],
  ['line ends', 'one\r\ntwo\nthree\u2028four\r', 'one two three four'],
  ['bytes that are not UTF-8', Buffer.from([0x61, 0xff, 0xc3, 0x62]).toString(), 'a\ufffd\ufffdb'],
  ['half a character', 'a\ud83db', 'a\ufffdb'],
  ['overrides of the reading direction', 'user\u202egnp.exe', 'user\ufffdgnp.exe'],
  ['isolates and marks of the reading direction', 'a\u2066b\u2069c\u200ed\u061c', 'a\ufffdb\ufffdc\ufffdd\ufffd'],
  ['zero-width characters', 'ad\u200bmin\u2060 \u00adroot\ufeff', 'ad\ufffdmin\ufffd \ufffdroot\ufffd'],
  ['joiners between Latin letters', 'ad\u200dm\u200cin', 'ad\ufffdm\ufffdin'],
  ['text hidden in tags and selectors', 'a\u{e0041}\u{e0042}b\ufe01\ufe02', 'a\ufffd\ufffdb\ufffd\ufffd'],
  ['very long lines', `\x1b[31m${'x'.repeat(100_000)}\u202e`, `${'x'.repeat(100_000)}\ufffd`],
  ['very many unfinished sequences', '\x1b]0;\x9b1'.repeat(20_000), ''],
];

/** Matches terminal control characters, and characters that reverse or hide text. */
export const harmful = /[\x00-\x1f\x7f-\x9f\u00ad\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff]/;
