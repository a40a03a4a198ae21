import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {BlockMemory} from '../../../source/logs/buffer/block-memory.ts';
import {OverflowFile} from '../../../source/logs/buffer/overflow-file.ts';

const blocks = fc.array(fc.uint8Array({minLength: 1, maxLength: 40}), {maxLength: 30});

/** Every block whose first byte is still there. */
function held(memory: BlockMemory, given: readonly Uint8Array[], places: readonly number[]): readonly number[][] {
  return given.flatMap((block, index) => {
    const place = places[index] ?? -1;
    if (place < memory.oldest) return [];
    const read = new Uint8Array(block.length);
    memory.read(read, place);
    return [[...read]];
  });
}

test('a block store returns the newest bytes, and stays within its memory limit', async () => {
  await fc.assert(
    fc.property(blocks, fc.integer({min: 1, max: 100}), (given, size) => {
      const memory = new BlockMemory(size);
      const places = given.map(block => memory.append(block));
      const newest = held(memory, given, places);
      expect(newest).toEqual(given.slice(given.length - newest.length).map(block => [...block]));
      expect(memory.end - memory.oldest).toBe(Math.min(size, memory.end));
      expect(memory.bytes).toBeLessThanOrEqual(size);
    }),
    {seed: 3},
  );
});

test('a block store with a file returns everything, and the newest bytes after the file fails', async () => {
  await fc.assert(
    fc.property(blocks, blocks, fc.integer({min: 1, max: 100}), (given, later, size) => {
      const file = new OverflowFile();
      const memory = new BlockMemory(size, file);
      const places = given.map(block => memory.append(block));
      expect(held(memory, given, places)).toEqual(given.map(block => [...block]));
      file.close();
      const all = [...given, ...later];
      places.push(...later.map(block => memory.append(block)));
      const newest = held(memory, all, places);
      if (memory.oldest > 0) expect(newest).toEqual(all.slice(all.length - newest.length).map(block => [...block]));
    }),
    {seed: 4, numRuns: 50},
  );
});
