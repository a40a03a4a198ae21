import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {displayWidth, wordRows} from '../../source/terminal/width.ts';

test.each([
  ['could not connect to the server', 12, ['could not ', 'connect to ', 'the server']],
  ['one two', 3, ['one ', 'two']],
  ['a verylongwordthatfitsnowhere', 10, ['a ', 'verylongwo', 'rdthatfits', 'nowhere']],
  ['主キーの値が', 5, ['主キ', 'ーの', '値が']],
])('%j is wrapped into %i columns', (text, columns, rows) => {
  expect(wordRows(text, columns)).toEqual(rows);
});

test('no character is lost, and every row fits', async () => {
  const text = fc.string({unit: fc.constantFrom('a', ' ', 'bc', '字', '-')});
  await fc.assert(
    fc.property(text, fc.integer({min: 2, max: 12}), (line, columns) => {
      const rows = wordRows(line, columns);
      expect(rows.join('')).toBe(line);
      for (const row of rows) expect(displayWidth(row.trimEnd())).toBeLessThanOrEqual(columns);
    }),
  );
});
