import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {LineDecoder, type LineDecoderOptions} from '../../../source/logs/encoding/line-decoder.ts';
import {entriesOf} from '../read-entries.ts';
import {encodeText} from './encode-text.ts';

function linesOf(chunks: readonly Uint8Array[], options: LineDecoderOptions = {}) {
  const lines: string[] = [];
  const decoder = new LineDecoder(batch => {
    for (const line of batch) lines.push(line);
  }, options);
  for (const chunk of chunks) decoder.push(chunk);
  decoder.end();
  return lines;
}

/** Cuts the bytes into chunks at these positions. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const sorted = [0, ...places.map(place => place % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
  return sorted.slice(1).map((end, index) => bytes.subarray(sorted[index], end));
}

describe('the lines of a log, decoded from bytes', () => {
  const text = 'Zustand: größer ➜ ok\n10:00:00 1 INFO  ä\n';
  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16 with a mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16 with a mark, the other way round', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('are read in %s', (_encoding, bytes) => {
    const expected = ['Zustand: größer ➜ ok', '10:00:00 1 INFO  ä'];
    expect(linesOf([bytes])).toEqual(expected);
    expect(linesOf([...bytes].map(byte => Uint8Array.of(byte)))).toEqual(expected);
  });

  test('that are not UTF-8 keep their ASCII, and no encoding is guessed', () => {
    expect(linesOf([Buffer.from('gr\xf6\xdfer\n', 'latin1'), Buffer.from('➜')])).toEqual(['gr\ufffd\ufffder', '➜']);
  });

  test('that are too long are cut and marked', () => {
    expect(linesOf([Buffer.from('äääää\nab\näää')], {longest: 2})).toEqual([
      'ää [cut by pgaf]',
      'ab',
      'ää [cut by pgaf]',
    ]);
  });

  test('lack the first one if reading begins in its middle', () => {
    expect(linesOf([Buffer.from('half'), Buffer.from('\none\n'), Buffer.from('two')], {isCut: true})).toEqual([
      'one',
      'two',
    ]);
  });

  test('are read in the encoding that is named, unless they have a byte-order mark', () => {
    expect(linesOf([encodeText('Привет\n', 'koi8-r')], {encoding: 'koi8-r'})).toEqual(['Привет']);
    expect(linesOf([Buffer.from('\ufeffПривет')], {encoding: 'koi8-r'})).toEqual(['Привет']);
    const mail = Buffer.from('\x1b$B4A;z\x1b(B and\nmore', 'latin1');
    expect(linesOf([mail], {encoding: 'iso-2022-jp'})).toEqual(['漢字 and', 'more']);
  });

  const piece = fc.oneof(
    fc.uint8Array({maxLength: 20}),
    fc.constantFrom('\n', '\r', '\r\n', 'ä➜\n', 'x'.repeat(40)).map(each => Buffer.from(each)),
  );

  test('do not depend on how they are cut into chunks', async () => {
    await fc.assert(
      fc.property(fc.array(piece, {maxLength: 12}), fc.array(fc.nat()), (pieces, places) => {
        const bytes = Buffer.concat(pieces);
        expect(linesOf(cut(bytes, places), {longest: 30})).toEqual(linesOf([bytes], {longest: 30}));
      }),
      {seed: 7},
    );
  });
});

test('entries do not depend on how their bytes are cut into chunks', async () => {
  const time = '2026-05-04 10:20:30.125 UTC';
  const line = fc.constantFrom(
    '10:00:00 7 INFO  Hello ➜',
    '\tfurther',
    '',
    `${time} [42] ERROR:  x`,
    `${time} [42] DETAIL:  y\r`,
    `${time},"a","b",42,"[local]",69f8a2ae.2a,3,"",${time},,0,LOG,00000,"one`,
    'two",,,,,,,,,""',
    `{"timestamp":"${time}","pid":42,"error_severity":"LOG","message":"m\\nn"}`,
    'pg_node1  | 2026-05-04T10:20:30.125Z Hello',
    '08:00:00 5 INFO  1/9 kB\r08:00:02 5 INFO  4/9 kB',
    '\x1b[31m"',
    `${time} [42] ERROR:  Ещё 1`,
  );
  await fc.assert(
    fc.property(fc.array(line), fc.constantFrom('\n', '\r\n'), fc.array(fc.nat()), (lines, lineEnd, places) => {
      const bytes = Buffer.from(lines.join(lineEnd));
      expect(entriesOf(cut(bytes, places))).toEqual(entriesOf([bytes]));
    }),
    {seed: 7},
  );
});
