import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {LineDecoder} from '../../../source/logs/encoding/line-decoder.ts';
import type {LineTextOptions} from '../../../source/logs/encoding/line-text.ts';
import {entriesOf} from '../read-entries.ts';
import {encodeText} from './encode-text.ts';

function linesOf(chunks: readonly Uint8Array[], options: LineTextOptions = {}) {
  const lines: string[] = [];
  const decoder = new LineDecoder(batch => {
    for (const line of batch) lines.push(line);
  }, options);
  for (const chunk of chunks) decoder.push(chunk);
  decoder.end();
  return {lines, truncated: decoder.truncated};
}

/** Returns the decoded lines together with the encodings that were guessed. */
function guessedLinesOf(chunks: readonly Uint8Array[], longest?: number) {
  const guesses: string[] = [];
  const onGuess = ({encoding}: {encoding: string}) => void guesses.push(encoding);
  return {...linesOf(chunks, {...(longest === undefined ? {} : {longest}), onGuess}), guesses};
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
    expect(linesOf([bytes]).lines).toEqual(['Zustand: größer ➜ ok', '10:00:00 1 INFO  ä']);
  });

  test('that are not UTF-8 are Windows-1252, and the others stay what they are', () => {
    const bytes = Buffer.concat([
      Buffer.from('größer\n'),
      Buffer.from('gr\xf6\xdfer \x80\n', 'latin1'),
      Buffer.from('➜'),
    ]);
    expect(linesOf([bytes]).lines).toEqual(['größer', 'größer €', '➜']);
  });

  test('that have one damaged character keep the others', () => {
    expect(linesOf([Buffer.concat([Buffer.from('größer '), Buffer.from([0xe4, 10])])]).lines).toEqual([
      'größer \ufffd',
    ]);
  });

  test('that are too long are cut at a whole character, marked and counted', () => {
    expect(linesOf([Buffer.from('äääää\nab\näää')], {longest: 5})).toEqual({
      lines: ['ää [cut by pgaf]', 'ab', 'ää [cut by pgaf]'],
      truncated: 2,
    });
  });

  test('of a log that broke off lack the last half', () => {
    const lines: string[] = [];
    const decoder = new LineDecoder(batch => lines.push(...batch));
    decoder.push(Buffer.from('one\ntw'));
    decoder.reset();
    decoder.push(Buffer.from('two\n'));
    expect(lines).toEqual(['one', 'two']);
  });

  test('end with a carriage return where no line feed is, unless it is the progress of a line', () => {
    expect(linesOf([Buffer.from('one\rtwo\r')]).lines).toEqual(['one', 'two']);
    expect(linesOf([Buffer.from('1/9 kB\r9/9 kB\ntwo\n')]).lines).toEqual(['1/9 kB\r9/9 kB', 'two']);
    expect(linesOf([Buffer.from('one line\r')]).lines).toEqual(['one line\r']);
    const long = linesOf([Buffer.from('a line\r'.repeat(300_000))]).lines.filter(line => line !== '');
    expect(long).toHaveLength(300_000);
  });

  test('of a log that is still written end likewise once all of it is read', () => {
    const lines: string[] = [];
    const decoder = new LineDecoder(batch => lines.push(...batch));
    decoder.push(Buffer.from('one\rtwo\r'));
    decoder.caughtUp();
    decoder.push(Buffer.from('three\r'));
    expect(lines).toEqual(['one', 'two', 'three']);
  });

  test('in another encoding are read in the one that is chosen, and those in UTF-8 as they are', () => {
    const bytes = Buffer.concat([Buffer.from('größer\n'), encodeText('Привет\n', 'koi8-r'), Buffer.from('➜')]);
    expect(linesOf([bytes], {encoding: 'koi8-r'}).lines).toEqual(['größer', 'Привет', '➜']);
    const mail = Buffer.from('\x1b$B4A;z\x1b(B and\nmore', 'latin1');
    expect(linesOf([mail], {encoding: 'iso-2022-jp'}).lines).toEqual(['漢字 and', 'more']);
  });

  test('in another encoding are held back until there is enough to guess it from, or the input ends', () => {
    const lines: string[] = [];
    const decoder = new LineDecoder(batch => lines.push(...batch), {onGuess: () => undefined});
    decoder.push(encodeText('plain\nПривет, мир\nplain\n', 'windows-1251'));
    expect(lines).toEqual(['plain']);
    decoder.settle();
    expect(lines).toEqual(['plain', 'Привет, мир', 'plain']);
    decoder.push(encodeText('ещё\n', 'windows-1251'));
    expect(lines.at(-1)).toBe('ещё');
  });

  test('in another encoding correct an earlier wrong guess', () => {
    const lines: string[] = [];
    const guesses: string[] = [];
    const decoder = new LineDecoder(batch => lines.push(...batch), {onGuess: guess => guesses.push(guess.encoding)});
    for (const line of ['database "ПРОД"', 'СООБЩЕНИЕ:  система БД готова', 'Key (name)=(УТ)']) {
      decoder.push(encodeText(`${line}\n`, 'windows-1251'));
      decoder.settle();
    }
    expect(guesses).toEqual(['koi8-r', 'windows-1251']);
    expect(lines.slice(1)).toEqual(['СООБЩЕНИЕ:  система БД готова', 'Key (name)=(УТ)']);
  });

  test('may look like UTF-8 in a log in Chinese', () => {
    const bytes = encodeText('用户 联通\n联通\n', 'gb18030');
    expect(guessedLinesOf([bytes])).toEqual({lines: ['用户 联通', '联通'], truncated: 0, guesses: ['gb18030']});
  });

  test('in UTF-8 stay so when one line looks Korean', () => {
    const lines = ['a relação não existe', 'database "AÇÕES"', 'não', 'a conexão foi encerrada'];
    const bytes = lines.map((line, index) => Buffer.from(`${line}\n`, index === 1 ? 'latin1' : 'utf8'));
    for (const order of [bytes, bytes.toReversed()]) {
      const read = guessedLinesOf(order);
      expect(read.guesses).toEqual(['euc-kr']);
      expect(read.lines).toEqual(expect.arrayContaining(lines.filter((_, index) => index !== 1)));
    }
  });

  test('with damaged characters are no other encoding: the log is read on as UTF-8', () => {
    const damaged = Buffer.concat([Buffer.from('größer '), Buffer.from([0xe4, 10])]);
    const filling = Buffer.from('plain\n'.repeat(200_000));
    const other = encodeText('Привет, мир', 'windows-1251');
    const {lines, guesses} = guessedLinesOf([damaged, filling, damaged, other]);
    expect(new Set(lines)).toEqual(new Set(['größer \ufffd', 'plain', 'Привет, мир']));
    expect(guesses).toEqual(['windows-1251']);
  });

  test('do not depend on chunks either where more is held back than is needed to guess', async () => {
    const damaged = Buffer.concat([Buffer.from('größer '), Buffer.from([0xe4, 10])]);
    const filling = Buffer.from(`${'x'.repeat(999)}\n`.repeat(1100));
    const bytes = Buffer.concat([damaged, filling, damaged, encodeText('Ещё\n', 'koi8-r'), filling, damaged]);
    const whole = guessedLinesOf([bytes]);
    expect(whole.guesses).toEqual(['koi8-r']);
    await fc.assert(
      fc.property(fc.array(fc.nat()), places => {
        expect(guessedLinesOf(cut(bytes, places))).toEqual(whole);
      }),
      {seed: 7, numRuns: 20},
    );
  });

  const piece = fc.oneof(
    fc.uint8Array({maxLength: 20}),
    fc.constantFrom('\n', '\r', '\r\n', 'ä➜\n', 'x'.repeat(40)).map(each => Buffer.from(each)),
    fc
      .constantFrom('windows-1251', 'koi8-r', 'shift_jis', 'euc-jp', 'gb18030', 'big5', 'euc-kr')
      .map(encoding =>
        encodeText(encoding === 'euc-kr' ? '오류\n' : /^[wk]/.test(encoding) ? 'Ещё\n' : '日本\n', encoding),
      ),
  );

  test('do not depend on how they are cut into chunks', async () => {
    await fc.assert(
      fc.property(fc.array(piece, {maxLength: 12}), fc.array(fc.nat()), (pieces, places) => {
        const bytes = Buffer.concat(pieces);
        expect(linesOf(cut(bytes, places), {longest: 30})).toEqual(linesOf([bytes], {longest: 30}));
        expect(guessedLinesOf(cut(bytes, places), 30)).toEqual(guessedLinesOf([bytes], 30));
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
  const saved = fc.constantFrom(
    ...['utf-8', 'windows-1251', 'koi8-r', 'shift_jis', 'euc-jp', 'gb18030', 'euc-kr'].flatMap(encoding =>
      ['\n', '\r\n', '\r'].map(lineEnd => ({encoding, lineEnd})),
    ),
  );
  await fc.assert(
    fc.property(fc.array(line), saved, fc.array(fc.nat()), (lines, {encoding, lineEnd}, places) => {
      const text = lines.join(lineEnd);
      const bytes = encodeText(encoding === 'utf-8' ? text : text.replaceAll('➜', ''), encoding);
      expect(entriesOf(cut(bytes, places))).toEqual(entriesOf([bytes]));
    }),
    {seed: 7},
  );
});
