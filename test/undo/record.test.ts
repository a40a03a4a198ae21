import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {parseLsn} from '../../source/cluster/lsn.ts';
import {CatalogTracker} from '../../source/undo/wal/catalogs.ts';
import {heapChange} from '../../source/undo/wal/heap.ts';
import {lossReader} from '../../source/undo/wal/losses.ts';

test('bytes that are no WAL record list no loss, and stop nothing', async () => {
  const from = parseLsn('0/1');
  if (from === undefined) throw new Error('it is an LSN');
  await fc.assert(
    fc.property(fc.uint8Array({minLength: 24, maxLength: 400}), fc.nat(2 ** 24), (random, position) => {
      const bytes = Buffer.from(random);
      // With its own length and the manager of tables, the record gets past the first checks.
      bytes.writeUInt32LE(bytes.length);
      bytes.writeUInt8(10, 17);
      const reader = lossReader(new CatalogTracker(15), 2 ** 24, from);
      reader.read(`record 1/${position.toString(16)} ${bytes.toString('hex')}`);
      reader.read(`commit 2/0 2026-12-20 03:00:00.000000 ${bytes.readUInt32LE(4)}`);
      expect(reader.found().losses).toEqual([]);
    }),
  );
});

test('a page of the visibility map is not the old page of a row', () => {
  const page = (number: number, isMain = true) => ({database: 5, file: 1259, isMain, number, data: Buffer.alloc(0)});
  const oldPage = (info: number, ...blocks: ReturnType<typeof page>[]) =>
    heapChange({transaction: 9, manager: 10, info, blocks, data: Buffer.alloc(14)})?.from?.block.number;
  const [remove, update] = [0x10, 0x20];
  expect(oldPage(remove, page(14), page(0, false))).toBe(14);
  expect(oldPage(update, page(14), page(0, false))).toBe(14);
  expect(oldPage(update, page(14), page(3), page(0, false))).toBe(3);
});
