import * as fc from 'fast-check';
import {describe, expect, test} from 'vitest';
import {safeLine, safeMessage, safeMessageLines} from '../../source/text/safe-line.ts';
import {harmful, hostileLines} from './hostile-lines.ts';

describe('a line of untrusted text', () => {
  test.each(hostileLines)('cannot control the terminal with %s', (_, line, safe) => {
    expect(safeLine(line)).toBe(safe);
  });

  test.each([
    ['umlauts', 'Größe der Übung: 3 µs'],
    ['Chinese, Japanese and Korean', '温度 データ 한국어'],
    ['emoji with joiners, selectors and skin colours', '👩‍💻 ❤️‍🔥 👍🏽 1️⃣ ©️ ✔'],
    ['scripts that need joiners', 'می‌خواهم क्‍ष'],
    ['variants of Chinese characters', '葛\u{e0100}'],
    ['drawn lines and arrows', '└─ pg_node1 → secondary …'],
  ])('keeps %s', (_, line) => {
    expect(safeLine(line)).toBe(line);
  });

  test('has blanks for tabs, so that columns stay below each other', () => {
    expect(safeLine('a\tbc\td')).toBe('a       bc      d');
    expect(safeLine('\tGröße\t12345678\t')).toBe('        Größe   12345678        ');
  });

  test('loses a leading byte order mark', () => {
    expect(safeLine('\ufeff2026-12-20 10:40:05')).toBe('2026-12-20 10:40:05');
  });

  test('shows every character that has no width by itself', () => {
    const hidden = Array.from({length: 0x110000}, (_, code) => code).filter(
      code => code > 0x9f && /[\p{Default_Ignorable_Code_Point}\p{Surrogate}]/u.test(String.fromCodePoint(code)),
    );
    const kept = hidden.filter(code => safeLine(`a${String.fromCodePoint(code)}b`) !== 'a\ufffdb');
    expect(hidden.length).toBeGreaterThan(4000);
    expect(kept).toEqual([]);
  });

  test('has nothing that a terminal obeys, whatever comes in, and stays as it is when it comes again', async () => {
    const piece = fc.constantFrom(
      ...[
        '\x1b',
        '\x1b[',
        '\x9b',
        '\x1b]',
        '\x07',
        '\x1b\\',
        '\x9c',
        'P',
        ';',
        '31m',
        '\t',
        '\r',
        '\n',
        ' ',
        'a',
        '中',
      ],
      ...['\u202e', '\u2028', '\u200b', '\u200d', '\ufe0f', '\ufeff', '\ud83d', '😀'],
    );
    await fc.assert(
      fc.property(fc.array(fc.oneof(piece, fc.string({unit: 'binary'}))), parts => {
        const line = safeLine(parts.join(''));
        expect(line).not.toMatch(harmful);
        expect(line.isWellFormed()).toBe(true);
        expect(safeLine(line)).toBe(line);
      }),
      {numRuns: 2000},
    );
  });
});

describe('a message of a server', () => {
  test.each(hostileLines)('cannot control the terminal with %s', (_, line) => {
    expect(safeMessage(line)).not.toMatch(harmful);
    expect(safeMessageLines(line).replaceAll('\n', '')).not.toMatch(harmful);
  });

  test('has no blanks around it and no more than a screen takes', () => {
    expect(safeMessage('  two\r\nlines \n')).toBe('two lines');
    expect(safeMessageLines('two\r\nlines\n\n')).toBe('two\nlines');
    expect(safeMessage('x'.repeat(10_000))).toHaveLength(2000);
  });
});
